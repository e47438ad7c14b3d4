package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.MoreCollectors;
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
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
    void pauseOutlastsTheWait_slowerSideLosesNoRecord() {
        startOriginal(finalSums(false), LEFT, RIGHT);
        writeAt(30, LEFT);

        original.instances().forEach(instance -> instance.pauseByUser(true));
        original.runFor(70_000);
        original.instances().forEach(instance -> instance.pauseByUser(false));
        writeAt(31, LEFT);
        writeAt(3, RIGHT);
        writeAt(32, RIGHT);

        assertThat(values("out")).containsExactly(LEFT + 2 * RIGHT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outageOutlastsTheWait_slowerSideLosesNoRecord(boolean requestsHang) {
        startOriginal(finalSums(false), LEFT, RIGHT);
        writeAt(30, LEFT);

        for (SimulatedInstance instance : original.instances()) {
            if (requestsHang) {
                instance.background().delayNext(75_000, 0);
            } else {
                instance.background().fail(70_000);
            }
        }
        original.runFor(70_000);
        writeAt(31, LEFT);
        writeAt(3, RIGHT);
        writeAt(32, RIGHT);

        assertThat(values("out")).containsExactly(LEFT + 2 * RIGHT);
    }

    @ParameterizedTest(name = "the last records are of group {0}, and only the end offsets fail: {1}")
    @CsvSource({"a, false", "d, false", "a, true"})
    void watermarkIsSlowToArrive_drainWaitsForItsResults(String lastGroup, boolean onlyEndsFail) {
        var failingUntilMs = new AtomicLong();
        holdAResult(lastGroup, failingUntilMs);
        if (onlyEndsFail) {
            failingUntilMs.set(original.elapsedMs() + 30_000);
        } else {
            ownerOfGroup('a').background().fail(30_000);
        }
        closeTheWindow();

        drain();

        assertThat(values("out")).containsExactly(LEFT);
    }

    @Test
    void lastRecordsCommitDuringTheDrain_itWaitsForTheSlowReadingOfAnotherTask() {
        holdAResult("d", new AtomicLong());
        SimulatedInstance holder = ownerOfGroup('a');
        ownerOfGroup('d').stallCommitters(6_000);
        original.at(original.elapsedMs() + 5_000, () -> holder.background().delayNext(30_000, 0));
        closeTheWindow();

        drain();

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

    /** Runs two instances, of which one holds the result of group a. Later records are of another group, or of the same. */
    private void holdAResult(String laterGroup, AtomicLong endOffsetsFailUntilMs) {
        startOriginal(builder -> builder.<String, Long>stream("in")
                .groupBy((key, value) -> value == LEFT ? "a" : laterGroup)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(10)))
                .reduce(Long::sum)
                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                .toStream((window, sum) -> window.key())
                .to("out"));
        original.stop(false);
        original.addInstance();
        original.wrapInstances(log -> withFailingEndOffsets(log, endOffsetsFailUntilMs));
        original.start();
        original.runFor(10_000);
        writeAt(9, LEFT);
    }

    private SimulatedInstance ownerOfGroup(char group) {
        var id = new TaskId(1, KeyPartitioner.partition(new byte[] {(byte) group}, 2));
        return original.instances().stream()
                .filter(instance ->
                        instance.tasks().stream().anyMatch(task -> task.id().equals(id)))
                .collect(MoreCollectors.onlyElement());
    }

    /** Writes one key for each partition, since none counts as idle in a drain. */
    private void closeTheWindow() {
        original.write(List.of(
                new ProducerRecord<>("in", null, 30_000L, "a", RIGHT),
                new ProducerRecord<>("in", null, 30_000L, "d", RIGHT)));
        original.runFor(1_000);
    }

    private void drain() {
        SimulatedDrain.run(
                ApplicationDrain.of(original.settingsOfTools(), logOfRunning()), Duration.ofMinutes(5), time());
    }

    private EngineLog withFailingEndOffsets(EngineLog log, AtomicLong endMs) {
        return Proxies.mapping(
                EngineLog.class,
                log,
                "topics",
                (LogAdmin topics) -> Proxies.around(
                        LogAdmin.class,
                        topics,
                        (method, arguments, call) -> method.equals("requestOffsets")
                                        && original.elapsedMs() < endMs.get()
                                ? Maps.transformValues(
                                        (Map<?, ?>) call.get(),
                                        any -> CompletableFuture.failedFuture(new TimeoutException("a slow leader")))
                                : call.get()));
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
