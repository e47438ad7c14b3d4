package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.WaitingWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.TaskId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that seems to emit nothing says what it waits for. */
final class WaitingWindowsTest {

    @Test
    void windowsThatWaitForNewerRecords_areInTheProgress(@TempDir Path directory) throws InterruptedException {
        try (AppHarness harness = new AppHarness(directory, LogProviders.installed())) {
            harness.createTopic("in", 1);
            harness.write("in", "a", "0", "b", "1", "a", "2");
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream("in")
                    .groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                    .count()
                    .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                    .toStream()
                    .foreach((window, count) -> {});
            try (StreamsApp app = new StreamsApp(builder.build(), harness.settings())) {
                app.start();
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                assertThat(app.progress().waiting())
                        .isEqualTo(Map.of(new TaskId(0, 0), new WaitingWindows(2, 10, 2, new TopicPartition("in", 0))));
            }
        }
    }
}
