package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.errors.TaskMigratedException;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Bytes;

/** The process of {@link LargeTransactionTest}. It prints a line where it is to be killed, and another when it has checked all rows. */
final class LargeTransaction {
    static final String HALFWAY = "halfway";
    static final String REWRITTEN = "rewritten";
    static final String REWINDS = "rewinds";
    static final String EXACT = "exact";

    private static final String STORE = "rows";
    private static final String DUE = "due";
    private static final int ROWS_PER_RECORD = 1_000;
    private static final int LARGE_ROWS_PER_WRITE = 50;
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    private final Work work;
    private final int rows;
    private final Fault fault;
    private final String id;
    private final AppHarness harness;
    private final AtomicBoolean hasRewound = new AtomicBoolean();

    enum Work {
        /** A punctuation rewrites all rows of 1 kB. */
        PUNCTUATION,
        /** The same in the store of a cached table. */
        PUNCTUATION_IN_A_TABLE,
        /** The same in the store of a table that has no cache, and that a join looks up. */
        PUNCTUATION_IN_AN_UNCACHED_TABLE,
        /** The same in an in-memory store, which fits on the heap only once. */
        PUNCTUATION_IN_MEMORY,
        /** Small records delete all cached rows of 100 kB. */
        DELETIONS
    }

    enum Fault {
        NONE,
        /** It stops halfway, in the first process, which also writes the input. */
        HANG,
        REWIND
    }

    private LargeTransaction(Work work, int rows, Fault fault, String id, AppHarness harness) {
        this.work = work;
        this.rows = rows;
        this.fault = fault;
        this.id = id;
        this.harness = harness;
    }

    /** Takes the log's address, the state directory, the application's id, the work, the rows, the fault and further settings. */
    public static void main(String[] arguments) {
        try (var harness = new AppHarness(Path.of(arguments[1]), LogProviders.installed(), arguments[0])) {
            new LargeTransaction(
                            Work.valueOf(arguments[3]),
                            Integer.parseInt(arguments[4]),
                            Fault.valueOf(arguments[5]),
                            arguments[2],
                            harness)
                    .run(arguments[6]);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
        System.out.println(EXACT);
    }

    private void run(String timeoutMs) {
        if (fault == Fault.HANG) {
            harness.createTopic(input(), 1);
            harness.createTopic(output(), 1);
        }
        var settings = harness.settings("application.id", id, "transaction.timeout.ms", timeoutMs);
        settings.remove("commit.interval.ms");
        if (work == Work.DELETIONS) {
            settings.put("commit.interval.ms", "20000");
        }
        try (StreamsApp app = harness.app(topology(), settings)) {
            app.start();
            if (fault == Fault.HANG) {
                writeRows();
                awaitCaughtUp(app);
                writeChange();
            }
            awaitCaughtUp(app);
            await().atMost(PATIENCE).pollInSameThread().until(() -> isFinished(app));
            checkStore(store(app));
        }
        checkTopic(hasNoTable() ? id + "-" + STORE + "-changelog" : output());
    }

    private boolean hasNoTable() {
        return work == Work.PUNCTUATION || work == Work.PUNCTUATION_IN_MEMORY;
    }

    private String input() {
        return id + "-in";
    }

    private String output() {
        return id + "-out";
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        KStream<String, String> orders = builder.stream(input());
        if (work == Work.DELETIONS) {
            orders.processValues(CommitAtTheEnd::new)
                    .toTable(Materialized.as(STORE))
                    .toStream()
                    .filter((_, value) -> value == null)
                    .peek((key, _) -> reach(Integer.parseInt(key)))
                    .to(output());
            return builder.build();
        }
        if (hasNoTable()) {
            builder.addStateStore(Stores.timestampedKeyValueStoreBuilder(
                    work == Work.PUNCTUATION
                            ? Stores.persistentTimestampedKeyValueStore(STORE)
                            : Stores.inMemoryKeyValueStore(STORE),
                    Serdes.String(),
                    Serdes.String()));
        } else if (work == Work.PUNCTUATION_IN_AN_UNCACHED_TABLE) {
            KStream<String, String> none = orders.filter((_, _) -> false);
            none.toTable(Materialized.as("other"))
                    .outerJoin(
                            none.toTable(Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as(STORE)
                                    .withCachingDisabled()),
                            (_, row) -> row)
                    .toStream()
                    .to(output());
        } else {
            orders.filter((_, _) -> false)
                    .groupByKey()
                    .reduce((_, next) -> next, Materialized.as(STORE))
                    .toStream()
                    .to(output());
        }
        orders.process(Rewriter::new, STORE);
        return builder.build();
    }

    private void writeRows() {
        int step = work == Work.DELETIONS ? LARGE_ROWS_PER_WRITE : ROWS_PER_RECORD;
        if (work != Work.DELETIONS) {
            harness.write(
                    input(),
                    IntStream.range(0, rows / step)
                            .mapToObj(batch -> record(key(batch * step), ""))
                            .toList());
            return;
        }
        for (int first = 0; first < rows; first += step) {
            harness.write(
                    input(),
                    IntStream.range(first, first + step)
                            .mapToObj(row -> record(key(row), value(row, 0).repeat(100)))
                            .toList());
        }
    }

    private void writeChange() {
        if (work == Work.DELETIONS) {
            harness.write(
                    input(),
                    IntStream.range(0, rows)
                            .mapToObj(row -> record(key(row), null))
                            .toList());
        } else {
            harness.write(input(), DUE, "");
        }
    }

    private ProducerRecord<String, String> record(String key, String value) {
        return new ProducerRecord<>(input(), 0, 0L, key, value);
    }

    private static String key(int row) {
        return Integer.toString(row);
    }

    /** Returns 1 kB, which can be compressed to about a quarter. */
    private static String value(int row, int version) {
        byte[] noise = new byte[111];
        new SplittableRandom(row).nextBytes(noise);
        return version + HexFormat.of().formatHex(noise) + ".".repeat(777);
    }

    /** Causes the fault when the work has got to a row. */
    private void reach(int count) {
        if (fault == Fault.HANG && count == rows / 2) {
            System.out.println(HALFWAY);
            Uninterruptibles.awaitUninterruptibly(new CountDownLatch(1));
        }
        if (fault == Fault.REWIND && count == rows - 1 && !hasRewound.getAndSet(true)) {
            System.out.println(REWINDS);
            throw new TaskMigratedException("the test asks for a rewind");
        }
    }

    private static void awaitCaughtUp(StreamsApp app) {
        await().atMost(PATIENCE).pollInSameThread().until(() -> {
            app.failure().ifPresent(failure -> {
                throw new AssertionError(failure);
            });
            return app.awaitCaughtUp(Duration.ofSeconds(5));
        });
    }

    private boolean isFinished(StreamsApp app) {
        awaitCaughtUp(app);
        try {
            return store(app).get(DUE) == null;
        } catch (InvalidStateStoreException _) {
            return false; // the task rewinds
        }
    }

    private static ReadOnlyKeyValueStore<String, String> store(StreamsApp app) {
        return app.store(
                StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.<String, String>keyValueStore()));
    }

    private void checkStore(ReadOnlyKeyValueStore<String, String> store) {
        int count = 0;
        try (var all = store.all()) {
            for (; all.hasNext(); count++) {
                var row = all.next();
                assertThat(row.value).isEqualTo(value(Integer.parseInt(row.key), 1));
            }
        }
        assertThat(count).isEqualTo(work == Work.DELETIONS ? 0 : rows);
    }

    private void checkTopic(String topic) {
        var changed = new BitSet();
        try (var reader = TopicReader.open(harness.log(), topic, new StringDeserializer(), new StringDeserializer())) {
            for (var record : reader.readAll()) {
                if (!record.key().equals(DUE)
                        && (record.value() == null || !record.value().startsWith("0"))) {
                    int row = Integer.parseInt(record.key());
                    assertThat(record.value()).isEqualTo(work == Work.DELETIONS ? null : value(row, 1));
                    assertThat(changed.get(row)).as("row %d is repeated", row).isFalse();
                    changed.set(row);
                }
            }
        }
        assertThat(changed.cardinality()).isEqualTo(rows);
    }

    /** Saves the test the wait for the last commit. */
    private final class CommitAtTheEnd extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> row) {
            context().forward(row);
            if (row.key().equals(key(rows - 1))) {
                context().commit();
            }
        }
    }

    private final class Rewriter implements Processor<String, String, Void, Void> {
        private TimestampedKeyValueStore<String, String> store;

        @Override
        public void init(ProcessorContext<Void, Void> context) {
            store = context.getStateStore(STORE);
            context.schedule(Duration.ofMillis(100), PunctuationType.WALL_CLOCK_TIME, _ -> rewriteIfDue());
        }

        @Override
        public void process(Record<String, String> order) {
            if (order.key().equals(DUE)) {
                put(DUE, "");
                return;
            }
            int first = Integer.parseInt(order.key());
            for (int row = first; row < first + ROWS_PER_RECORD; row++) {
                put(key(row), value(row, 0));
            }
        }

        private void rewriteIfDue() {
            if (store.get(DUE) == null) {
                return;
            }
            store.delete(DUE);
            try (var all = store.all()) {
                for (int count = 0; all.hasNext(); count++) {
                    var row = all.next();
                    String old = row.value.value();
                    put(row.key, (char) (old.charAt(0) + 1) + old.substring(1));
                    reach(count);
                }
            }
            System.out.println(REWRITTEN);
        }

        private void put(String key, String value) {
            store.put(key, ValueAndTimestamp.make(value, 0));
        }
    }
}
