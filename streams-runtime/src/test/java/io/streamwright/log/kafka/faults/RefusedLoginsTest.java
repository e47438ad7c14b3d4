package io.streamwright.log.kafka.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterators;
import com.google.common.util.concurrent.RateLimiter;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The second of two brokers refuses logins for 3 s, while a consumer has records of the first. {@code -Dtrials=N} repeats each test. */
@Tag("broker")
@LongRuns.Only
final class RefusedLoginsTest {
    private static final int SECOND_BROKER = 2;
    private static final long OUTAGE_SECONDS = 3;
    private static final String VALUE = "v".repeat(50);

    private static FaultyCluster cluster;

    private final AtomicBoolean hasRefused = new AtomicBoolean();
    private final CompletableFuture<Boolean> mended = new CompletableFuture<>();

    @TempDir
    Path directory;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = new FaultyCluster();
    }

    @AfterAll
    static void stopCluster() throws IOException {
        cluster.close();
    }

    static IntStream trials() {
        return IntStream.range(0, Integer.getInteger("trials", LongRuns.choose(1, 10)));
    }

    @ParameterizedTest
    @MethodSource("trials")
    void loginsRefusedDuringARestore_storeHasAllRows(int trial) {
        String id = "restore-" + trial;
        int rows = 300_000;
        write(id, rows, row -> row % 2);
        var builder = new StreamsBuilder();
        builder.table(id, Materialized.as("rows"));
        try (var first = new RestartedInstance(() -> create(builder, id, "first"))) {
            patiently().until(() -> first.running().isPresent() && committed(id) == rows);
        }
        long refusedBefore = cluster.refusedLogins(SECOND_BROKER);
        var rate = RateLimiter.create(50_000);

        try (var second = new RestartedInstance(() -> {
            StreamsApp app = create(builder, id, "second");
            app.setGlobalStateRestoreListener(onEachBatch(count -> {
                refuseLoginsOnce(id);
                rate.acquire(Math.max(1, count));
            }));
            return app;
        })) {
            patiently().until(() -> second.running().isPresent() && mended.isDone());

            assertThat(cluster.refusedLogins(SECOND_BROKER)).isGreaterThan(refusedBefore);
            var store = second.running()
                    .orElseThrow()
                    .store(StoreQueryParameters.fromNameAndType("rows", QueryableStoreTypes.keyValueStore()));
            try (var all = store.all()) {
                assertThat(Iterators.size(all)).isEqualTo(rows);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("trials")
    void loginsRefusedDuringABacklog_threadIsReplaced_eachRecordIsCopiedOnce(int trial) {
        String id = "backlog-" + trial;
        int records = 150_000;
        write(id, records, record -> 0);
        cluster.createTopic(id + "-copy", 1);
        long refusedBefore = cluster.refusedLogins(SECOND_BROKER);
        var rate = RateLimiter.create(25_000);
        var builder = new StreamsBuilder();
        builder.<String, String>stream(id)
                .peek((key, value) -> {
                    if (key.equals("20000")) {
                        refuseLoginsOnce(id);
                    }
                    rate.acquire();
                })
                .to(id + "-copy");

        try (var instance = new RestartedInstance(() -> {
            StreamsApp app = create(builder, id, "only");
            app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);
            return app;
        })) {
            patiently().until(() -> instance.running().isPresent() && committed(id) == records && mended.isDone());
        }

        assertThat(cluster.refusedLogins(SECOND_BROKER)).isGreaterThan(refusedBefore);
        int[] copied = new CommittedRecords(cluster)
                .of(id + "-copy").stream()
                        .mapToInt(record -> Integer.parseInt(record.key()))
                        .toArray();
        assertThat(copied.length).isEqualTo(records);
        assertThat(copied).isEqualTo(IntStream.range(0, records).toArray());
    }

    private static void write(String topic, int records, IntUnaryOperator partitions) {
        cluster.createTopic(topic, 2);
        Map<String, Object> settings = cluster.directSettings();
        settings.put("max.in.flight.requests.per.connection", 1); // a new leader can reject only the first batch
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int record = 0; record < records; record++) {
                var _ = producer.send(
                        new ProducerRecord<>(topic, partitions.applyAsInt(record), Integer.toString(record), VALUE));
            }
        }
    }

    private StreamsApp create(StreamsBuilder builder, String id, String disk) {
        Map<String, Object> settings = cluster.settingsOf(id);
        settings.put("state.dir", directory.resolve(disk).toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        return new StreamsApp(builder.build(), new StreamsConfig(settings));
    }

    private static ConditionFactory patiently() {
        return await().pollInSameThread().atMost(Duration.ofMinutes(3));
    }

    private static long committed(String id) {
        return new CommittedRecords(cluster)
                .offsetsOf(id).values().stream().mapToLong(Long::longValue).sum();
    }

    private void refuseLoginsOnce(String user) {
        if (!hasRefused.getAndSet(true)) {
            cluster.refuseLogins(SECOND_BROKER, user, true);
            var _ = mended.completeAsync(
                    () -> {
                        cluster.refuseLogins(SECOND_BROKER, user, false);
                        return true;
                    },
                    CompletableFuture.delayedExecutor(OUTAGE_SECONDS, TimeUnit.SECONDS));
        }
    }

    private static StateRestoreListener onEachBatch(IntConsumer action) {
        return new StateRestoreListener() {
            @Override
            public void onRestoreStart(TopicPartition partition, String store, long startOffset, long endOffset) {}

            @Override
            public void onBatchRestored(TopicPartition partition, String store, long endOffset, long count) {
                action.accept((int) count);
            }

            @Override
            public void onRestoreEnd(TopicPartition partition, String store, long count) {}
        };
    }
}
