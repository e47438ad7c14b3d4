package io.streamwright.runtime;

import io.streamwright.assign.TaskSpec;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TransactionEvent;
import java.util.function.Consumer;

/** A message in a worker's mailbox. */
sealed interface WorkerMessage {

    void match(Cases cases);

    /** Delivers a log response to a task's transaction. */
    record Answered(TaskId task, TransactionEvent event) implements WorkerMessage {
        @Override
        public void match(Cases cases) {
            cases.answered(this);
        }
    }

    /** Assigns a task, which must not be open elsewhere, to the worker. */
    record Take(TaskSpec task) implements WorkerMessage {
        @Override
        public void match(Cases cases) {
            cases.take(this);
        }
    }

    /** Asks the worker to commit and close a task, then hand it to {@code next} on the worker's thread. */
    record Give(TaskId task, Consumer<TaskSpec> next) implements WorkerMessage {
        @Override
        public void match(Cases cases) {
            cases.give(this);
        }
    }

    /** Closes an outgoing task immediately, without committing. Ignored if the task is already closed. */
    record Drop(TaskId task) implements WorkerMessage {
        @Override
        public void match(Cases cases) {
            cases.drop(this);
        }
    }

    /** Stops the worker once all requested handovers are done. No further task moves may follow. */
    record Retire() implements WorkerMessage {
        @Override
        public void match(Cases cases) {
            cases.retire();
        }
    }

    /** One method for each kind of message. */
    interface Cases {
        void answered(Answered message);

        void take(Take message);

        void give(Give message);

        void drop(Drop message);

        void retire();
    }
}
