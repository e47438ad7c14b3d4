package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sums two streams in final windows. One passes a call, and then a processor that drops zeros and takes 20 ms off other timestamps. */
final class ShiftBehindCallsTest {
    private static final long CALL_MS = 2_000;

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private SimulatedApp app;

    @BeforeEach
    void start() {
        var builder = new StreamsBuilder();
        KStream<String, Long> called = builder.stream("called");
        called.mapValuesAsync((key, value) -> call(value), Async.as("check"))
                .processValues(Backdating::new)
                .merge(builder.stream("direct"))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .reduce(Long::sum)
                .toStream((window, sum) -> window.key())
                .to("sums");
        app = new SimulatedApp(builder.build(), new Properties(), directory, 0);
        List.of("called", "direct", "sums").forEach(topic -> app.createTopic(topic, 1));
    }

    @AfterEach
    void close() {
        app.close();
    }

    @Test
    void firstCallIsSlow_itsResultIsNotLate() {
        write("called", 100, 1);
        write("direct", 85, 10);
        write("direct", 200, 100);
        app.start();

        app.runFor(3 * CALL_MS);
        write("called", 300, 0);
        write("direct", 300, 0);
        app.runFor(3 * CALL_MS);

        assertThat(app.read("sums")).extracting(TestRecord::value).containsExactly(11L, 100L);
    }

    @Test
    void processorForwardsNothingWhileCallsAreAlwaysPending_windowsClose() {
        app.start();

        for (long timestamp = 100; timestamp < 1_000; timestamp += 100) {
            write("called", timestamp, 0);
            write("direct", timestamp, timestamp);
            app.runFor(CALL_MS / 2);
        }

        assertThat(app.read("sums")).extracting(TestRecord::value).startsWith(100L, 200L);
    }

    private CompletableFuture<Long> call(long value) {
        var response = new CompletableFuture<Long>();
        app.cluster().timeline().after(CALL_MS, () -> response.complete(value));
        return response;
    }

    private void write(String topic, long timestamp, long value) {
        app.write(List.of(new ProducerRecord<>(topic, null, timestamp, "a", value)));
    }

    private static final class Backdating extends ContextualFixedKeyProcessor<String, Long, Long> {
        @Override
        public void process(FixedKeyRecord<String, Long> record) {
            if (record.value() != 0) {
                context().forward(record.withTimestamp(record.timestamp() - 20));
            }
        }
    }
}
