package io.streamwright.log.kafka.faults;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.runtime.StreamsApp;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An instance that is started again with its disk whenever it has stopped, as under a service manager, until it is closed. Thread-safe. */
final class RestartedInstance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestartedInstance.class);
    private static final Duration CLOSE_LIMIT = Duration.ofMinutes(3);
    private static final Duration RESTART_BACKOFF = Duration.ofSeconds(1);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(300);

    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<?> ended;
    private final List<String> stops = new CopyOnWriteArrayList<>();
    private volatile @Nullable StreamsApp app;
    private volatile @Nullable RuntimeException failedStart;

    /** @param factory creates an application that is not started */
    RestartedInstance(Supplier<StreamsApp> factory) {
        ended = CompletableFuture.runAsync(
                () -> {
                    do {
                        runOnce(factory.get());
                    } while (!Uninterruptibles.awaitUninterruptibly(closed, RESTART_BACKOFF));
                },
                task -> new Thread(task, "service-manager").start());
    }

    private void runOnce(StreamsApp next) {
        app = next;
        try {
            next.start();
            failedStart = null;
            while (!next.state().hasStartedOrFinishedShuttingDown()) {
                if (Uninterruptibles.awaitUninterruptibly(closed, CHECK_INTERVAL)) {
                    break;
                }
            }
            if (next.state().hasStartedOrFinishedShuttingDown()) {
                stops.add("stopped in state " + next.state());
            }
        } catch (RuntimeException failure) {
            LOG.info("a start has failed, and is repeated", failure);
            failedStart = failure;
            stops.add(Throwables.getStackTraceAsString(failure));
        }
        if (!next.close(CLOSE_LIMIT)) {
            throw new AssertionError("the instance has not stopped within " + CLOSE_LIMIT);
        }
    }

    /** Returns the application if its state is {@code RUNNING}. */
    Optional<StreamsApp> running() {
        if (ended.isDone()) {
            ended.join();
        }
        return Optional.ofNullable(app).filter(started -> started.state() == StreamsApp.State.RUNNING);
    }

    /** Returns why it had to be started again, for each time. */
    List<String> stops() {
        return List.copyOf(stops);
    }

    @Override
    public String toString() {
        return "instance in state "
                + Optional.ofNullable(app).map(StreamsApp::state).orElse(null) + ", failed start: " + failedStart;
    }

    @Override
    public void close() {
        closed.countDown();
        ended.join();
    }
}
