package io.streamwright;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A snapshot of a worker thread and its tasks. */
public interface ThreadMetadata {

    /** Returns what it is doing: {@code CREATED}, {@code STARTING}, {@code RUNNING}, {@code PENDING_SHUTDOWN} or {@code DEAD}. */
    String threadState();

    /** Returns its name. */
    String threadName();

    /** Returns its tasks. */
    Set<TaskMetadata> activeTasks();

    /** Returns its share of the instance's standby tasks, which another thread runs. */
    Set<TaskMetadata> standbyTasks();

    /** Returns the client id of the consumer of its inputs. On Kafka, it is empty before the worker's first poll. */
    String consumerClientId();

    /**
     * Returns the client id of a consumer of its changelogs. A worker has one for each task that is restoring, so on
     * Kafka this is one of them, or empty while it restores nothing.
     */
    String restoreConsumerClientId();

    /** Returns the transactional ids under which the thread's tasks commit. Threads may share them. */
    Set<String> producerClientIds();

    /** Returns the client id of its admin client. */
    String adminClientId();

    @Override
    boolean equals(@Nullable Object o);

    @Override
    int hashCode();
}
