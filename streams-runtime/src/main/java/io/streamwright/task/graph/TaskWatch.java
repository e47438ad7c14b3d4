package io.streamwright.task.graph;

import io.streamwright.log.LogRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * Lets other threads see a task's current operator and record. The task publishes its status only between turns, so
 * the status cannot explain a turn that does not end.
 *
 * <p>Thread-safe. The task's {@link Cursor} is read without synchronization, because a volatile write for each record
 * and operator would slow processing down. The objects that it refers to are immutable, so a sighting can be outdated
 * but not corrupt. While the task is held up in one call, the cursor does not change.
 */
public final class TaskWatch {

    private static final long BETWEEN_TURNS = Long.MIN_VALUE;

    /** At this count all counts are halved, so that old sightings fade. */
    private static final int MAX_SIGHTINGS = 8;

    private final Cursor cursor;
    private final UnaryOperator<String> labels;
    private final AtomicLong turnStartMs = new AtomicLong(BETWEEN_TURNS);

    // Guarded by this, which the task's thread never locks.
    private final Map<String, Integer> sightings = new HashMap<>();

    /** Creates a watch that names operators with {@code labels}, which maps a node name to its display name. */
    public TaskWatch(Cursor cursor, UnaryOperator<String> labels) {
        this.cursor = cursor;
        this.labels = labels;
    }

    public void turnStarted(long nowMs) {
        turnStartMs.setRelease(nowMs);
    }

    public void turnEnded() {
        turnStartMs.setRelease(BETWEEN_TURNS);
    }

    /** Returns the task's current operator and record; empty between its turns. */
    public Optional<Sighting> look() {
        long startMs = turnStartMs.getAcquire();
        if (startMs == BETWEEN_TURNS) {
            return Optional.empty();
        }
        GraphNode node = cursor.node();
        TopicPartition partition = cursor.partition();
        LogRecord record = cursor.raw();
        return Optional.of(new Sighting(
                startMs,
                Optional.ofNullable(node).map(GraphNode::name).map(labels),
                partition == null || record == null
                        ? Optional.empty()
                        : Optional.of("offset " + record.offset() + " of " + partition)));
    }

    /** Looks at the task, and returns the operator in which recent calls of this method have found it most often. */
    public synchronized Optional<String> sampleOperator() {
        look().flatMap(Sighting::operator).ifPresent(operator -> {
            if (sightings.merge(operator, 1, Integer::sum) == MAX_SIGHTINGS) {
                sightings.replaceAll((_, count) -> count / 2);
            }
        });
        return sightings.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    /**
     * A task in the middle of a turn.
     *
     * @param sinceMs the monotonic time at which the turn began
     * @param operator the running operator with its call site; empty if the task is in a call to the log or a store
     * @param record describes the position of the input record; empty in a punctuation or commit
     */
    public record Sighting(long sinceMs, Optional<String> operator, Optional<String> record) {}
}
