package io.streamwright.shadow;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.streamwright.harness.broker.GuideAcls;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.kafka.SecuredBroker;
import io.streamwright.runtime.AppHarness;
import io.streamwright.shadow.ComparedOutput.Finding;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shadow on the replacement jar follows Kafka Streams under load, as a user who may write only under the shadow's prefix. */
@Tag("broker")
@EnabledIfSystemProperty(
        named = ShadowOfKafkaStreamsTest.JAR,
        matches = ".+",
        disabledReason = "part of .ci/long shadow")
final class ShadowOfKafkaStreamsTest {
    static final String JAR = "replacement.library";
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final String ID = "shadow-app";
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @ParameterizedTest
    @CsvSource({"exactly_once_v2, 1000000, 10", "at_least_once, 10000, 2"})
    @Timeout(1_200)
    void underLoad_noDifferenceIsFound_exceptAPlantedRow(
            String guarantee, int usualRows, int runs, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        System.out.println("logs and data are in " + directory);
        int rows = Integer.getInteger("rows", usualRows);
        try (SecuredBroker broker = SecuredBroker.start(directory);
                var harness = new AppHarness(
                        directory, LogProviders.installed(), broker.broker().address())) {
            harness.createTopic("in", 2);
            harness.createTopic("out", 3);
            broker.allowOnly(acls());
            Properties settings = harness.settings("application.id", ID, "shadow.of", "app");
            settings.putAll(broker.plainClientSettings());
            ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
            try (var producer = new KafkaProducer<>(
                            Map.<String, Object>of("bootstrap.servers", harness.address()),
                            new StringSerializer(),
                            new StringSerializer());
                    Closer processes = Closer.create()) {
                IntConsumer send = row -> {
                    var _ = producer.send(new ProducerRecord<>("in", "k" + row % 100, "row" + row));
                };
                IntStream.range(0, rows).forEach(send);
                var random = new Random(1);
                Future<?> sending = load.scheduleAtFixedRate(
                        () -> random.ints(20, 1, rows).forEach(send), 0, 20, TimeUnit.MILLISECONDS);
                settings.put("processing.guarantee", guarantee);
                Process original =
                        start(CLASS_PATH, harness.settings("processing.guarantee", guarantee), directory, processes);
                Process shadow = start(withReplacement(), settings, directory, processes);
                await().atMost(LIMIT)
                        .failFast(() -> !original.isAlive() || !shadow.isAlive())
                        .until(() -> readByShadow(harness) > rows * 1.01);
                ShadowComparison comparison = ShadowComparison.of(settings).withSettleTime(Duration.ZERO);

                for (int run = 0; run < runs; run++) {
                    Stopwatch time = Stopwatch.createStarted();
                    ComparedOutput output = comparison.run(System.out::println).get(0);
                    System.out.println(guarantee + ": " + output.counts() + " in " + time);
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

    private static String withReplacement() {
        return Splitter.on(File.pathSeparator)
                .splitToStream(CLASS_PATH)
                .filter(entry -> !new File(entry).getName().startsWith("kafka-streams-"))
                .collect(Collectors.joining(File.pathSeparator, System.getProperty(JAR) + File.pathSeparator, ""));
    }

    private static Process start(String classPath, Properties settings, Path directory, Closer closer)
            throws IOException {
        Path home = Files.createDirectory(directory.resolve(settings.getProperty("application.id")));
        List<String> command = new ArrayList<>(KafkaLauncher.LOG_OPTIONS);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + home));
        command.addAll(List.of("-cp", classPath, Counting.class.getName()));
        settings.forEach((name, value) ->
                command.add(name + "=" + (value instanceof Class<?> type ? type.getName() : value)));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile())
                .start();
        closer.register(() -> process.destroyForcibly().onExit().join());
        return process;
    }

    private static long readByShadow(AppHarness harness) {
        return Maps.filterKeys(
                        harness.log().topics().lastCommittedOffsets(ID),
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

    /** The program of both sides, which is compiled against Kafka Streams. It runs until its standard input ends. */
    static final class Counting {
        private Counting() {}

        /** The arguments are settings as name=value. */
        public static void main(String[] arguments) throws IOException {
            var settings = new Properties();
            Stream.of(arguments)
                    .map(setting -> setting.split("=", 2))
                    .forEach(parts -> settings.put(parts[0], parts[1]));
            settings.put("commit.interval.ms", "500");
            var builder = new StreamsBuilder();
            builder.stream("in").groupBy((key, row) -> row).count().toStream().to("out");
            try (var application = new KafkaStreams(builder.build(), settings)) {
                application.start();
                System.in.transferTo(OutputStream.nullOutputStream());
            }
        }
    }
}
