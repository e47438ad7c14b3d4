package io.streamwright.examples;

import io.streamwright.Topology;
import io.streamwright.errors.StreamsException;
import io.streamwright.runtime.AppProgress;
import io.streamwright.runtime.StreamsApp;
import java.time.Duration;
import java.util.Properties;
import java.util.function.BooleanSupplier;

/** A running application with a progress display. Confined to the job's thread. */
public final class WatchedApp implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(1);

    private final StreamsApp app;
    private final Progress progress;
    private final Inspection inspection;
    private AppProgress last = AppProgress.NONE;

    private WatchedApp(StreamsApp app, Progress progress, Inspection inspection) {
        this.app = app;
        this.progress = progress;
        this.inspection = inspection;
    }

    /** Starts an application. */
    public static WatchedApp start(Topology topology, Properties settings, Progress progress, Inspection inspection) {
        StreamsApp app = new StreamsApp(topology, inspection.addTo(settings));
        app.start();
        inspection.printUrl(app);
        return new WatchedApp(app, progress, inspection);
    }

    /**
     * Updates the progress display if an update is due. Call this periodically while producing input.
     *
     * @param activity a short label for the current activity
     * @throws StreamsException if the application has failed
     */
    public void updateProgress(String activity) {
        throwFailure();
        if (progress.isDue()) {
            last = read();
            progress.show(activity, last);
        }
    }

    private AppProgress read() {
        try {
            return app.progress();
        } catch (IllegalStateException ended) {
            throwFailure();
            throw ended;
        }
    }

    /** Throws a {@link StreamsException} if the application has failed. */
    public void throwFailure() {
        app.failure().ifPresent(cause -> {
            throw new StreamsException("the application failed", cause);
        });
    }

    /**
     * Waits until all input is processed and committed, and shows progress meanwhile.
     *
     * @throws StreamsException if the application fails
     */
    public void finish(String activity) throws InterruptedException {
        var _ = finish(activity, () -> false);
    }

    /**
     * Like {@link #finish(String)}, but can be cancelled.
     *
     * @param isStopped polled periodically; true cancels the wait
     * @return whether all input is processed and committed
     */
    public boolean finish(String activity, BooleanSupplier isStopped) throws InterruptedException {
        while (!app.awaitCaughtUp(progress.interval())) {
            if (isStopped.getAsBoolean()) {
                return false;
            }
            updateProgress(activity);
        }
        last = read();
        return true;
    }

    /** If the inspector is on, keeps the application running until Ctrl-C. */
    public void stayForInspection() throws InterruptedException {
        progress.end();
        inspection.awaitCtrlC();
    }

    /** Returns the progress as of the last display update or completed {@code finish} call. */
    public AppProgress last() {
        return last;
    }

    /**
     * Commits open transactions and closes the application.
     *
     * @throws StreamsException if the application has failed or does not close in time
     */
    @Override
    public void close() {
        progress.end();
        if (!app.close(CLOSE_TIMEOUT)) {
            throw new StreamsException("the application did not stop within " + CLOSE_TIMEOUT.toSeconds() + " s");
        }
        throwFailure();
    }
}
