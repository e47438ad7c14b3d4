package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StoreQueryParameters;
import io.streamwright.Topology;
import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.query.KeyQuery;
import io.streamwright.query.QueryResult;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.FaultBuilder;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Despite aborts, a query sees the complete state of one commit, and never an older one than before.
 *
 * <p>Each record sets all keys of a store to a mark that no other attempt at a record has, and sends the mark to a
 * topic. So a query must find one mark under all keys, and one that is on the topic in the end.
 */
@Tag("slow")
final class QueriesSeeCommitsOnlyTest {
    private static final String STORE = "marks";
    private static final int KEYS = 12;
    private static final int RECORDS = 60;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final FaultyLog faults = FaultyLog.over(LogProviders.installed());

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        faults.clear();
        threads.shutdownNow();
    }

    static LongStream seeds() {
        return LongRuns.seedsOr(new Random().longs(LongRuns.choose(4, 100)));
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void persistentStore_showsCommitsOnly(long seed) throws Exception {
        check(true, seed);
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void storeInMemory_showsCommitsOnly(long seed) throws Exception {
        check(false, seed);
    }

    private void check(boolean persistent, long seed) throws Exception {
        Random random = new Random(seed);
        try (AppHarness harness = new AppHarness(directory, faults)) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            faultsBy(random);
            List<Seen> seen = run(harness, topology(persistent, random));
            Set<String> committed = harness.read("out").stream()
                    .map(entry -> entry.substring(entry.indexOf('=') + 1, entry.indexOf('@')))
                    .collect(Collectors.toSet());
            assertThat(committed).hasSize(RECORDS);
            assertThat(seen).anyMatch(by -> by.marks.size() > 3);
            for (Seen by : seen) {
                assertThat(committed).containsAll(by.marks);
            }
        }
    }

    /** Runs the topology while other threads query the store, and returns their results. */
    private List<Seen> run(AppHarness harness, Topology topology) throws Exception {
        List<Seen> seen = new ArrayList<>();
        try (StreamsApp app = new StreamsApp(topology, harness.settings("retry.backoff.ms", "1"), faults)) {
            app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
            app.start();
            AtomicBoolean done = new AtomicBoolean();
            List<Future<Seen>> readers = new ArrayList<>();
            for (int reader = 0; reader < 2; reader++) {
                readers.add(threads.submit(() -> readUntil(done, app)));
            }
            for (int number = 0; number < RECORDS; number++) {
                harness.write("in", "key", Integer.toString(number));
            }
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(app.progress().aborts()).isPositive();
            done.set(true);
            for (Future<Seen> reader : readers) {
                seen.add(reader.get());
            }
        }
        return seen;
    }

    /** Some commits are refused, and others lose their response. */
    private void faultsBy(Random random) {
        for (int fault = 0; fault < 8; fault++) {
            FaultBuilder commit = faults.at(LogCall.COMMIT).ofWriter("app-0_0").skip(random.nextInt(RECORDS));
            if (random.nextBoolean()) {
                commit.fail(() -> new TransactionAbortedException("the test says so"));
            } else {
                commit.afterItTookEffect().fail(() -> new TimeoutException("the test says so"));
            }
        }
    }

    private static Topology topology(boolean persistent, Random random) {
        AtomicInteger attempts = new AtomicInteger();
        Set<Integer> failing = new HashSet<>();
        for (int failure = 0; failure < 5; failure++) {
            failing.add(random.nextInt(RECORDS));
        }
        return new Topology()
                .addSource("source", "in")
                .addProcessor("mark", () -> new Mark(attempts, failing), "source")
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                persistent
                                        ? Stores.persistentKeyValueStore(STORE)
                                        : Stores.inMemoryKeyValueStore(STORE),
                                Serdes.String(),
                                Serdes.String()),
                        "mark")
                .addSink("sink", "out", new StringSerializer(), new StringSerializer(), "mark");
    }

    private static Seen readUntil(AtomicBoolean done, StreamsApp app) {
        ReadOnlyKeyValueStore<String, String> store =
                app.store(StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.keyValueStore()));
        Seen seen = new Seen(new HashSet<>());
        int last = -1;
        while (!done.get()) {
            try (KeyValueIterator<String, String> all = store.all()) {
                Set<String> marks = new HashSet<>();
                int count = 0;
                for (; all.hasNext(); count++) {
                    marks.add(all.next().value);
                }
                assertThat(count).isIn(0, KEYS);
                if (count > 0) {
                    assertThat(marks).hasSize(1);
                    String mark = marks.iterator().next();
                    int record = Integer.parseInt(mark.substring(0, mark.indexOf('/')));
                    assertThat(record).isGreaterThanOrEqualTo(last);
                    last = record;
                    seen.marks.add(mark);
                }
                QueryResult<String> one = app.query(
                                StateQueryRequest.inStore(STORE).withQuery(KeyQuery.<String, String>withKey("key-3")))
                        .getPartitionResults()
                        .get(0);
                if (one.isSuccess() && one.getResult() != null) {
                    seen.marks.add(one.getResult());
                    // each record was written by itself, so a marker follows it
                    long offset = one.getPosition().getPartitionPositions("in").get(0);
                    assertThat(one.getResult()).startsWith(offset / 2 + "/");
                }
            } catch (StreamsRebalancingException e) {
                assertThat(e).hasMessageContaining(STORE); // it is being opened, or restored
            }
        }
        return seen;
    }

    /** A reader's results. Owned by the reader until it ends. */
    private record Seen(Set<String> marks) {}

    /** Marks all keys; fails at some records, half-way through, once each. */
    private static final class Mark extends ContextualProcessor<String, String, String, String> {
        private final AtomicInteger attempts;
        private final Set<Integer> failing;

        Mark(AtomicInteger attempts, Set<Integer> failing) {
            this.attempts = attempts;
            this.failing = failing;
        }

        @Override
        public void process(Record<String, String> record) {
            KeyValueStore<String, String> store = context().getStateStore(STORE);
            String mark = record.value() + "/" + attempts.incrementAndGet();
            for (int key = 0; key < KEYS; key++) {
                store.put("key-" + key, mark);
                if (key == KEYS / 2 && failing.remove(Integer.valueOf(record.value()))) {
                    throw new IllegalStateException("the test says so");
                }
            }
            context().forward(record.withValue(mark));
            context().commit();
        }
    }
}
