package io.streamwright.runtime;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.Topology;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.LogReader;
import io.streamwright.log.simulated.Proxies;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader reports the committed offset as out of range, although the partition's present leader has it. */
final class FormerLeaderTest {
    private static final TopicPartition INPUT = new TopicPartition("in", 0);
    private static final Map<TopicPartition, Long> COMMITTED = Map.of(INPUT, 2L);
    private static final int INTACT_EPOCH = 3;
    private static final int TRUNCATED_EPOCH = 4;

    private final AtomicReference<OffsetOutOfRangeException> report = new AtomicReference<>();
    private AppHarness harness;

    @BeforeEach
    void commitAnOffset(@TempDir Path directory) throws InterruptedException {
        harness = new AppHarness(directory, new Reporting());
        harness.createTopic("in", 1);
        harness.createTopic("out", 1);
        harness.write("in", "a", "1");
        harness.runToEnd(copy());
        harness.write("in", "b", "2");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "earliest", "latest"})
    void formerLeaderLacksTheOffset_eachRecordIsProcessedOnce(String policy) throws InterruptedException {
        report.set(new OffsetOutOfRangeException(COMMITTED));

        harness.runToEnd(copy(), "consumer.auto.offset.reset", policy);

        assertThat(report).hasValue(null);
        assertThat(harness.read("out")).containsExactly("a=1@0", "b=2@0");
    }

    @Test
    void formerLeaderLacksTheEpoch_eachRecordIsProcessedOnce() throws InterruptedException {
        report.set(new LogTruncationException(COMMITTED, Map.of()));

        harness.runToEnd(copy());

        assertThat(report).hasValue(null);
        assertThat(harness.read("out")).containsExactly("a=1@0", "b=2@0");
    }

    @Test
    void formerLeaderLacksARecordOfAnEarlierEpoch_eachRecordIsProcessedOnce() throws InterruptedException {
        report.set(divergenceIn(INTACT_EPOCH));

        harness.runToEnd(copy());

        assertThat(report).hasValue(null);
        assertThat(harness.read("out")).containsExactly("a=1@0", "b=2@0");
    }

    @Test
    void partitionWasTruncatedAndHasGrownAgain_taskStops() {
        report.set(divergenceIn(TRUNCATED_EPOCH));

        try (StreamsApp app = harness.app(copy(), harness.settings())) {
            app.start();

            assertThat(AppHarness.awaitFailure(app)).hasMessageContaining("the records between are lost");
        }
    }

    private static LogTruncationException divergenceIn(int leaderEpoch) {
        return new LogTruncationException(
                COMMITTED, Map.of(INPUT, new OffsetAndMetadata(1, Optional.of(leaderEpoch), "")));
    }

    private static Topology copy() {
        return new Topology().addSource("source", "in").addSink("sink", "out", "source");
    }

    private final class Reporting implements LogProvider {
        @Override
        public EngineLog open(String address, Map<String, ?> config) {
            return Proxies.around(
                    EngineLog.class, LogProviders.open(address, config), (method, _, call) -> switch (method) {
                        case "topics" -> refuting((LogAdmin) call.get());
                        case "openReader" -> reporting((LogReader) call.get());
                        default -> call.get();
                    });
        }

        private static LogAdmin refuting(LogAdmin topics) {
            return Proxies.around(
                    LogAdmin.class,
                    topics,
                    (method, arguments, call) -> method.equals("refutesOutOfRange")
                            ? completedFuture(!arguments[2].equals(OptionalInt.of(TRUNCATED_EPOCH)))
                            : call.get());
        }

        private LogReader reporting(LogReader reader) {
            var isPositioned = new AtomicBoolean();
            return Proxies.around(LogReader.class, reader, (method, arguments, call) -> {
                if (method.equals("seek") && arguments[0].equals(INPUT)) {
                    isPositioned.set(true);
                }
                if (method.equals("poll") && isPositioned.get() && report.get() != null) {
                    throw report.getAndSet(null);
                }
                return call.get();
            });
        }
    }
}
