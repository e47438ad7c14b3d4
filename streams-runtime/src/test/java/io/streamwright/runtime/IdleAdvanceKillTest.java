package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.client.LogProviders;
import io.streamwright.process.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The process is killed while it commits the decision that closes the last window. */
@Tag("process")
class IdleAdvanceKillTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lastWindow_isEmittedOnce(boolean commitSent, @TempDir Path directory) throws Exception {
        JavaProcess.start(directory.resolve("process"), getClass(), directory.toString(), String.valueOf(commitSent))
                .killAfter(1);

        try (AppHarness harness = open(directory);
                ManualCommitApp app = app(harness)) {
            assertThat(harness.read("out")).hasSize(commitSent ? 1 : 0);
            idleUntilACommitStarts(app);
            app.finish();

            assertThat(harness.read("out")).containsExactly("a=xy@1");
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        AppHarness harness = open(Path.of(arguments[0]));
        harness.createTopic("in", 1);
        harness.createTopic("out", 1);
        harness.write("in", "a", "x", "a", "y");
        ManualCommitApp app = app(harness);
        idleUntilACommitStarts(app);
        if (Boolean.parseBoolean(arguments[1])) {
            app.sendCommits();
        }
        System.out.println("committing");
        new CountDownLatch(1).await();
    }

    private static void idleUntilACommitStarts(ManualCommitApp app) {
        app.finish();
        app.advance(120_000);
        app.processAndStartCommit();
    }

    private static AppHarness open(Path directory) {
        return new AppHarness(
                directory.resolve("state"), LogProviders.installed(), "embedded:" + directory.resolve("log"));
    }

    private static ManualCommitApp app(AppHarness harness) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .reduce(String::concat)
                .toStream((window, value) -> window.key())
                .to("out");
        return new ManualCommitApp(builder.build(), harness.settings("source.idle.advance.ms", "30000"), harness.log());
    }
}
