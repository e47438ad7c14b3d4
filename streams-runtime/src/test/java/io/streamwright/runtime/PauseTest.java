package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PauseTest {
    private static final int BACKLOG = 2_000;

    private final AtomicInteger records = new AtomicInteger();
    private final AtomicInteger punctuations = new AtomicInteger();
    private volatile int punctuationsAtPause;
    private volatile StreamsApp app;

    @Test
    void pauseInABacklog_stopsRecordsAndPunctuationsUntilResume(@TempDir Path directory) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in").process(PauseAtFirstRecord::new);
        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.write("in", Collections.nCopies(2 * BACKLOG, "x").toArray(String[]::new));
            try (StreamsApp started = harness.app(builder.build(), harness.settings("poll.ms", "10"))) {
                app = started;
                app.start();
                await().atMost(AppHarness.LONG).until(app::isPaused);

                double polls = polls();
                await().atMost(AppHarness.LONG).until(() -> polls() > polls + 10);

                assertThat(records).hasValue(1);
                assertThat(punctuations).hasValue(punctuationsAtPause);
                assertThat(app.status().tasks().get(0).waitingFor().kind()).isEqualTo(Wait.Kind.PAUSED);

                app.resume();

                await().atMost(AppHarness.LONG)
                        .until(() -> records.get() == BACKLOG && punctuations.get() > punctuationsAtPause);
            }
        }
    }

    private double polls() {
        return app.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("poll-total"))
                .mapToDouble(metric -> ((Number) metric.getValue().metricValue()).doubleValue())
                .sum();
    }

    private final class PauseAtFirstRecord implements Processor<String, String, Void, Void> {
        @Override
        public void init(ProcessorContext<Void, Void> context) {
            context.schedule(
                    Duration.ofMillis(1), PunctuationType.WALL_CLOCK_TIME, time -> punctuations.incrementAndGet());
        }

        @Override
        public void process(Record<String, String> record) {
            if (records.incrementAndGet() == 1) {
                punctuationsAtPause = punctuations.get();
                app.pause();
                // A pause takes effect after the current turn, so this record uses the turn up.
                await().pollDelay(Duration.ofMillis(20)).until(() -> true);
            }
        }
    }
}
