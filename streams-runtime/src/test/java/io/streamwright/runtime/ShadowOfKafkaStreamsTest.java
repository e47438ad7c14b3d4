package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.harness.broker.GuideAcls;
import io.streamwright.log.Logs;
import io.streamwright.log.kafka.SecuredBroker;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.shadow.ComparedOutput;
import io.streamwright.shadow.ComparedOutput.Finding;
import io.streamwright.shadow.ShadowComparison;
import io.streamwright.testing.KafkaNames;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shadow follows Kafka Streams under load, as a user who may write only under the shadow's prefix. */
@Tag("broker")
@LongRuns.Only
@KafkaNames.Replacement
final class ShadowOfKafkaStreamsTest {
    private static final String ID = "shadow-app";
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @ParameterizedTest
    @CsvSource({"exactly_once_v2, 1000000, 10", "at_least_once, 10000, 2"})
    @Timeout(1_200)
    void underLoad_noDifferenceIsFound_exceptAPlantedRow(
            String guarantee, int usualRows, int runs, @TempDir Path directory) {
        int rows = Integer.getInteger("rows", usualRows);
        try (SecuredBroker broker = SecuredBroker.start(directory);
                var harness = new AppHarness(
                        directory, Logs.installed(), broker.broker().address())) {
            harness.createTopic("in", 2);
            harness.createTopic("out", 3);
            broker.allowOnly(acls());
            Properties settings =
                    harness.settings("application.id", ID, "shadow.of", "app", "commit.interval.ms", "200");
            settings.putAll(broker.plainClientSettings());
            ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
            try (var producer = new KafkaProducer<>(
                            Map.<String, Object>of("bootstrap.servers", harness.address()),
                            new StringSerializer(),
                            new StringSerializer());
                    var original = new KafkaStreams(
                            before(),
                            harness.settings(
                                    "processing.guarantee",
                                    guarantee,
                                    "commit.interval.ms",
                                    "500",
                                    "dsl.store.suppliers.class",
                                    org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers
                                            .class
                                            .getName()));
                    var shadow = new StreamsApp(after(), settings)) {
                IntConsumer send = row -> {
                    var unused = producer.send(new ProducerRecord<>("in", "k" + row % 100, "row" + row));
                };
                IntStream.range(0, rows).forEach(send);
                var random = new Random(1);
                Future<?> sending = load.scheduleAtFixedRate(
                        () -> random.ints(20, 1, rows).forEach(send), 0, 20, TimeUnit.MILLISECONDS);
                original.start();
                shadow.start();
                await().atMost(LIMIT)
                        .until(() -> shadow.state() == State.RUNNING && readByOriginal(harness) > rows * 1.01);
                ShadowComparison comparison = ShadowComparison.of(settings).withSettleTime(Duration.ZERO);

                for (int run = 0; run < runs; run++) {
                    ComparedOutput output = comparison.run(System.out::println).get(0);
                    System.out.println(guarantee + ": " + output.counts());
                    assertThat(output.hasDifferences()).as("%s", output).isFalse();
                    assertThat(output.count(Finding.AGREES)).isGreaterThan(rows / 2);
                }
                harness.write(ID + "-streamwright-shadow-out-copy", "row0", "wrong");
                ComparedOutput planted = comparison.run().get(0);

                System.out.println(guarantee + ", with a wrong row: " + planted.counts());
                assertThat(planted.count(Finding.DIFFERS)).isOne();
                assertThat(planted.count(Finding.AGREES) + planted.count(Finding.UNDECIDED))
                        .isEqualTo(rows - 1);
                assertThat(planted.examples().get(0).shadow().orElseThrow().key())
                        .asString(UTF_8)
                        .isEqualTo("row0");
                assertThat(sending).isNotDone();
            } finally {
                load.shutdownNow();
            }
        }
    }

    private static long readByOriginal(AppHarness harness) {
        return Maps.filterKeys(
                        harness.log().topics().lastCommittedOffsets("app"),
                        input -> input.topic().equals("in"))
                .values()
                .stream()
                .mapToLong(OffsetAndMetadata::offset)
                .sum();
    }

    private static List<AclBinding> acls() {
        List<AclBinding> acls = new ArrayList<>(GuideAcls.read(
                Path.of(".."),
                SecuredBroker.USER,
                name -> name.replace("word-count", ID).replace("words", "in")));
        acls.removeIf(acl -> acl.pattern().name().equals("counts"));
        acls.add(SecuredBroker.right(ResourceType.GROUP, "app", PatternType.LITERAL, AclOperation.DESCRIBE));
        acls.add(SecuredBroker.right(ResourceType.TOPIC, "out", PatternType.LITERAL, AclOperation.READ));
        acls.add(SecuredBroker.right(ResourceType.TOPIC, "app-", PatternType.PREFIXED, AclOperation.READ));
        return acls;
    }

    private static org.apache.kafka.streams.Topology before() {
        var builder = new org.apache.kafka.streams.StreamsBuilder();
        builder.stream("in").groupBy((key, row) -> row).count().toStream().to("out");
        return builder.build();
    }

    private static Topology after() {
        var builder = new StreamsBuilder();
        builder.stream("in").groupBy((key, row) -> row).count().toStream().to("out");
        return builder.build();
    }
}
