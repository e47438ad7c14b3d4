package io.streamwright.processor.assignment;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupAssignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.common.Configurable;

/**
 * Assigns tasks to processes (KIP-924). Set it with {@code task.assignor.class}; the class needs a no-argument
 * constructor.
 *
 * <p>It is called when processes join or leave, when a follow-up rebalance is due, and when partitions are added. It
 * runs on one process, on one thread at a time, and may be instantiated again for each rebalance.
 *
 * <p>On the embedded log, it runs at the start and when a new topic matches a source pattern, and must give all tasks
 * to the one instance.
 */
public interface TaskAssignor extends Configurable {

    /**
     * Assigns all tasks. The assignment fails if this method throws, leaves a task unassigned, or returns a result that
     * {@link TaskAssignmentUtils#validateTaskAssignment} rejects.
     *
     * @return one assignment for each process, including processes without tasks
     */
    TaskAssignment assign(ApplicationState applicationState);

    /**
     * Called after the assignment has been validated and before it takes effect.
     *
     * @param assignment the assignment of each group member; empty if there was an error
     * @param subscription the subscription of each group member
     * @param error the validation error, or {@link AssignmentError#NONE}
     */
    default void onAssignmentComputed(
            GroupAssignment assignment, GroupSubscription subscription, AssignmentError error) {}

    /** Receives the application's configuration. Called once, before any other method. */
    @Override
    default void configure(Map<String, ?> configs) {}

    /** The result of validating an assignment. */
    enum AssignmentError {
        /** The assignment is valid. */
        NONE,
        /** A task is active on more than one process. */
        ACTIVE_TASK_ASSIGNED_MULTIPLE_TIMES,
        /** A task without stores has a standby. */
        INVALID_STANDBY_TASK,
        /** A process is missing from the assignment. Even a process without tasks needs an entry. */
        MISSING_PROCESS_ID,
        /** The assignment contains an unknown process. */
        UNKNOWN_PROCESS_ID,
        /** The assignment contains an unknown task. */
        UNKNOWN_TASK_ID
    }

    /** The result of an assignor: the assignments of all processes. */
    class TaskAssignment {

        private final List<KafkaStreamsAssignment> assignment;

        /** Copies the given collection, which has one assignment for each process. */
        public TaskAssignment(Collection<KafkaStreamsAssignment> assignment) {
            this.assignment = List.copyOf(assignment);
        }

        /** Returns the assignments. */
        public Collection<KafkaStreamsAssignment> assignment() {
            return assignment;
        }
    }
}
