package io.streamwright.task.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.common.collect.Iterables;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Consumed;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.OperatorClock;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A clock waits behind an operator that holds results, which reads one source partition. */
class SharedClockTest {
    private static final StreamsConfig CONFIG =
            new StreamsConfig(Map.of("application.id", "app", "bootstrap.servers", "memory:unused"));

    private final InputQueue queue = new InputQueue(new TopicPartition("in", 0), null);

    private OperatorClocks clocks;
    private OperatorClock holder;
    private OperatorClock clock;

    @BeforeEach
    void openClocks() {
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()).withName("source"))
                .filter((key, value) -> true)
                .filter((key, value) -> true);
        clocks = new OperatorClocks(
                builder.build().blueprint(CONFIG).subTopologies().get(0));
        followInput();
        holder = Iterables.get(clocks.nodes(), 1).open("holder", -1, -1, timeMs -> timeMs - 10, () -> {});
        clock = Iterables.get(clocks.nodes(), 2).open("last", -1, -1, timeMs -> timeMs, () -> {});
        holder.holdsResultsUntil(newestMs -> newestMs + 1);
        holder.observe(100);
        passAt(100);
    }

    @Test
    void timeOfAnInputGoesBack_passFails() {
        assertThatIllegalStateException()
                .isThrownBy(() -> passAt(99))
                .withMessage("the watermark before clock/holder went back from 100 to 99");
    }

    @Test
    void fillHoldsTheInput_noInputCountsAsSilent() {
        assertThat(holder.hasSilencedInputs()).isFalse();

        clocks.hold(true);

        assertThat(holder.hasSilencedInputs()).isTrue();
    }

    @Test
    void overdueResultLowersTheWatermark_clockKeepsItsTime() {
        assertThat(clock.timeMs()).isEqualTo(90);
        holder.mayHoldDueResults(() -> OperatorClock.NONE);
        holder.holdsResultsUntil(newestMs -> 51);

        passAt(100);

        assertThat(Iterables.getLast(clocks.nodes()).input().timeMs()).isEqualTo(40);
        assertThat(clock.timeMs()).isEqualTo(90);
    }

    @Test
    void newInputsStartAtAnEarlierTime_clockKeepsItsTime() {
        followInput();

        passAt(50);

        assertThat(clock.timeMs()).isEqualTo(90);
    }

    @Test
    void operatorHoldsAResultBeforeItHasATime_watermarkBehindItStaysBeforeTheResult() {
        var join = new SharedClock(clocks, "join", 1_000, Watermark.UNKNOWN, timeMs -> timeMs - 1, new OffsetValues())
                .usedBy(Iterables.getLast(clocks.nodes()), () -> {});
        join.holdsResultsUntil(newestMs -> newestMs + 2);

        Watermark behind =
                join.behind(new Watermark(1_029, 1_029, 1_029, 1_039, -1, -1, 5_000, 5_000, 0, false, Set.of()));

        assertThat(behind.timeMs()).isLessThanOrEqualTo(1_000);
        assertThat(behind.limitMs()).isLessThanOrEqualTo(1_000);
    }

    @Test
    void operatorHoldsTheHeldResultsOfAnother_theirDelaysAddUp() {
        var second = new SharedClock(clocks, "second", 90, 90, timeMs -> timeMs - 7, new OffsetValues());
        second.usedBy(Iterables.getLast(clocks.nodes()), () -> {}).holdsResultsUntil(newestMs -> newestMs + 1);

        assertThat(second.behind(Iterables.getLast(clocks.nodes()).input()).delayMs())
                .isEqualTo(17);
    }

    private void followInput() {
        clocks.follow(
                Map.of(new InputTime(queue, Set.of(queue.partition()), false, false, -1, new OffsetValues()), "source"),
                TimeSettings.of(CONFIG));
    }

    private void passAt(long partitionTimeMs) {
        queue.reset(0, partitionTimeMs);
        clocks.pass(() -> clocks.nodes().forEach(NodeTime::advance), node -> {});
    }
}
