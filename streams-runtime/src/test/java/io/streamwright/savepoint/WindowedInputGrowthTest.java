package io.streamwright.savepoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerdes;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An input goes from 2 to 3 partitions. Another application writes it with {@code to()}, which leaves windows out of the hash. */
@Tag("slow")
final class WindowedInputGrowthTest {
    private static final Serde<Windowed<String>> WINDOWED = WindowedSerdes.timeWindowedSerdeFrom(String.class, 10);
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");
    private static final String[] MOVED = {"application.id", "moved"};
    private static final String[] SHADOW = {"application.id", "next", "shadow.of", "moved"};

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private AppHarness harness;

    @BeforeEach
    void runOnce() throws InterruptedException {
        harness = new AppHarness(directory.resolve("state"));
        harness.createTopic("plain", 1);
        harness.createTopic("in", 2);
        harness.createTopic("out", 1);
        harness.runToEnd(concatenating());
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @Test
    void allRecordsFollowTheRescale_shadowStarts() throws InterruptedException {
        rescaleAndMove();
        writeWindows();
        harness.runToEnd(concatenating(), MOVED);

        harness.runToEnd(concatenating(), SHADOW);

        assertThat(harness.read("next-streamwright-shadow-out-copy")).hasSameSizeAs(KEYS);
    }

    @Test
    void allRecordsFollowTheRescale_resetAsksNothing() throws InterruptedException {
        rescaleAndMove();
        writeWindows();

        reset();
        harness.runToEnd(concatenating(), MOVED);

        assertThat(harness.read("out")).hasSameSizeAs(KEYS);
    }

    @Test
    void unreadRecordsFollowTheGrowth_rescaleAsksNothing() throws InterruptedException {
        writeWindows();
        harness.runToEnd(concatenating());
        harness.log().topics().growTo("in", 3);
        writeWindows();

        rescale();
        harness.runToEnd(concatenating());

        assertThat(harness.read("out"))
                .filteredOn(record -> record.contains("=++"))
                .hasSameSizeAs(KEYS);
    }

    @Test
    void recordsPrecedeTheRescale_shadowIsRefusedAndResetAsks() throws InterruptedException {
        writeWindows();
        harness.runToEnd(concatenating());
        rescaleAndMove();

        assertThatThrownBy(() -> harness.runToEnd(concatenating(), SHADOW))
                .hasMessageContaining("a rescale has spread the keys of input in");
        assertThatThrownBy(this::reset).hasMessageContaining("--accept misplaced:in");
    }

    /** The move lacks the history with the offsets of the rescale, so that all records are checked. */
    private void rescaleAndMove() throws InterruptedException {
        rescale();
        Savepoint saved = Savepoints.of(harness.settings()).create(directory.resolve("saved"));
        harness.log().topics().delete(DeploymentTopic.nameFor("app"));
        Savepoints.of(harness.settings(MOVED)).restore(saved, RestoreOptions.defaults());
        harness.runToEnd(concatenating(), MOVED);
    }

    private void rescale() {
        Savepoints.of(harness.settings()).rescale(Rescaling.to(3), directory.resolve("rescale"));
    }

    private void reset() {
        ApplicationReset.of(harness.settings(MOVED))
                .readingAllInputs(StartingPoint.earliest())
                .run();
    }

    private void writeWindows() throws InterruptedException {
        KEYS.forEach(key -> harness.write("plain", key, "+"));
        var builder = new StreamsBuilder();
        builder.<String, String>stream("plain")
                .selectKey((key, value) -> new Windowed<>(key, new TimeWindow(0, 10)))
                .to("in", Produced.keySerde(WINDOWED));
        harness.runToEnd(builder.build(), "application.id", "writer");
    }

    private static Topology concatenating() {
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(WINDOWED, Serdes.String()))
                .groupByKey()
                .reduce(String::concat, Materialized.as("texts"))
                .toStream((window, text) -> window.key())
                .to("out", Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }
}
