package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a topic was deleted while it is read. A consumer would silently wait for it, and continue in a new topic
 * of that name at its old offset.
 *
 * <p>Confined to the consumer's thread, which it never blocks on a broker's response.
 */
final class DeletedTopics {
    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);

    private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    /** While nothing is read, nothing is skipped in a recreated topic, and a late report does no harm. */
    private static final long IDLE_INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();

    private final Admin admin;
    private final Clock clock;
    private final boolean rejectsRecreated;
    /**
     * The topic id first seen for each partition whose position is above 0, to detect a recreated topic; empty while it
     * is being looked up.
     */
    private final Map<TopicPartition, Optional<Uuid>> ids = new HashMap<>();
    /**
     * Partitions whose topic id has changed. They fail only at the next check, so that the consumer can first report
     * their positions as out of range.
     */
    private final Set<TopicPartition> suspects = new HashSet<>();

    /** The positions at the last request, unless its response gave a reason to look again. */
    private Map<TopicPartition, Long> checked = Map.of();

    /** The suspects that the next check has confirmed. They fail each later one, so that no retry reads on. */
    private final Set<TopicPartition> recreated = new HashSet<>();

    private long lastRequestNanos;
    private Map<String, KafkaFuture<TopicDescription>> pending = Map.of();

    /**
     * Creates a detector of deleted topics.
     *
     * @param rejectsRecreated whether a topic that was deleted and recreated is an error too; false if the caller
     *     compares topic ids itself
     */
    DeletedTopics(Admin admin, Clock clock, boolean rejectsRecreated) {
        this.admin = admin;
        this.clock = clock;
        this.rejectsRecreated = rejectsRecreated;
        this.lastRequestNanos = clock.nanoTime();
    }

    /**
     * Checks the last topic descriptions from the broker, and requests new ones when they are due. Does not block.
     *
     * @throws UnknownTopicOrPartitionException naming all deleted topics
     * @throws InvalidTopicException if a position was carried over into a recreated topic
     */
    void check(Map<TopicPartition, Long> positions) {
        Map<String, KafkaFuture<TopicDescription>> responses = pending;
        if (!responses.isEmpty() && responses.values().stream().allMatch(KafkaFuture::isDone)) {
            pending = Map.of();
            handle(responses);
        }
        if (!recreated.isEmpty()) {
            throw new InvalidTopicException(
                    "topic " + recreated.iterator().next().topic()
                            + " was deleted and recreated while it was read, so its first records may have been skipped. Restart"
                            + " the application, which refuses if it has committed an offset past them");
        }
        if (pending.isEmpty() && !positions.isEmpty() && (trackNew(positions) || isDue(positions))) {
            lastRequestNanos = clock.nanoTime();
            checked = Map.copyOf(positions);
            pending = admin.describeTopics(positions.keySet().stream()
                            .map(TopicPartition::topic)
                            .collect(Collectors.toSet()))
                    .topicNameValues();
        }
    }

    private boolean isDue(Map<TopicPartition, Long> positions) {
        long elapsedNanos = clock.nanoTime() - lastRequestNanos;
        return elapsedNanos > INTERVAL_NANOS && (elapsedNanos > IDLE_INTERVAL_NANOS || !positions.equals(checked));
    }

    /** Stops tracking the topic ids of partitions that were unassigned or whose positions were out of range. */
    void forget(Set<TopicPartition> partitions) {
        ids.keySet().removeAll(partitions);
        suspects.removeAll(partitions);
        recreated.removeAll(partitions);
    }

    private boolean trackNew(Map<TopicPartition, Long> positions) {
        int tracked = ids.size();
        if (rejectsRecreated && tracked < positions.size()) {
            positions.forEach((partition, position) -> {
                if (position > 0) {
                    ids.putIfAbsent(partition, Optional.empty());
                }
            });
        }
        return ids.size() > tracked;
    }

    private void handle(Map<String, KafkaFuture<TopicDescription>> responses) {
        Set<String> deleted = new TreeSet<>();
        Map<String, Uuid> current = new HashMap<>();
        responses.forEach((topic, response) -> {
            try {
                current.put(topic, KafkaFailures.await(response).topicId());
            } catch (UnknownTopicOrPartitionException gone) {
                deleted.add(topic);
            } catch (KafkaException failure) {
                LOG.debug("topic {} will be looked up again", topic, failure);
            }
        });
        boolean areAllFound = current.size() == responses.size();
        current.values().removeIf(Uuid.ZERO_UUID::equals); // the broker did not say
        ids.replaceAll((partition, id) -> id.or(() -> Optional.ofNullable(current.get(partition.topic()))));
        ids.forEach((partition, id) -> {
            Uuid now = current.get(partition.topic());
            if (now != null && !id.equals(Optional.of(now)) && !suspects.add(partition)) {
                recreated.add(partition);
            }
        });
        if (!suspects.isEmpty() || !areAllFound) {
            checked = Map.of();
        }
        if (!deleted.isEmpty()) {
            throw new UnknownTopicOrPartitionException(
                    "topics that are read were deleted: " + String.join(", ", deleted)
                            + "; create them again, or stop the application and remove them from the topology");
        }
    }
}
