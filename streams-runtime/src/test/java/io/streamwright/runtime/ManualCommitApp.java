package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.ManualClock;
import io.streamwright.task.Task;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An application on the test's thread with a manual clock, whose commits stay in flight until the test sends them to
 * the log. Each task has a transactional id of its own. A fault armed in the meantime therefore hits a commit that is known to be overlapped.
 */
final class ManualCommitApp implements AutoCloseable {
    private static final int MAX_ITERATIONS = 100_000;

    private final ManualClock clock = new ManualClock();
    private final Deque<Runnable> commits = new ArrayDeque<>();
    private final SteppedApp app;

    /** Starts the application, without running the worker. */
    ManualCommitApp(Topology topology, Properties settings, EngineLog log) {
        this(topology, settings, log, 0);
    }

    /** Starts the application with watermarks that wait {@code idleMs} for idle tasks. */
    ManualCommitApp(Topology topology, Properties settings, EngineLog log, long idleMs) {
        EngineLog delaying = GroupCommitLog.withWriters(
                log, false, (support, options) -> delayCommits(support.openSharedWriter(options)));
        app = new SteppedApp(
                topology,
                new StreamsConfig(settings),
                delaying,
                Path.of(
                        settings.getProperty(StreamsConfig.STATE_DIR_CONFIG),
                        settings.getProperty(StreamsConfig.APPLICATION_ID_CONFIG)),
                clock);
        app.start(idleMs);
    }

    private GroupCommitSupport.Writer delayCommits(TransactionalWriter writer) {
        AtomicBoolean inFlight = new AtomicBoolean();
        return Reflection.newProxy(GroupCommitSupport.Writer.class, (proxy, method, arguments) -> {
            if (inFlight.get() && !method.getName().equals("close")) {
                throw new AssertionError(method.getName() + " was called during a commit");
            }
            return switch (method.getName()) {
                case "commit" -> {
                    CompletableFuture<CommitResult> response = new CompletableFuture<>();
                    inFlight.set(true);
                    commits.add(() -> {
                        if (inFlight.getAndSet(false)) {
                            relay(writer.commit(), response);
                        }
                    });
                    yield response;
                }
                case "commitIf" -> Proxies.byDefault(proxy, method, arguments);
                case "close" -> {
                    inFlight.set(false);
                    writer.close();
                    yield null;
                }
                case "abort" -> {
                    CompletableFuture<Void> response = new CompletableFuture<>();
                    relay(writer.abort(), response);
                    yield response;
                }
                default -> GroupCommitLog.call(writer, method, arguments);
            };
        });
    }

    /** Waits for the log's thread, so that a response never arrives in the middle of an iteration. */
    private static <T> void relay(CompletableFuture<T> from, CompletableFuture<T> to) {
        try {
            to.complete(from.join());
        } catch (CompletionException e) {
            to.completeExceptionally(e.getCause());
        }
    }

    SteppedApp stepped() {
        return app;
    }

    /** Returns the first task. */
    Task task() {
        return app.tasks().iterator().next();
    }

    /** Returns the number of processed records, including those that were rolled back. */
    long processed() {
        return app.tasks().stream().mapToLong(task -> task.status().records()).sum();
    }

    int commitsInFlight() {
        return commits.size();
    }

    long nowMs() {
        return clock.nowMs();
    }

    void advance(long ms) {
        clock.advanceMs(ms);
    }

    /** Runs until the worker would wait. */
    void run() {
        for (int iteration = 0; app.step(); iteration++) {
            assertThat(iteration).isLessThan(MAX_ITERATIONS);
        }
    }

    /** Processes the available input and starts its commit. */
    void processAndStartCommit() {
        run();
        advance(task().commitIntervalMs());
        run();
        assertThat(commits).isNotEmpty();
    }

    /** Sends the commits in flight to the log. The worker sees the responses in its next iteration. */
    void sendCommits() {
        while (!commits.isEmpty()) {
            commits.remove().run();
        }
    }

    /** Runs, with commits and backoffs, until every task has committed all its input, failed or closed. */
    void finish() {
        for (int iteration = 0; iteration < MAX_ITERATIONS; iteration++) {
            sendCommits();
            run();
            if (app.tasks().stream()
                    .allMatch(task -> task.isClosed()
                            || task.status().settled()
                            || task.status().state().equals("FAILED"))) {
                return;
            }
            advance(10);
        }
        throw new AssertionError("the tasks do not finish");
    }

    @Override
    public void close() {
        app.stop();
    }
}
