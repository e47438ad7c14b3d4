package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.ReaderOptions.Purpose;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.testing.SettingSamples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which settings reach which client. */
final class KafkaLogSettingsTest {
    private static final WriterOptions WRITER =
            new WriterOptions("app-0_1", Duration.ofSeconds(10), Duration.ofSeconds(5));
    private static final long GIB = 1L << 30;
    private static final ProducerSizing ANY_SIZE = sizing(4, 5, Integer.MAX_VALUE);

    @Test
    void plainSettings_reachTheClientsThatKnowThem() {
        KafkaLogSettings settings = settings(Map.of("security.protocol", "SSL", "linger.ms", "7", "state.dir", "x"));
        assertThat(settings.admin())
                .containsEntry("security.protocol", "SSL")
                .doesNotContainKeys("linger.ms", "state.dir");
        assertThat(settings.producer(WRITER, ANY_SIZE))
                .containsEntry("security.protocol", "SSL")
                .containsEntry("linger.ms", "7");
        assertThat(reader(settings, Purpose.INPUT))
                .containsEntry("security.protocol", "SSL")
                .doesNotContainKey("linger.ms");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "connections.max.idle.ms",
                "metadata.cluster.check.enable",
                "metadata.max.age.ms",
                "metadata.recovery.rebootstrap.trigger.ms",
                "metadata.recovery.strategy",
                "receive.buffer.bytes",
                "reconnect.backoff.max.ms",
                "reconnect.backoff.ms",
                "send.buffer.bytes"
            })
    void connectionSetting_reachesEveryClient(String name) {
        String value = SettingSamples.of(name);
        KafkaLogSettings settings = settings(Map.of(name, value));

        assertThat(List.of(
                        settings.admin(),
                        settings.producer(WRITER, ANY_SIZE),
                        settings.member("app", Optional.empty()),
                        reader(settings, Purpose.INPUT),
                        reader(settings, Purpose.RESTORE),
                        reader(settings, Purpose.GLOBAL)))
                .allSatisfy(client -> assertThat(client).containsEntry(name, value));
    }

    @Test
    void everyClientSetting_reachesItsClientOrGetsAWarning() {
        assertThat(dropped("admin.", AdminClientConfig.configNames(), KafkaLogSettings::admin))
                .isEmpty();
        // These have tests of their own in setting-effects.tsv.
        assertThat(dropped("producer.", ProducerConfig.configNames(), all -> all.producer(WRITER, ANY_SIZE)))
                .containsExactly("transaction.timeout.ms");
        assertThat(dropped("consumer.", ConsumerConfig.configNames(), all -> reader(all, Purpose.INPUT)))
                .containsExactlyInAnyOrder("auto.offset.reset", "group.instance.id");
    }

    /** Returns the settings whose value a client does not get, without a warning. */
    private static List<String> dropped(
            String prefix, Set<String> names, Function<KafkaLogSettings, Map<String, Object>> client) {
        List<String> dropped = new ArrayList<>();
        for (String name : names) {
            String value = SettingSamples.of(name);
            Object passed = client.apply(settings(Map.of(prefix + name, value))).get(name);
            if (!value.equals(String.valueOf(passed)) && !SettingSamples.getsAWarning(prefix, name)) {
                dropped.add(name);
            }
        }
        return dropped;
    }

    @Test
    void clientIdsOfConsumers_endAsInKafkaStreams() {
        KafkaLogSettings settings = settings(Map.of("client.id", "till"));

        assertThat(reader(settings, Purpose.INPUT)).containsEntry("client.id", "till-consumer-1");
        assertThat(reader(settings, Purpose.RESTORE)).containsEntry("client.id", "till-consumer-1-restore-consumer");
        assertThat(reader(settings, Purpose.GLOBAL)).containsEntry("client.id", "till-consumer-1-global-consumer");
    }

    @Test
    void longerPrefix_goesBeforeTheShorter_andThatBeforeNone() {
        KafkaLogSettings settings = settings(Map.of(
                "fetch.max.wait.ms", "1",
                "consumer.fetch.max.wait.ms", "2",
                "restore.consumer.fetch.max.wait.ms", "3",
                "global.consumer.max.poll.records", "4"));
        assertThat(reader(settings, Purpose.INPUT)).containsEntry("fetch.max.wait.ms", "2");
        assertThat(reader(settings, Purpose.RESTORE)).containsEntry("fetch.max.wait.ms", "3");
        assertThat(reader(settings, Purpose.GLOBAL))
                .containsEntry("fetch.max.wait.ms", "2")
                .containsEntry("max.poll.records", "4");
        assertThat(reader(settings, Purpose.INPUT)).containsEntry("max.poll.records", 500);
        assertThat(settings.pollLimits(ReaderOptions.DEFAULT).records()).isEqualTo(1_000);
    }

    @Test
    void whatExactlyOnceRestsOn_cannotBeSet() {
        KafkaLogSettings settings = settings(Map.of(
                "producer.enable.idempotence", "false",
                "producer.acks", "1",
                "producer.transactional.id", "mine",
                "consumer.isolation.level", "read_uncommitted",
                "consumer.enable.auto.commit", "true",
                "consumer.group.id", "mine",
                "auto.offset.reset", "latest"));
        assertThat(settings.producer(WRITER, ANY_SIZE))
                .containsEntry("enable.idempotence", true)
                .containsEntry("acks", "all")
                .containsEntry("transactional.id", "app-0_1")
                .containsEntry("transaction.timeout.ms", 10_000);
        assertThat(reader(settings, Purpose.INPUT))
                .containsEntry("isolation.level", "read_committed")
                .containsEntry("enable.auto.commit", false)
                .containsEntry("auto.offset.reset", "none")
                .doesNotContainKey("group.id");
        assertThat(settings.member("app", Optional.of("instance")))
                .containsEntry("group.id", "app")
                .containsEntry("group.instance.id", "instance");
    }

    @ParameterizedTest
    @CsvSource({
        "unrelated,                      0,     10000,  1000, 300000",
        "session.timeout.ms,             45000, 45000,  1000, 300000",
        "consumer.session.timeout.ms,    900,   900,    300,  300000",
        "consumer.heartbeat.interval.ms, 15000, 45000, 15000, 300000",
        "max.poll.interval.ms,           5000,  10000,  1000, 30000",
        "session.timeout.ms,             600000, 600000, 1000, 1800000"
    })
    void oneGroupTimeoutConfigured_othersFitIt(
            String name, int value, int sessionMs, int heartbeatMs, int pollIntervalMs) {
        assertThat(settings(Map.of(name, value)).member("app", Optional.empty()))
                .containsEntry("session.timeout.ms", sessionMs)
                .containsEntry("heartbeat.interval.ms", heartbeatMs)
                .containsEntry("max.poll.interval.ms", pollIntervalMs);
    }

    @Test
    void requestTimeoutNotConfigured_isShortButOutlastsTheFetchWait() {
        KafkaLogSettings settings = settings(Map.of("restore.consumer.fetch.max.wait.ms", 20_000));
        assertThat(List.of(
                        settings.admin(), settings.producer(WRITER, ANY_SIZE), settings.member("", Optional.empty())))
                .allSatisfy(client -> assertThat(client).containsEntry("request.timeout.ms", 5_000));
        assertThat(reader(settings, Purpose.INPUT)).containsEntry("request.timeout.ms", 5_500);
        assertThat(reader(settings, Purpose.RESTORE)).containsEntry("request.timeout.ms", 25_000);
    }

    @Test
    void requestTimeoutConfigured_reachesEveryClient() {
        KafkaLogSettings settings = settings(Map.of("request.timeout.ms", 60_000));
        assertThat(List.of(
                        settings.admin(),
                        settings.producer(WRITER, ANY_SIZE),
                        settings.member("", Optional.empty()),
                        reader(settings, Purpose.INPUT)))
                .allSatisfy(client -> assertThat(client).containsEntry("request.timeout.ms", 60_000));
    }

    @Test
    void metadataAgeNotConfigured_isShortForTheAdminClientAndProducers() {
        assertThat(settings(Map.of()).admin()).containsEntry("metadata.max.age.ms", 2_000L);
        assertThat(settings(Map.of()).producer(WRITER, ANY_SIZE)).containsEntry("metadata.max.age.ms", 5_000L);
        assertThat(settings(Map.of("admin.metadata.max.age.ms", 7)).admin()).containsEntry("metadata.max.age.ms", 7);
    }

    @Test
    void openTimeout_boundsHowLongAProducerBlocks() {
        assertThat(settings(Map.of()).producer(WRITER, ANY_SIZE)).containsEntry("max.block.ms", 5_000L);
        assertThat(settings(Map.of("producer.max.block.ms", "100")).producer(WRITER, ANY_SIZE))
                .containsEntry("max.block.ms", 100L);
    }

    /** With larger ones, a batch that the broker refuses may be split into itself. */
    @Test
    void batches_areNoLargerThanTheTopicsTake() {
        assertThat(settings(Map.of()).producer(WRITER, sizing(4, 5, 500))).containsEntry("batch.size", 500);
        KafkaLogSettings compressing = settings(Map.of("compression.type", "lz4", "batch.size", 9000));
        assertThat(compressing.producer(WRITER, sizing(4, 5, 500))).containsEntry("batch.size", 500);
        assertThat(compressing.producer(WRITER, ANY_SIZE)).containsEntry("batch.size", 9000);
    }

    @Test
    void fewTasks_getLargeBatches() {
        assertThat(settings(Map.of()).producer(WRITER, ANY_SIZE))
                .containsEntry("batch.size", 256 << 10)
                .containsEntry("linger.ms", 5)
                .containsEntry("buffer.memory", 32L << 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 64, 128, 129, 1000, 10_000})
    void anyNumberOfTasks_sharesOneBudget_andCanSendTheLargestRecord(int tasks) {
        ProducerSizing sizing = sizing(tasks, 3, Integer.MAX_VALUE);
        Map<String, Object> producer = settings(Map.of()).producer(WRITER, sizing);
        long bufferBytes = (long) producer.get("buffer.memory");
        long boundBytes = Math.min(bufferBytes, settings(Map.of()).sendWindowBytes(sizing));

        assertThat(tasks * boundBytes).isLessThanOrEqualTo(GIB / 8);
        assertThat(3L * (int) producer.get("batch.size")).isLessThanOrEqualTo(boundBytes / 2);
        assertThat(bufferBytes).isGreaterThanOrEqualTo(KafkaLogSettings.maxRequestBytes(producer));
    }

    @Test
    void manyOrUnknownPartitions_getSmallerBatches() {
        assertThat(settings(Map.of()).producer(WRITER, sizing(1, 512, Integer.MAX_VALUE)))
                .containsEntry("batch.size", 32 << 10);
        assertThat(settings(Map.of())
                        .producer(WRITER, new ProducerSizing(GIB, 1, OptionalInt.empty(), Integer.MAX_VALUE)))
                .containsEntry("batch.size", 16 << 10);
    }

    @Test
    void configuredValues_replaceTheTunedDefaults() {
        Map<String, String> configured = Map.of(
                "batch.size",
                "70000",
                "buffer.memory",
                "9000000",
                "retry.backoff.ms",
                "300",
                "send.buffer.bytes",
                "4096");
        ProducerSizing crowded = sizing(1000, 3, Integer.MAX_VALUE);

        assertThat(settings(configured).producer(WRITER, crowded)).containsAllEntriesOf(configured);
        assertThat(settings(configured).sendWindowBytes(crowded)).isEqualTo(SendWindow.UNLIMITED);
    }

    @Test
    void configuredLimits_areNotContradictedByDefaults() {
        assertThat(settings(Map.of("delivery.timeout.ms", 30_005, "max.request.size", 1000))
                        .producer(WRITER, ANY_SIZE))
                .doesNotContainKey("linger.ms")
                .containsEntry("batch.size", 1000);
        assertThat(settings(Map.of("max.request.size", 8 << 20)).producer(WRITER, sizing(64, 3, Integer.MAX_VALUE)))
                .containsEntry("buffer.memory", 8L << 20);
    }

    @Test
    void replicationFactor_isLeftToTheBrokerUnlessItIsSet() {
        assertThat(settings(Map.of()).replicationFactor()).isEmpty();
        assertThat(settings(Map.of("replication.factor", -1)).replicationFactor())
                .isEmpty();
        assertThat(settings(Map.of("replication.factor", "3")).replicationFactor())
                .hasValue((short) 3);
    }

    @Test
    void boundedReader_waitsBrieflyAtTheEndOfAPartition() {
        var options = new ReaderOptions(Purpose.RESTORE, 1, 1);

        assertThat(settings(Map.of()).reader(options, true, 1)).containsEntry("fetch.max.wait.ms", 20);
        assertThat(settings(Map.of("fetch.max.wait.ms", "70")).reader(options, true, 1))
                .containsEntry("fetch.max.wait.ms", "70");
        assertThat(reader(settings(Map.of()), Purpose.RESTORE)).doesNotContainKey("fetch.max.wait.ms");
    }

    @Test
    void manyPartitionsOrALongerLinger_widenTheWindowOfRecords() {
        Map<String, Object> wide = settings(Map.of()).producer(WRITER, sizing(1, 160, Integer.MAX_VALUE));

        assertThat(wide).containsEntry("linger.ms", 40);
        assertThat(KafkaLogSettings.windowRecords(wide)).isEqualTo(96_000);
        assertThat(KafkaLogSettings.windowRecords(Map.of("linger.ms", "100"))).isEqualTo(240_000);
        assertThat(KafkaLogSettings.windowRecords(Map.of("linger.ms", "0"))).isEqualTo(12_000);
    }

    @Test
    void fetchOfInput_isSmallerThanARestoresUnlessAPartitionsPartIsRaised() {
        int ofRestore = (int) reader(settings(Map.of()), Purpose.RESTORE).get("fetch.max.bytes");

        assertThat((int) reader(settings(Map.of()), Purpose.INPUT).get("fetch.max.bytes"))
                .isLessThan(ofRestore);
        assertThat(reader(settings(Map.of("max.partition.fetch.bytes", "50000000")), Purpose.INPUT))
                .containsEntry("fetch.max.bytes", ofRestore);
    }

    @Test
    void addresses_areThoseOfBrokers() {
        KafkaLogProvider provider = new KafkaLogProvider();
        assertThat(provider.accepts("localhost:9092")).isTrue();
        assertThat(provider.accepts("a:1, b.example.org:2,[::1]:3")).isTrue();
        assertThat(provider.accepts("embedded:1")).isFalse();
        assertThat(provider.accepts("memory:1")).isFalse();
        assertThat(provider.accepts("localhost")).isFalse();
        assertThat(provider.accepts("a:1,b")).isFalse();
    }

    private static ProducerSizing sizing(int tasks, int partitions, int maxMessageBytes) {
        return new ProducerSizing(GIB, tasks, OptionalInt.of(partitions), maxMessageBytes);
    }

    private static KafkaLogSettings settings(Map<String, ?> config) {
        return new KafkaLogSettings("localhost:9092", config);
    }

    private static Map<String, Object> reader(KafkaLogSettings settings, Purpose purpose) {
        return settings.reader(ReaderOptions.DEFAULT.with(purpose), false, 1);
    }
}
