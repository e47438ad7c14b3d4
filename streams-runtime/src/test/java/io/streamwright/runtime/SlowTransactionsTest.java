package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that does not fit into the default transaction timeout of 10 seconds, on a manual clock. */
final class SlowTransactionsTest {
    private static final long TOO_LONG_MS = 15_000;

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> input = builder.stream("in");
    private final FaultyLog log = new FaultyLog();
    private AppHarness harness;
    private Properties settings;
    private ManualCommitApp app;
    private int calls;

    @BeforeEach
    void open(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.createTopic("out", 1);
        settings = harness.settings("commit.interval.ms", "100");
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
    }

    @AfterEach
    void close() {
        app.close();
        harness.close();
    }

    @Test
    void slowCallsBehindACache_areSpreadOverTransactionsAndMadeOnce() {
        input.groupByKey()
                .count()
                .toStream()
                .mapValues(count -> call(20, count.toString()))
                .to("out");

        start(700);
        while (app.stepped().step()) {
            app.sendCommits();
        }
        app.finish();

        assertAllWrittenOnce(700);
        assertThat(calls).isEqualTo(700);
        assertThat(app.task().status().transactions().commits()).isGreaterThan(10);
    }

    @Test
    void recordThatTakesLongerThanTheTimeout_isProcessedOnce() {
        input.mapValues((key, value) -> key.equals("50") ? call(TOO_LONG_MS, value) : value)
                .to("out");

        start(100);
        app.finish();

        assertAllWrittenOnce(100);
        assertThat(calls).isEqualTo(1);
    }

    @Test
    void recordsThatAllTakeLongerThanTheTimeout_costNoAbort() {
        input.mapValues(value -> call(TOO_LONG_MS, value)).to("out");

        start(5);

        while (app.stepped().step()) {
            app.sendCommits();
        }
        app.finish();

        assertAllWrittenOnce(5);
        assertThat(calls).isEqualTo(5);
    }

    @Test
    void commitsThatOutlastTheTimeout_shrinkUntilTheyFit() {
        input.to("out");
        // The log takes 100 ms for each record, and fences a producer whose transaction has timed out.
        var begunMs = new AtomicLong();
        log.at(LogCall.BEGIN).always().run(() -> begunMs.set(app.nowMs()));
        var timeouts = new AtomicInteger();
        log.at(LogCall.APPEND).always().run(() -> {
            app.advance(100);
            if (app.nowMs() - begunMs.get() >= 10_000) {
                timeouts.incrementAndGet();
                throw new ProducerFencedException("timed out");
            }
        });
        start(1_000);

        app.finish();

        assertAllWrittenOnce(1_000);
        assertThat(timeouts)
                .as("two until it fits, and two as the limit grows again")
                .hasValue(4);
    }

    @Test
    void writesThatExpireDuringAnOutage_blameNoRecord() {
        input.to("out");
        log.at(LogCall.COMMIT)
                .times(6)
                .fail(() -> new TransactionAbortableException("gave up", new TimeoutException("expired")));

        start(1);
        app.finish();

        assertAllWrittenOnce(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deserialization", "processing", "production"})
    void handlerThatOutlastsTheTimeout_isCalledOnceForEachRecord(String kind) {
        Object handler = switch (kind) {
            case "deserialization" -> {
                settings.put("default.value.serde", Serdes.LongSerde.class);
                input.to("out");
                yield (DeserializationExceptionHandler) (context, record, error) ->
                        call(TOO_LONG_MS, DeserializationExceptionHandler.Response.resume());
            }
            case "processing" -> {
                input.mapValues(value -> value.substring(99)).to("out");
                yield (ProcessingExceptionHandler)
                        (context, record, error) -> call(TOO_LONG_MS, ProcessingExceptionHandler.Response.resume());
            }
            default -> {
                input.to((key, value, context) -> "no such topic");
                yield (ProductionExceptionHandler)
                        (context, record, error) -> call(TOO_LONG_MS, ProductionExceptionHandler.Response.resume());
            }
        };
        settings.put(kind + ".exception.handler", handler);

        start(20);

        while (app.stepped().step()) {
            app.sendCommits();
        }
        app.finish();

        assertThat(app.stepped().takeFailure()).isEmpty();
        assertThat(app.task().status().dropped()).isEqualTo(20);
        assertThat(calls).isEqualTo(20);
    }

    private <T> T call(long durationMs, T result) {
        calls++;
        app.advance(durationMs);
        return result;
    }

    private void start(int records) {
        harness.write(
                "in",
                IntStream.range(0, records)
                        .mapToObj(key -> new ProducerRecord<>("in", 0, 0L, Integer.toString(key), "1"))
                        .toList());
        app = new ManualCommitApp(builder.build(), settings, log.wrap(harness.log()));
    }

    private void assertAllWrittenOnce(int records) {
        assertThat(app.stepped().takeFailure()).isEmpty();
        assertThat(harness.read("out"))
                .isEqualTo(IntStream.range(0, records)
                        .mapToObj(key -> key + "=1@0")
                        .toList());
    }
}
