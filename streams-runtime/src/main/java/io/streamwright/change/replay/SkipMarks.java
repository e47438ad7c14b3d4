package io.streamwright.change.replay;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.streamwright.StreamsConfig;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.control.GeneratedNames;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.fault.FaultContext;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.Orders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Tells a switch where to find a task's skips, through the metadata of its offsets.
 *
 * <p><b>Rule: a skip either has a dead letter in the configured topic, or is part of a checksum.</b> That checksum commits with the skip,
 * and savepoints carry it along with the state that lacks the record.
 *
 * <p>Confined to the task's thread.
 */
public final class SkipMarks implements OffsetKeeper {
    /** Absent while it is 0. */
    private static final String CHECKSUM = "skips/checksum";

    /** A hash of the topic's name, which is saved only in a cut. */
    private static final String TOPIC = "cut/dead-letters";

    private final TaskAccess task;
    private final Optional<String> topic;
    private long checksum;

    SkipMarks(TaskAccess task) {
        this.task = task;
        this.topic = Optional.ofNullable(task.context()
                        .environment()
                        .configs()
                        .get(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG))
                .map(name -> name.toString().trim());
    }

    /** Returns the checksum of an application's skips without a dead letter; 0 if there are none. */
    public static long checksumIn(Map<TopicPartition, OffsetAndMetadata> offsets) {
        // All inputs of a task have its checksum.
        SetMultimap<Integer, Long> ofTasks = HashMultimap.create();
        offsets.forEach((input, offset) -> ofTasks.put(input.partition(), valueIn(offset, CHECKSUM)));
        return ofTasks.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the candidate that tasks in a cut have named as their dead letter topic. */
    public static Optional<String> topicIn(Map<TopicPartition, OffsetAndMetadata> offsets, Set<String> candidates) {
        Set<Long> named =
                offsets.values().stream().map(offset -> valueIn(offset, TOPIC)).collect(Collectors.toSet());
        return candidates.stream()
                .filter(name -> named.contains(hashOf(name)))
                .sorted()
                .findFirst();
    }

    private static long valueIn(OffsetAndMetadata offset, String name) {
        return CommittedTime.decode(offset.metadata()).saved().get(name, 0);
    }

    private static long hashOf(String topic) {
        return Hashing.farmHashFingerprint64()
                .hashString(topic, StandardCharsets.UTF_8)
                .asLong();
    }

    /**
     * Notes a skip.
     *
     * @param lacking the stores that may lack the record. The generated numbers in their names can differ between versions
     */
    void skipped(FaultContext at, Set<String> deadLetterTopics, List<String> lacking) {
        if (topic.filter(deadLetterTopics::contains).isEmpty()) {
            Hasher hash = Hashing.murmur3_128().newHasher();
            FieldBytes.hash(hash, at.sourceRawKey());
            FieldBytes.hash(hash, at.sourceRawValue());
            lacking.forEach(store -> hash.putUnencodedChars(GeneratedNames.withoutNumbers(store)));
            checksum += hash.hash().asLong();
        }
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        if (checksum != 0) {
            saved.put(CHECKSUM, checksum);
        }
        if (task.holds(Orders.Hold.EVENT_TIME)) {
            topic.ifPresent(name -> saved.put(TOPIC, hashOf(name)));
        }
    }

    @Override
    public void restore(OffsetValues committed) {
        checksum = committed.get(CHECKSUM, 0);
    }
}
