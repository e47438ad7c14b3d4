package io.streamwright.log.kafka;

import com.google.common.collect.Sets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The assignment, positions and pauses that one consumer is known to have.
 *
 * <p><b>Rule: after a call has thrown, nothing is known about the consumer.</b> For example, a poll takes its buffered records and moves its
 * positions, and can then fail to log in for its next fetches.
 *
 * <p>Confined to the reading thread.
 */
final class ConsumerState {
    private final Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
    private Set<TopicPartition> paused = Set.of();
    private boolean isKnown;

    /** Gives the consumer an assignment with positions and pauses, with calls only for what it is not known to have. */
    void establish(
            Consumer<?, ?> consumer, Map<TopicPartition, OffsetAndMetadata> wanted, Set<TopicPartition> wantedPaused) {
        boolean isSameAssignment = isKnown && positions.keySet().equals(wanted.keySet());
        if (!isKnown) {
            positions.clear();
        }
        isKnown = false;
        if (!isSameAssignment) {
            consumer.assign(wanted.keySet());
            positions.keySet().retainAll(wanted.keySet());
        }
        wanted.forEach((partition, position) -> {
            if (!position.equals(positions.put(partition, position))) {
                consumer.seek(partition, position);
            }
        });
        if (!isSameAssignment || !paused.equals(wantedPaused)) {
            consumer.pause(Sets.intersection(wanted.keySet(), wantedPaused));
            consumer.resume(Sets.difference(wanted.keySet(), wantedPaused));
            paused = Set.copyOf(wantedPaused);
        }
        isKnown = true;
    }

    /** Returns whether the consumer is known to be at this position. */
    boolean isAt(TopicPartition partition, OffsetAndMetadata position) {
        return isKnown && position.equals(positions.get(partition));
    }

    /** Precedes calls that may change the consumer. If one of them throws, the state stays unknown. */
    void suspend() {
        isKnown = false;
    }

    /** Follows {@link #suspend}, if the calls have changed nothing but these positions. */
    void resume(Map<TopicPartition, OffsetAndMetadata> moved) {
        positions.putAll(moved);
        isKnown = true;
    }
}
