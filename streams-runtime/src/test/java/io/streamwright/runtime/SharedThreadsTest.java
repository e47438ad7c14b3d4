package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Objects that several threads can reach: the default serdes inside operators, and iterators that processors hand out. */
final class SharedThreadsTest extends RestoreFixture {
    @BeforeEach
    void connect() {
        connect(LogKind.EMBEDDED);
    }

    @Test
    void operatorsWrapTheDefaultSerdes_noInstanceServesTwoThreads() throws InterruptedException {
        String wide = id + "-wide";
        harness.createTopic(wide, 4);
        harness.write(
                wide,
                IntStream.range(0, 400)
                        .mapToObj(n -> new ProducerRecord<>(wide, null, (long) n, "key" + n % 40, "value" + n % 7))
                        .toList());
        var builder = new StreamsBuilder();
        var values = builder.<String, String>stream(wide);
        var windows = values.groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMillis(50), Duration.ofDays(1)))
                .reduce((first, second) -> second);
        windows.toStream().to(id + "-windows");
        windows.suppress(Suppressed.untilTimeLimit(Duration.ofMillis(10), Suppressed.BufferConfig.unbounded()))
                .toStream()
                .to(id + "-suppressed");
        values.toTable()
                .groupBy((key, value) -> KeyValue.pair(value, key))
                .reduce((all, added) -> added, (all, removed) -> all);

        String serde = Confined.class.getName();
        try (StreamsApp app = app(
                builder.build(),
                "disk",
                "num.stream.threads",
                "4",
                "default.key.serde",
                serde,
                "default.value.serde",
                serde)) {
            app.start();
            awaitCaughtUp(app);
        }

        assertThat(harness.read(id + "-windows")).isNotEmpty();
    }

    @Test
    void queryUsesTheDefaultDeserializerOfAStore_sourceHasAnother() throws InterruptedException {
        harness.write(input, "a", "1");
        var builder = new StreamsBuilder();
        builder.addStateStore(Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(STORE), Serdes.String(), null));
        builder.<String, String>stream(input)
                .process(
                        () -> new ContextualProcessor<String, String, Void, Void>() {
                            @Override
                            public void process(Record<String, String> record) {
                                context()
                                        .<KeyValueStore<String, String>>getStateStore(STORE)
                                        .put(record.key(), record.value());
                            }
                        },
                        STORE);

        assertThat(run(builder.build(), "disk", "default.value.serde", Confined.class.getName()))
                .containsExactly(entry("a", "1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherThreadWalksAnIteratorWhileItsTaskCloses_getsAnException(boolean isGlobal) throws InterruptedException {
        String rows = id + "-rows";
        harness.createTopic(rows, 1);
        harness.write(
                rows,
                IntStream.range(0, 20_000)
                        .mapToObj(n -> new ProducerRecord<>(rows, 0, 0L, "key" + n, "value"))
                        .toList());
        int walkers = 8;
        var opened = new CompletableFuture<List<KeyValueIterator<String, ?>>>();
        var builder = new StreamsBuilder();
        if (isGlobal) {
            builder.globalTable(rows, Materialized.as(STORE));
        } else {
            builder.table(rows, Materialized.as(STORE));
        }
        builder.<String, String>stream(input)
                .process(
                        () -> new ContextualProcessor<String, String, Void, Void>() {
                            @Override
                            public void process(Record<String, String> record) {
                                KeyValueStore<String, ?> store = context().getStateStore(STORE);
                                opened.complete(IntStream.range(0, walkers)
                                        .<KeyValueIterator<String, ?>>mapToObj(any -> store.all())
                                        .toList());
                            }
                        },
                        isGlobal ? new String[0] : new String[] {STORE});
        var hasStarted = new CountDownLatch(walkers);
        List<CompletableFuture<Void>> walks;
        // Without a cache, each step of an iterator reads RocksDB.
        try (StreamsApp app = app(builder.build(), "disk", "state.memory.max.bytes", "0")) {
            app.start();
            awaitCaughtUp(app);
            harness.write(input, "open", "them");
            assertThat(opened).succeedsWithin(LONG);
            walks = opened.join().stream()
                    .map(iterator -> CompletableFuture.runAsync(
                            () -> walkUntilClosed(iterator, hasStarted::countDown), walk -> new Thread(walk).start()))
                    .toList();
            assertThat(hasStarted.await(LONG.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
        }

        assertThat(walks)
                .allSatisfy(walk -> assertThat(walk)
                        .failsWithin(LONG)
                        .withThrowableThat()
                        .withCauseInstanceOf(InvalidStateStoreException.class));
    }

    private static void walkUntilClosed(KeyValueIterator<String, ?> iterator, Runnable onStart) {
        iterator.next();
        onStart.run();
        while (!Thread.currentThread().isInterrupted()) {
            if (iterator.hasNext()) {
                iterator.next();
            }
        }
    }

    /** Its serializer and its deserializer each fail when a second thread uses them. */
    public static final class Confined extends Serdes.WrapperSerde<String> {
        public Confined() {
            this(new AtomicReference<>(), new AtomicReference<>());
        }

        private Confined(AtomicReference<Thread> writer, AtomicReference<Thread> reader) {
            super(
                    (topic, text) -> checked(writer, text).getBytes(StandardCharsets.UTF_8),
                    (topic, bytes) -> checked(reader, new String(bytes, StandardCharsets.UTF_8)));
        }

        private static String checked(AtomicReference<Thread> owner, String text) {
            owner.compareAndSet(null, Thread.currentThread());
            assertThat(owner.get()).isSameAs(Thread.currentThread());
            return text;
        }
    }
}
