package io.streamwright.task.input;

import org.apache.kafka.common.TopicPartition;

/**
 * A feature that keeps state in the metadata of a task's offsets, and may hold those offsets back. Confined to the task's thread.
 */
public interface OffsetKeeper {
    /** Adds its state to the metadata of an input's offset. */
    void save(TopicPartition input, OffsetValues saved);

    /** Returns to the last commit, to which the queues have been reset. */
    void restore(OffsetValues committed);

    /** Returns whether its state must be committed even if the task has no other work. Called in each turn. */
    default boolean needsCommit() {
        return false;
    }

    /** Returns the offset below which it has finished with the records of an input. */
    default long offsetOf(InputQueue queue) {
        return queue.consumedOffset();
    }

    /** Returns the offset below which it needs no record of an input again. */
    default long purgeableBelow(TopicPartition input, long committedOffset) {
        return committedOffset;
    }

    /** Returns whether it delivers the input records itself, by their offsets, and finds those that are rejected. */
    default boolean deliversInput() {
        return false;
    }

    /** Returns whether it takes no input until other tasks have got further. */
    default boolean waitsForOtherTasks() {
        return false;
    }

    /** Returns whether the last commit brought it no further, although records wait for it. */
    default boolean wasStalled() {
        return false;
    }
}
