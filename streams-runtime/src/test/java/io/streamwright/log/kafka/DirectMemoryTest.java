package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.ReaderOptions;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.WriterOptions;
import io.streamwright.process.JavaProcess;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DirectMemoryTest {
    private static final long LIMIT = 10L << 20;
    private static final int PARTITIONS = 24;
    private static final int PRODUCERS = 4;

    @Test
    void smallLimit_holdsTheFetchesAndBatchesOfAllThreads() {
        var settings = new KafkaLogSettings("unused:1", Map.of("num.stream.threads", "4"), LIMIT);

        assertThat(4L * fetchBytes(settings) + 2L * PRODUCERS * PARTITIONS * batchBytes(settings))
                .isLessThan(LIMIT);
        assertThat(settings.directMemory().shortage(Map.of())).get().asString().contains("MaxDirectMemorySize=32M");
    }

    @Test
    void smallLimitWithTls_changesNothing() {
        Map<String, Object> tls = Map.of("security.protocol", "SASL_SSL");
        var limited = new KafkaLogSettings("unused:1", tls, LIMIT);
        var usual = new KafkaLogSettings("unused:1", tls);

        assertThat(fetchBytes(limited)).isEqualTo(fetchBytes(usual));
        assertThat(batchBytes(limited)).isEqualTo(batchBytes(usual));
        assertThat(limited.directMemory().shortage(tls)).isEmpty();
    }

    private static int fetchBytes(KafkaLogSettings settings) {
        return (int) settings.reader(ReaderOptions.DEFAULT, false, 1).get("fetch.max.bytes");
    }

    private static int batchBytes(KafkaLogSettings settings) {
        var writer = new WriterOptions("app", Duration.ofSeconds(10), Duration.ofSeconds(5));
        var sizing = new ProducerSizing(1L << 30, PRODUCERS, OptionalInt.of(PARTITIONS), Integer.MAX_VALUE);
        return (int) settings.producer(writer, sizing).get("batch.size");
    }

    /** The last case follows the warning's advice. */
    @ParameterizedTest
    @CsvSource({"10M,1,500,true", "10M,4,500,true", "32M,4,900000,false"})
    @Tag("broker")
    @LongRuns.Only
    void backlogUnderALimit_isCopied(String limit, String threads, int recordBytes, boolean warns, @TempDir Path home)
            throws IOException, InterruptedException {
        String address = KafkaBroker.shared().address();
        String id = "direct-" + UUID.randomUUID();
        writeBacklog(address, id, recordBytes);
        Path output = home.resolve("output");
        ProcessBuilder copy = JavaProcess.prepare(home, Copy.class, address, id, threads, home.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        copy.command().set(1, "-Xmx1g");
        copy.command().add(1, "-XX:MaxDirectMemorySize=" + limit);
        copy.command().add(1, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");

        Process process = copy.start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        String printed = Files.readString(output);
        assertThat(printed).contains("caught up: true").doesNotContain("Cannot reserve");
        assertThat(printed.contains("for direct buffers")).isEqualTo(warns);
    }

    private static void writeBacklog(String address, String id, int recordBytes) {
        try (LogClient log = Logs.open(address, Map.of());
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", address, "max.in.flight.requests.per.connection", 1),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            log.topics().create(new TopicSpec(id + "-in", PARTITIONS, Map.of()));
            log.topics().create(new TopicSpec(id + "-out", PARTITIONS, Map.of()));
            for (int record = 0; record < 100_000_000 / recordBytes; record++) {
                var _ = producer.send(
                        new ProducerRecord<>(id + "-in", new byte[] {(byte) record}, new byte[recordBytes]));
            }
        }
    }

    /** Copies a topic until it has caught up. */
    static final class Copy {
        private Copy() {}

        /** Takes the address, the application id, the number of threads and the state directory. */
        public static void main(String[] args) throws InterruptedException {
            var settings = new Properties();
            settings.putAll(Map.of(
                    "bootstrap.servers", args[0],
                    "application.id", args[1],
                    "num.stream.threads", args[2],
                    "state.dir", args[3],
                    "default.key.serde", Serdes.ByteArraySerde.class,
                    "default.value.serde", Serdes.ByteArraySerde.class));
            var builder = new StreamsBuilder();
            builder.stream(args[1] + "-in").to(args[1] + "-out");
            try (var app = new StreamsApp(builder.build(), settings)) {
                app.start();
                System.out.println("caught up: " + app.awaitCaughtUp(Duration.ofMinutes(2)));
            }
        }
    }
}
