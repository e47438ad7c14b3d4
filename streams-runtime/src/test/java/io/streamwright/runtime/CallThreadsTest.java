package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Preconditions;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.KStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls that end on other threads than their task's. */
final class CallThreadsTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final AtomicInteger calls = new AtomicInteger();

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    @Test
    void blockingCallsIgnoreTheirInterrupt_noFurtherCallStartsUntilTheyReturn() throws InterruptedException {
        var response = new CompletableFuture<String>();
        builder.<String, String>stream("in")
                .mapValuesBlocking(
                        (key, value) -> {
                            calls.incrementAndGet();
                            return response.join();
                        },
                        Async.<String, String>as("read").withConcurrency(4).withTimeout(Duration.ofMillis(50)))
                .to("out");
        try (AppHarness harness = withInput(20);
                StreamsApp app = harness.app(builder.build(), harness.settings())) {
            app.start();
            await().atMost(AppHarness.LONG)
                    .until(() -> calls.get() > 4
                            || (calls.get() == 4
                                    && app.status().tasks().stream()
                                            .anyMatch(task -> task.waitingFor()
                                                    .sentence()
                                                    .contains("4 of its 4 concurrent calls"))));
            assertThat(calls).hasValue(4);

            response.complete("row");

            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(harness.read("out")).hasSize(20);
        }
    }

    @Test
    void recordsAreSkippedWhileBlockingCallsRun_onlyTheShutdownInterruptsThem() {
        var interrupts = new AtomicInteger();
        KStream<String, String> orders = builder.stream("in");
        orders.to("out");
        orders.peek((key, value) -> Preconditions.checkArgument(!key.endsWith("5")))
                .mapValuesBlocking(
                        (key, value) -> {
                            calls.incrementAndGet();
                            try {
                                return new CompletableFuture<String>().get();
                            } finally {
                                interrupts.incrementAndGet();
                            }
                        },
                        Async.<String, String>as("read"));
        try (AppHarness harness = withInput(20)) {
            var settings = harness.settings();
            settings.put("errors.skip.scope", "record");
            settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
            try (StreamsApp app = harness.app(builder.build(), settings)) {
                app.start();
                await().atMost(AppHarness.LONG)
                        .until(() -> calls.get() >= 18 && harness.read("out").size() == 18);

                assertThat(calls).hasValue(18);
                assertThat(interrupts).hasValue(0);
            }
            await().atMost(AppHarness.LONG).until(() -> interrupts.get() == 18);
        }
    }

    private AppHarness withInput(int records) {
        var harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.createTopic("out", 1);
        harness.write(
                "in",
                IntStream.range(0, records)
                        .mapToObj(key -> new ProducerRecord<>("in", 0, 1L, "k" + key, "v"))
                        .toList());
        return harness;
    }
}
