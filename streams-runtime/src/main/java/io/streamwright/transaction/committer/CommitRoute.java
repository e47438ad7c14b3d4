package io.streamwright.transaction.committer;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** A task's way to its committers. Called by the task's thread. */
interface CommitRoute {
    /** Returns a future for the committed offsets of the inputs, once no earlier transaction of the task can commit. */
    CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(Set<TopicPartition> inputs);

    /**
     * Queues a commit.
     *
     * @param alone whether it is likely to delay or fail a bundle
     */
    void add(TaskCommit commit, boolean alone);

    /** Gives up a producer that only this task uses. The next {@link #open} replaces it. */
    default void abandon() {}

    /** Releases what only this task uses, for good. */
    default void close() {}
}
