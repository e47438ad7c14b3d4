package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.query.KeyQuery;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.testing.LongRuns;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls an application and its stores from its callbacks and from other threads, some under the user's own lock, while threads come and go
 * and tasks move between them. The seed fixes the draws, but not which thread gets each.
 */
@Tag("slow")
final class CallsFromAnyThreadTest {
    private static final int CALLERS = 3;
    private static final int CALLS_EACH = 300;
    private static final int KEYS = 500;

    @Test
    void anyCallFromAnyThread_returnsOrThrowsAsDocumented(@TempDir Path directory) {
        LongRuns.seeds(2, 50).forEach(seed -> {
            try (var harness = new AppHarness(directory.resolve(Long.toString(seed)))) {
                new Run(seed, harness).play();
            }
        });
    }

    @Test
    void listenerAsksForProgressDuringTheStart_getsNone(@TempDir Path directory) {
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        var first = new CompletableFuture<AppProgress>();
        try (var harness = new AppHarness(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            harness.createTopic("in", 1);
            app.setStateListener((state, before) -> {
                if (before == StreamsApp.State.CREATED) {
                    first.complete(app.progress());
                }
            });

            app.start();

            assertThat(first).isCompletedWithValue(AppProgress.NONE);
        }
    }

    private static final class Run {
        private final long seed;
        private final Random random;
        private final AppHarness harness;
        private final StreamsApp app;
        private final Object usersLock = new Object();
        private final Queue<KeyValueIterator<?, ?>> handedOut = new ArrayBlockingQueue<>(20);
        private final Queue<Throwable> unexpected = new ConcurrentLinkedQueue<>();
        private final Queue<List<StreamsApp.State>> transitions = new ConcurrentLinkedQueue<>();
        private final AtomicInteger answers = new AtomicInteger();
        private final CountDownLatch nearlyDone = new CountDownLatch(1);
        private final CountDownLatch ended = new CountDownLatch(1);
        private final List<Runnable> calls;

        Run(long seed, AppHarness harness) {
            this.seed = seed;
            this.random = new Random(seed);
            this.harness = harness;
            this.app = harness.app(
                    topology(),
                    harness.settings(
                            "num.stream.threads",
                            "2",
                            "retry.backoff.ms",
                            "1",
                            "state.memory.max.bytes",
                            seed % 2 == 0 ? "0" : "100000",
                            "default.interactive.query.isolation.level",
                            seed % 4 == 1 ? "READ_UNCOMMITTED" : "READ_COMMITTED"));
            this.calls = List.of(
                    app::state,
                    app::status,
                    app::progress,
                    app::metadataForLocalThreads,
                    app::metadataForAllStreamsClients,
                    app::allLocalStorePartitionLags,
                    () -> app.metrics().values().forEach(metric -> metric.metricValue()),
                    () -> {
                        app.pause();
                        app.resume();
                    },
                    this::resize,
                    () -> store("rows").get(key()),
                    () -> store("names").get(key()),
                    () -> store("rows").approximateNumEntries(),
                    () -> app.routedStore("rows")
                            .withTimeout(Duration.ofMillis(20))
                            .get(key()),
                    () -> app.query(StateQueryRequest.inStore("rows").withQuery(KeyQuery.withKey(key()))),
                    () -> handOut(store("rows").all()),
                    () -> handOut(store("names").reverseAll()),
                    () -> handOut(app.store(
                                    StoreQueryParameters.fromNameAndType("windows", QueryableStoreTypes.windowStore()))
                            .all()),
                    this::walk,
                    this::walk,
                    this::walk);
        }

        void play() {
            List.of("in", "names").forEach(topic -> harness.createTopic(topic, 4));
            List.of("in", "names").forEach(topic -> write(topic, KEYS));
            listen();
            app.start();
            List<CompletableFuture<Void>> callers = IntStream.range(0, CALLERS)
                    .mapToObj(any -> onNewThread(this::keepCalling))
                    .toList();
            CompletableFuture<Void> closing = onNewThread(() -> {
                while (!Uninterruptibles.awaitUninterruptibly(nearlyDone, Duration.ofMillis(10))) {
                    write("in", 20);
                }
                app.close();
                Uninterruptibles.awaitUninterruptibly(ended);
            });

            callers.forEach(this::awaitEnd);
            awaitEnd(closing);
            assertThat(unexpected).as("seed %d", seed).isEmpty();
            assertThat(app.state()).as("seed %d: %s", seed, app.failure()).isEqualTo(StreamsApp.State.NOT_RUNNING);
            assertThat(answers).hasPositiveValue();
            List<List<StreamsApp.State>> all = List.copyOf(transitions);
            assertThat(IntStream.range(1, all.size()))
                    .allMatch(n -> all.get(n).get(0) == all.get(n - 1).get(1));
        }

        private void awaitEnd(CompletableFuture<Void> thread) {
            assertThat(thread)
                    .as(() -> "seed " + seed + ": "
                            + Arrays.toString(
                                    ManagementFactory.getThreadMXBean().dumpAllThreads(true, true)))
                    .succeedsWithin(LONG.multipliedBy(2));
        }

        private static CompletableFuture<Void> onNewThread(Runnable work) {
            return CompletableFuture.runAsync(work, task -> new Thread(task).start());
        }

        private void keepCalling() {
            for (int count = 0; count < CALLS_EACH; count++) {
                call();
                if (count == CALLS_EACH * 3 / 4) {
                    nearlyDone.countDown();
                }
                Uninterruptibles.sleepUninterruptibly(
                        Duration.ofMillis(random.nextInt(5))); // leaves the workers some time
            }
        }

        private void listen() {
            app.setStateListener((state, before) -> {
                synchronized (usersLock) {
                    transitions.add(List.of(before, state));
                }
                call();
                if (state.hasCompletedShutdown()) {
                    app.close();
                    ended.countDown();
                }
            });
            app.setUncaughtExceptionHandler(failure -> {
                if (!String.valueOf(failure.getMessage()).contains("on purpose")) {
                    unexpected.add(failure);
                }
                call();
                return StreamThreadExceptionResponse.REPLACE_THREAD;
            });
            app.setGlobalStateRestoreListener(new StateRestoreListener() {
                @Override
                public void onRestoreStart(TopicPartition changelog, String store, long start, long end) {
                    call();
                }

                @Override
                public void onBatchRestored(TopicPartition changelog, String store, long end, long count) {
                    call();
                }

                @Override
                public void onRestoreEnd(TopicPartition changelog, String store, long count) {
                    call();
                }
            });
        }

        private Topology topology() {
            var builder = new StreamsBuilder();
            builder.globalTable("names", Materialized.as("names"));
            KStream<String, String> values = builder.stream("in");
            values.toTable(Materialized.as("rows"));
            values.groupByKey()
                    .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMillis(100), Duration.ofDays(1)))
                    .count(Materialized.as("windows"));
            values.process(Caller::new, "rows");
            return builder.build();
        }

        private void call() {
            Runnable drawn = calls.get(random.nextInt(calls.size()));
            try {
                if (random.nextInt(3) == 0) {
                    synchronized (usersLock) {
                        drawn.run();
                    }
                } else {
                    drawn.run();
                }
                answers.incrementAndGet();
            } catch (RuntimeException | Error failure) {
                boolean isDocumented = failure instanceof InvalidStateStoreException
                        || failure instanceof TimeoutException
                        || (failure instanceof IllegalStateException
                                && !app.state().isRunningOrRebalancing());
                if (!isDocumented) {
                    unexpected.add(failure);
                }
            }
        }

        private void resize() {
            if (app.metadataForLocalThreads().size() > 2) {
                app.removeStreamThread(Duration.ofMillis(100)); // its callbacks may need the caller's lock
            } else {
                app.addStreamThread();
            }
        }

        private ReadOnlyKeyValueStore<String, Object> store(String name) {
            return app.store(StoreQueryParameters.fromNameAndType(name, QueryableStoreTypes.keyValueStore()));
        }

        private void handOut(KeyValueIterator<?, ?> iterator) {
            if (!handedOut.offer(iterator)) {
                iterator.close();
            }
        }

        private void walk() {
            try (KeyValueIterator<?, ?> iterator = handedOut.poll()) {
                while (iterator != null && iterator.hasNext()) {
                    iterator.next();
                }
            }
        }

        private String key() {
            return "key" + random.nextInt(KEYS);
        }

        private void write(String topic, int records) {
            harness.write(
                    topic,
                    IntStream.range(0, 2 * records).mapToObj(any -> key()).toArray(String[]::new));
        }

        private final class Caller extends ContextualProcessor<String, String, Void, Void> {
            @Override
            public void init(ProcessorContext<Void, Void> context) {
                super.init(context);
                call();
                context.schedule(Duration.ofMillis(50), PunctuationType.WALL_CLOCK_TIME, time -> {
                    KeyValueStore<?, ?> store = context.getStateStore(random.nextBoolean() ? "rows" : "names");
                    handOut(store.all());
                    call();
                });
            }

            @Override
            public void process(Record<String, String> record) {
                int drawn = random.nextInt(2_000);
                if (drawn == 0) {
                    throw new IllegalArgumentException("fails on purpose");
                }
                if (drawn < 40) {
                    call();
                }
            }

            @Override
            public void close() {
                call();
            }
        }
    }
}
