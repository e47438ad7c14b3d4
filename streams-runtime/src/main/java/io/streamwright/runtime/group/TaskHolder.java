package io.streamwright.runtime.group;

import io.streamwright.processor.TaskId;
import java.util.Set;

/** Opens and closes this instance's tasks as rebalances assign and revoke them. Must be thread-safe. */
public interface TaskHolder {

    /**
     * Returns the active tasks that this instance still owns, including revoked ones that have not finished closing.
     * They must not be assigned to another instance yet.
     */
    Set<TaskId> held();

    /** Notes that a rebalance is about to learn of all tasks that have closed so far. */
    void rebalanceBegins();

    /** Returns whether a closed task should go to its next owner, although other revoked tasks are still closing. */
    boolean isReleaseDue();

    /** Returns the tasks whose stores are open or about to open, including lost tasks that are still closing. */
    Set<TaskId> present();

    /** Returns how many workers the instance runs, given enough tasks. */
    int targetWorkers();

    /**
     * Applies an assignment: opens new tasks, and commits and closes revoked ones.
     *
     * @throws IllegalArgumentException if the topology has no such task
     */
    void run(Set<TaskId> active, Set<TaskId> standby);

    /** Returns whether other instances should run the tasks, because a worker hangs or all were removed. */
    boolean isUnableToWork();

    /** Closes all tasks without committing, after this instance has dropped out of the group. */
    void drop();
}
