package io.streamwright.runtime.offsets;

import com.google.common.collect.Maps;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.loop.Clock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers in a local file that the application has committed offsets, so that their expiry is not taken for a first
 * start. It is never used to continue from, because another instance may have committed later offsets.
 *
 * <p>Each line has a topic, its id, a partition and the last offset seen. Thread-safe: one lock, under which only bounded lookups wait.
 * The file has a lock of its own, which is taken first.
 */
public final class OffsetHistory {
    /** The file's name in the application's state directory. */
    public static final String FILE = "committed-offsets";

    private static final Logger LOG = LoggerFactory.getLogger(OffsetHistory.class);
    private static final Pattern LINE = Pattern.compile("(\\S+) (\\S+) (\\d{1,9}) (\\d{1,18})");
    private static final Pattern INTERNAL_INPUT = Pattern.compile("(?i).+-(repartition|subscription-.+-topic)");
    private static final long SAVE_INTERVAL_MS = 60_000;

    private final LogAdmin topics;
    private final String groupId;
    private final Path directory;
    private final Clock clock;
    private final Map<TopicPartition, Seen> seen = new HashMap<>();
    private final Map<String, String> topicIds = new HashMap<>();
    private final Set<String> noted = new HashSet<>();
    private final BoundedLookup<String, String> newTopicIds;
    private final BoundedLookup<TopicPartition, Boolean> inputChecks;

    /** By input partition, the checks that the start of the application has left to the opening of its task. */
    private final Map<TopicPartition, Runnable> deferred = new ConcurrentHashMap<>();

    private final Object fileLock = new Object();

    // Volatile: changed under the lock, and read by every worker without it.
    private volatile boolean saveDue;

    private boolean unsaved;
    private long savedAtMs;
    private long retryAtMs = Long.MIN_VALUE;

    /**
     * Loads the previously seen committed offsets from the history file in {@code directory}, if it exists. On a log
     * whose offsets never expire, no file is read or written.
     */
    public OffsetHistory(EngineLog log, String groupId, Path directory, Clock clock) {
        this.topics = log.topics();
        this.newTopicIds = new BoundedLookup<>(log.blockingCalls(), clock, this::lookUpId);
        this.inputChecks = new BoundedLookup<>(log.blockingCalls(), clock, this::checkInput);
        this.groupId = groupId;
        this.directory = directory;
        this.clock = clock;
        if (topics.expiresOffsets() && Files.exists(directory.resolve(FILE))) {
            load(directory.resolve(FILE));
        }
    }

    private void load(Path file) {
        try {
            for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
                Matcher fields = LINE.matcher(line);
                if (fields.matches()) {
                    seen.put(
                            new TopicPartition(fields.group(1), Integer.parseInt(fields.group(3))),
                            new Seen(fields.group(2), Long.parseLong(fields.group(4))));
                } else {
                    LOG.warn("a damaged line of {} is ignored", file);
                }
            }
        } catch (IOException e) {
            throw new StreamsException("cannot read " + file + ": " + e, e);
        }
    }

    /** Looks up the ids of the partitions' topics in one request, so that {@link #note} need not wait for them. */
    Map<String, String> lookUpIds(Collection<TopicPartition> partitions) {
        List<String> names =
                partitions.stream().map(TopicPartition::topic).distinct().toList();
        Map<String, Uuid> known = topics.topicIds(names);
        Map<String, String> ids = Maps.toMap(
                names, name -> known.getOrDefault(name, Uuid.ZERO_UUID).toString());
        synchronized (this) {
            topicIds.putAll(ids);
        }
        return ids;
    }

    /**
     * Adds committed offsets to the history. Saving it becomes due with a partition's first offset, and otherwise at
     * most once a minute.
     *
     * @param isFinal whether any change makes saving due, as when a task closes
     */
    public void note(Supplier<Map<TopicPartition, Long>> committed, boolean isFinal) {
        if (topics.expiresOffsets()) {
            update(committed.get(), isFinal, clock.monotonicMs());
        }
    }

    private synchronized void update(Map<TopicPartition, Long> committed, boolean isFinal, long nowMs) {
        if (nowMs < retryAtMs) {
            return;
        }
        boolean isDue = isFinal || nowMs - savedAtMs >= SAVE_INTERVAL_MS;
        try {
            for (Map.Entry<TopicPartition, Long> offset : committed.entrySet()) {
                Seen next = new Seen(
                        topicIds.computeIfAbsent(offset.getKey().topic(), newTopicIds::get), offset.getValue());
                Seen before = seen.put(offset.getKey(), next);
                noted.add(offset.getKey().topic());
                unsaved |= !next.equals(before);
                isDue |= before == null || !before.topicId().equals(next.topicId());
            }
            saveDue |= unsaved && isDue;
        } catch (BoundedLookup.PendingException e) {
            LOG.debug("offsets are noted when the id of their topic is known", e);
        } catch (KafkaException e) {
            failed(e);
        }
    }

    /** Returns the ids of the topics for which this instance has noted committed offsets since it started, by their names. */
    synchronized Map<String, String> notedTopics() {
        return Map.copyOf(Maps.filterKeys(topicIds, noted::contains));
    }

    /** Rewrites the file if that is due. Call it once after noting the offsets of many tasks. */
    public void saveIfDue() {
        if (saveDue) {
            synchronized (fileLock) {
                takeDueLines().ifPresent(this::save);
            }
        }
    }

    private synchronized Optional<List<String>> takeDueLines() {
        if (!saveDue) {
            return Optional.empty();
        }
        saveDue = false;
        unsaved = false;
        savedAtMs = clock.monotonicMs();
        List<String> lines = new ArrayList<>();
        seen.forEach((partition, last) -> lines.add(
                partition.topic() + " " + last.topicId() + " " + partition.partition() + " " + last.offset()));
        return Optional.of(lines);
    }

    private synchronized void failed(Exception e) {
        unsaved = true;
        String format = "cannot update {}, so expired offsets may go unnoticed: {}";
        if (retryAtMs == Long.MIN_VALUE) {
            LOG.warn(format, directory.resolve(FILE), e.toString());
        } else {
            LOG.debug(format, directory.resolve(FILE), e.toString());
        }
        retryAtMs = clock.monotonicMs() + SAVE_INTERVAL_MS;
    }

    private void save(List<String> lines) {
        Collections.sort(lines);
        try {
            Path next = Files.write(Files.createDirectories(directory).resolve(FILE + ".tmp"), lines);
            Files.move(next, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            failed(e); // a stateless application may run on a read-only file system
        }
    }

    private String lookUpId(String topic) {
        return topics.topicIds(Set.of(topic))
                .getOrDefault(topic, Uuid.ZERO_UUID)
                .toString();
    }

    /**
     * Returns whether the history has a committed offset for the partition, even if its topic has since been recreated.
     */
    synchronized boolean contains(TopicPartition partition) {
        return seen.containsKey(partition);
    }

    /**
     * Checks that {@code partitions}, which have no committed offset now, never had one according to the local history.
     * Empty partitions and those of a recreated topic are exempt.
     *
     * @throws StreamsException if one of them had an offset, which must have expired or been deleted
     */
    void requireNeverCommitted(Collection<TopicPartition> partitions) {
        Map<TopicPartition, Seen> known = seenOf(partitions);
        if (known.isEmpty()) {
            return;
        }
        Map<String, String> ids = lookUpIds(known.keySet());
        Map<String, Long> lost = new TreeMap<>();
        topics.endOffsets(known.keySet()).forEach((partition, end) -> {
            Seen last = Objects.requireNonNull(known.get(partition));
            if (end > 0
                    && isSameTopic(
                            partition.topic(), last.topicId(), Objects.requireNonNull(ids.get(partition.topic())))) {
                lost.put(partition.toString(), last.offset());
            }
        });
        if (!lost.isEmpty()) {
            throw new ExpiredOffsetsException(
                    groupId,
                    lost.keySet(),
                    "this instance saw " + lost
                            + " (later ones may have followed on another instance or before a crash)");
        }
    }

    /**
     * Without ids, an input counts as the same. An internal topic does not, since each reset recreates it without offsets.
     * Offsets expire together, so the inputs still reveal that.
     */
    boolean isSameTopic(String topic, String formerId, String id) {
        boolean isKnown = !List.of(formerId, id).contains(Uuid.ZERO_UUID.toString());
        return isKnown
                ? formerId.equals(id)
                : !(topic.startsWith(groupId + "-")
                        && INTERNAL_INPUT.matcher(topic).matches());
    }

    private synchronized Map<TopicPartition, Seen> seenOf(Collection<TopicPartition> partitions) {
        return Map.copyOf(Maps.filterKeys(seen, Set.copyOf(partitions)::contains));
    }

    /** Makes a check part of {@link #checkUncommittedInput} for the given partitions. It may block. */
    void defer(Set<TopicPartition> inputs, Runnable check) {
        inputs.forEach(input -> deferred.put(input, check));
    }

    /**
     * Checks, for an opening task, that an input partition without a committed offset never had one.
     *
     * @throws StreamsException if its offset has expired or was deleted
     * @throws BoundedLookup.PendingException if the log has not told yet
     */
    public void checkUncommittedInput(TopicPartition input) {
        if (contains(input) || deferred.containsKey(input)) {
            inputChecks.get(input);
            deferred.remove(input);
        }
    }

    private boolean checkInput(TopicPartition input) {
        requireNeverCommitted(Set.of(input));
        deferred.getOrDefault(input, () -> {}).run();
        return true;
    }

    private record Seen(String topicId, long offset) {}
}
