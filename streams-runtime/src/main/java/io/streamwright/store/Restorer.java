package io.streamwright.store;

import io.streamwright.log.LogClient;
import io.streamwright.store.changelog.RestoreProgress;
import java.util.concurrent.Future;

/** Restores the stores of one worker's active tasks. Confined to the worker. */
public final class Restorer {
    private final LogClient log;
    private final RestoreProgress progress;

    public Restorer(LogClient log, RestoreProgress progress) {
        this.log = log;
        this.progress = progress;
    }

    /**
     * Starts to restore stores that have no open transaction.
     *
     * @param prerequisite other work of the opening task; the process is not complete before this is done
     */
    public RestoreProcess start(TaskStores stores, Future<?> prerequisite) {
        return RestoreProcess.start(log, stores, progress).after(prerequisite);
    }
}
