package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.drain.ApplicationDrain;
import io.streamwright.drain.SimulatedDrain;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.runtime.SimulatedApp;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks drains and switches while a suppression waits: for a watermark, or for a side of a join that gets no records. */
@Tag("slow")
final class SwitchOfIdleInputTest extends SwitchFixture {
    private static final long LEFT = 1;
    private static final long RIGHT = 10;

    @Test
    void drainOutlastsTheWait_slowerSideLosesNoRecord() {
        startOriginal(finalSums(false), LEFT, RIGHT);
        writeAt(30, LEFT);
        ApplicationDrain drain = ApplicationDrain.of(original.settingsOfTools(), logOfRunning());

        SimulatedDrain.run(drain, Duration.ofMinutes(1), time());
        original.runFor(70_000);
        drain.resume();
        original.runFor(10_000);
        writeAt(31, LEFT);
        writeAt(3, RIGHT);
        writeAt(32, RIGHT);

        assertThat(values("out")).containsExactly(LEFT + 2 * RIGHT);
    }

    @Test
    void watermarkIsSlowToArrive_drainWaitsForItsResults() {
        startOriginal(builder -> builder.<String, Long>stream("in")
                .groupBy((key, value) -> "all")
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(10)))
                .reduce(Long::sum)
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, sum) -> window.key())
                .to("out"));
        writeAt(9, LEFT);
        original.instances().forEach(instance -> instance.background().fail(30_000));
        // One key for each partition, since none counts as idle in a drain.
        original.write(List.of(
                new ProducerRecord<>("in", null, 30_000L, "a", RIGHT),
                new ProducerRecord<>("in", null, 30_000L, "d", RIGHT)));
        original.runFor(1_000);

        SimulatedDrain.run(
                ApplicationDrain.of(original.settingsOfTools(), logOfRunning()), Duration.ofMinutes(5), time());

        assertThat(values("out")).containsExactly(LEFT);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void onlyOneApplicationHasStoppedWaiting_windowIsEmittedOnce(boolean originalWaits, boolean hasSessions) {
        startOriginal(finalSums(hasSessions));
        writeAt(1, LEFT);
        writeAt(1, RIGHT);
        startShadow(finalSums(hasSessions));
        original.runFor(60_000);
        SimulatedApp restarted = originalWaits ? original : shadow;
        restarted.stop(false);
        restarted.deploy(build(finalSums(hasSessions)));
        writeAt(30, LEFT);
        assertThat(values("out")).hasSize(originalWaits ? 0 : 1);

        run(tool().accepting(Set.of("wall-clock")));
        writeAt(31, RIGHT);

        assertThat(values("out")).containsExactly(LEFT + RIGHT);
    }

    private static Consumer<StreamsBuilder> finalSums(boolean hasSessions) {
        return builder -> {
            KStream<String, Long> in = builder.stream("in");
            sumsOfSide(in, LEFT, hasSessions)
                    .leftJoin(sumsOfSide(in, RIGHT, hasSessions), (left, right) -> right == null ? left : left + right)
                    .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                    .toStream((window, sum) -> window.key())
                    .to("out");
        };
    }

    private static KTable<Windowed<String>, Long> sumsOfSide(KStream<String, Long> in, long side, boolean hasSessions) {
        KGroupedStream<String, Long> records =
                in.filter((key, value) -> value == side).groupByKey();
        Duration size = Duration.ofSeconds(10);
        return hasSessions
                ? records.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(size))
                        .reduce(Long::sum)
                : records.windowedBy(TimeWindows.ofSizeWithNoGrace(size)).reduce(Long::sum);
    }
}
