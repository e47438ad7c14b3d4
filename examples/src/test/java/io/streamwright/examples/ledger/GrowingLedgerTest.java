package io.streamwright.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.FreePorts;
import io.streamwright.harness.broker.LocalBroker;
import io.streamwright.harness.database.LocalDatabase;
import io.streamwright.harness.database.LocalPostgres;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The ledger outgrows the embedded log, and then its partitions. It also has open windows and a database. */
@Tag("broker")
@Tag("long")
@EnabledIfSystemProperty(named = "long", matches = "true", disabledReason = "part of the long run")
final class GrowingLedgerTest {
    private static final Payments PAYMENTS = new Payments(1, 1_000);
    private static final int PAYMENTS_PER_STAGE = 20_000;
    private static final SavedStore<Integer, Long> INCOME = new SavedStore<>("income", Serdes.Integer(), Serdes.Long());

    @TempDir
    private Path directory;

    @Test
    void movesToKafkaAndIsRescaled_everyAuditIsExact() throws Exception {
        String before = "embedded:" + directory.resolve("log");
        try (LocalBroker broker = LocalBroker.start(directory.resolve("broker"), FreePorts.next());
                LocalDatabase server =
                        LocalPostgres.start(LocalPostgres.programs().orElseThrow());
                LedgerDatabase database = LedgerDatabase.open(server.url());
                LogClient embedded = Logs.open(before, Map.of("application.id", LedgerTopology.APPLICATION_ID));
                LogClient kafka = Logs.open(broker.address(), Map.of())) {
            for (LogClient log : List.of(embedded, kafka)) {
                LedgerTopology.TOPICS.forEach(topic -> log.topics().create(new TopicSpec(topic, 4, Map.of())));
            }
            pay(embedded, before, database, PAYMENTS.openings());
            pay(embedded, before, database, PAYMENTS_PER_STAGE);

            Savepoints savepoints = Savepoints.of(settings(broker.address()));
            savepoints.restore(
                    Savepoints.of(settings(before)).create(directory.resolve("moved")),
                    RestoreOptions.defaults().startingAt(StartingPoint.earliest()));
            try (var producer = TopicWriter.open(
                    kafka,
                    LedgerTopology.PAYMENTS,
                    new IntegerSerializer(),
                    new PaymentSerializer(),
                    PaymentWriter.WRITER_ID)) {
                producer.commit(PaymentWriter.positionOn(embedded).orElseThrow().toString());
            }
            CommittedRecords both = (topic, reading) -> {
                if (!topic.equals(LedgerTopology.BALANCES_CHANGELOG)) {
                    CommittedRecords.on(embedded).read(topic, reading);
                }
                CommittedRecords.on(kafka).read(topic, reading);
            };

            for (int partitions : List.of(4, 12, 128)) {
                savepoints.rescale(Rescaling.to(partitions).byKey(LedgerTopology.BALANCES), directory);
                pay(kafka, broker.address(), database, PAYMENTS_PER_STAGE);

                List<Finding> findings = LedgerAudit.of(kafka, broker.address(), both, database);
                findings.forEach(finding -> System.out.println(partitions + " partitions: " + finding));
                assertThat(findings).hasSize(7).allMatch(Finding::passed);
                assertIncome(savepoints.create(directory.resolve("with " + partitions)), both, partitions);
            }
        }
    }

    private static void assertIncome(Savepoint savepoint, CommittedRecords records, int partitions) throws Exception {
        Map<Integer, Long> expected = new HashMap<>();
        records.read(LedgerTopology.ACCEPTED, (key, value) -> {
            Payment payment = new PaymentDeserializer().deserialize("", value);
            expected.merge(payment.payee(), payment.cents(), Long::sum);
        });
        Map<Integer, Long> stored = new HashMap<>();
        savepoint.forEach(INCOME, window -> {
            assertThat(window.partition())
                    .isEqualTo(KeyPartitioner.partition(Ints.toByteArray(window.key()), partitions));
            stored.merge(window.key(), window.value(), Long::sum);
        });
        assertThat(stored).isEqualTo(expected);
    }

    private void pay(LogClient log, String address, LedgerDatabase database, long payments)
            throws InterruptedException {
        try (PaymentWriter writer = PaymentWriter.open(log, PAYMENTS, Pace.UNLIMITED)) {
            writer.writeUpTo(writer.written() + payments, any -> true);
        }
        var builder = new StreamsBuilder();
        builder.stream(LedgerTopology.ACCEPTED, LedgerDatabase.PAYMENTS)
                .map((payer, payment) -> KeyValue.pair(payment.payee(), payment.cents()))
                .groupByKey(Grouped.with(Serdes.Integer(), Serdes.Long()))
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofHours(1), Duration.ofHours(1)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .reduce(Long::sum, Materialized.as(INCOME.name()));
        try (var app = new StreamsApp(LedgerTopology.addTo(builder, database, 0), settings(address))) {
            app.start();
            assertThat(app.awaitCaughtUp(Duration.ofMinutes(5))).isTrue();
        }
    }

    private Properties settings(String address) {
        var settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                LedgerTopology.APPLICATION_ID,
                "bootstrap.servers",
                address,
                "state.dir",
                directory.resolve("state").toString()));
        return settings;
    }
}
