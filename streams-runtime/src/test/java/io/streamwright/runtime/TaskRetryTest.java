package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskRetryTest {
    @Test
    void failedTask_isRetriedAtOnce_thenOnlyAfterTheBackoff(@TempDir Path directory) {
        AtomicInteger attempts = new AtomicInteger();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("failing").foreach((key, value) -> {
            throw new IllegalStateException("attempt " + attempts.incrementAndGet());
        });
        builder.stream("in").to("out");
        try (var harness = new AppHarness(directory);
                StreamsApp app = harness.app(builder.build(), harness.settings("retry.backoff.ms", "3600000"))) {
            List.of("failing", "in", "out").forEach(topic -> harness.createTopic(topic, 1));
            harness.write("failing", "key", "value");
            app.setUncaughtExceptionHandler(failure -> StreamThreadExceptionResponse.REPLACE_THREAD);

            app.start();
            await().atMost(AppHarness.LONG).until(() -> attempts.get() >= 2);
            // The other task's output shows that the worker has run more iterations.
            harness.write("in", "key", "value");
            await().atMost(AppHarness.LONG).until(() -> !harness.read("out").isEmpty());

            assertThat(attempts).hasValue(2);
        }
    }
}
