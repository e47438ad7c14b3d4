package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp.State;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InterruptException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls of the life cycle that come early, or from an interrupted thread. */
final class CallsDuringStartTest {
    @TempDir
    private Path directory;

    private AppHarness harness;

    @BeforeEach
    void createInput() {
        harness = new AppHarness(directory.resolve("state"));
        harness.createTopic("in", 4);
    }

    @AfterEach
    void close() {
        Thread.interrupted();
        harness.close();
    }

    @Test
    void threadsAreAddedAndRemovedBeforeTheFirstAssignment_theRestRuns() throws InterruptedException {
        List<Optional<String>> names = new ArrayList<>();
        try (StreamsApp app = app("num.stream.threads", "3")) {
            app.setStateListener((next, old) -> {
                if (old == State.CREATED) {
                    names.addAll(List.of(app.addStreamThread(), app.removeStreamThread(), app.removeStreamThread()));
                }
            });

            app.start();

            assertThat(names)
                    .map(Optional::orElseThrow)
                    .containsExactly("app-worker-4", "app-worker-4", "app-worker-3");
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(app.metadataForLocalThreads()).hasSize(2);
        }
    }

    @Test
    void threadsWithoutTasks_areRemovedFirst() {
        try (StreamsApp app = app("num.stream.threads", "6")) {
            app.start();

            assertThat(app.removeStreamThread()).contains("app-worker-6");
            assertThat(app.removeStreamThread()).contains("app-worker-5");
            assertThat(app.metadataForLocalThreads()).hasSize(4);
        }
    }

    @Test
    void interruptedThread_startsClosesAndCleansUpAndStaysInterrupted() {
        String address = "embedded:" + directory.resolve("log");
        try (var onDisk = new AppHarness(directory, LogProviders.installed(), address)) {
            onDisk.createTopic("in", 1);
        }
        StreamsApp app = app("bootstrap.servers", address);
        Thread.currentThread().interrupt();

        app.start();
        app.close();
        app.cleanUp();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(app.state()).isEqualTo(State.NOT_RUNNING);
        assertThat(app.failure()).isEmpty();
    }

    @Test
    void interruptWhileADirectoryIsLocked_isNamed() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> LogProviders.open("embedded:" + directory.resolve("log"), Map.of()))
                .isInstanceOf(InterruptException.class);
    }

    private StreamsApp app(String... settings) {
        var builder = new StreamsBuilder();
        builder.table("in", Materialized.as("rows"));
        return harness.app(builder.build(), harness.settings(settings));
    }
}
