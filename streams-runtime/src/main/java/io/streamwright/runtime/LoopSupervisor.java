package io.streamwright.runtime;

import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.runtime.reading.RunLoop;
import org.jspecify.annotations.Nullable;

/** Connects the loops to the application's exception handler and state. */
record LoopSupervisor(FailurePolicy judge, Lifecycle lifecycle) implements RunLoop.Supervisor {

    static LoopSupervisor of(WorkerSupport support) {
        return new LoopSupervisor(support.judge(), support.lifecycle());
    }

    @Override
    public boolean retries(RuntimeException failure) {
        return judge.judge(failure) == StreamThreadExceptionResponse.REPLACE_THREAD;
    }

    @Override
    public void failed(RuntimeException failure) {
        if (retries(failure)) {
            judge.shutDown(failure);
        }
    }

    @Override
    public void ended(String loop, @Nullable RuntimeException failure) {
        lifecycle.workerEnded(loop, failure);
    }
}
