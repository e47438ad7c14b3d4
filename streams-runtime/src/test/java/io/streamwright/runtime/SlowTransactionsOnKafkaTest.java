package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.KStream;
import io.streamwright.log.client.LogProviders;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Slow work on a real broker with default settings. It takes minutes, so {@link SlowTransactionsTest} stands in for it
 * except in the long run.
 */
@LongRuns.Only
@Tag("broker")
final class SlowTransactionsOnKafkaTest {
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final String id = "slow-transactions" + NUMBER.incrementAndGet();
    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> input = builder.stream(id + "-in");
    private AppHarness harness;
    private String scope = "instance";
    private String commitIntervalMs = "100";

    @BeforeEach
    void open(@TempDir Path directory) {
        harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
        harness.createTopic(id + "-in", 1);
        harness.createTopic(id + "-out", 1);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    /** The small commit fits into one request. The broker acknowledges that at once, and delays the offsets behind it. */
    @ParameterizedTest
    @CsvSource({"instance, 500, 100, 130", "instance, 50000, 5000, 600", "task, 50000, 5000, 600"})
    void quotaThatMakesACommitOutlastTheTimeout_shrinksTransactions(
            String transactionScope, double bytesPerSecond, int recordBytes, int records) throws Exception {
        scope = transactionScope;
        commitIntervalMs = "3000"; // the first transaction gets all records
        var quota = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", bytesPerSecond));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", harness.address()))) {
            admin.alterClientQuotas(Stream.of("0_0", "i-committer-0", "i-committer-1", "i-committer-2", "i-committer-3")
                            .map(writer ->
                                    Map.of(ClientQuotaEntity.CLIENT_ID, id + "-" + id + "-" + writer + "-producer"))
                            .map(producer -> new ClientQuotaAlteration(new ClientQuotaEntity(producer), quota))
                            .toList())
                    .all()
                    .get();
        }
        input.mapValues(value -> value.repeat(recordBytes)).to(id + "-out");

        assertThat(processOnce(records).errors()).isNotEmpty();
    }

    @Test
    void slowCallsBehindACache_areMadeOnce() throws InterruptedException {
        AtomicInteger calls = new AtomicInteger();
        input.groupByKey()
                .count()
                .toStream()
                .mapValues(count -> {
                    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(20));
                    return Integer.toString(calls.incrementAndGet());
                })
                .to(id + "-out");

        processOnce(700);

        assertThat(calls).hasValue(700);
    }

    private AppProgress processOnce(int records) throws InterruptedException {
        List<String> keys =
                IntStream.range(0, records).mapToObj(Integer::toString).toList();
        harness.write(
                id + "-in",
                keys.stream()
                        .map(key -> new ProducerRecord<>(id + "-in", 0, 0L, key, "x"))
                        .toList());
        AppProgress progress;
        try (StreamsApp app = harness.app(
                builder.build(),
                harness.settings(
                        "application.id",
                        id,
                        "client.id",
                        id,
                        "group.instance.id",
                        "i",
                        "transaction.scope",
                        scope,
                        "commit.interval.ms",
                        commitIntervalMs))) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(4))).isTrue();
            progress = app.progress();
        }
        assertThat(harness.read(id + "-out", new StringDeserializer()))
                .extracting(ConsumerRecord::key)
                .isEqualTo(keys);
        return progress;
    }
}
