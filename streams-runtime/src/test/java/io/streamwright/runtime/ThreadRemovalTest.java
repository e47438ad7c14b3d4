package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ThreadRemovalTest {
    private AppHarness harness;
    private StreamsApp app;

    @BeforeEach
    void startWithOneTask(@TempDir Path directory) throws InterruptedException {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        var builder = new StreamsBuilder();
        builder.stream("in").to("out");
        app = harness.app(builder.build(), harness.settings("num.stream.threads", "2"));
        app.start();
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
    }

    @AfterEach
    void close() {
        app.close();
        harness.close();
    }

    @Test
    void threadWasRemoved_nextOneGetsItsName() {
        app.removeStreamThread(); // the one without a task
        assertThat(app.addStreamThread()).contains("app-worker-2");
        assertThat(app.removeStreamThread()).contains("app-worker-2");

        assertThat(app.addStreamThread()).contains("app-worker-2");
    }

    @Test
    void negativeTimeout_timesOutAndStillRemoves() {
        assertThatThrownBy(() -> app.removeStreamThread(Duration.ofSeconds(-1))).isInstanceOf(TimeoutException.class);

        assertThat(app.removeStreamThread()).contains("app-worker-1");
        assertThat(app.removeStreamThread()).isEmpty();
    }
}
