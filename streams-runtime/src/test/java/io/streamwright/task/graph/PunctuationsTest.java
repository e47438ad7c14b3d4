package io.streamwright.task.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class PunctuationsTest {
    private final List<Long> ran = new ArrayList<>();
    private final Punctuations punctuations = new Punctuations();
    private final GraphNode node = new Nothing("node");

    /** Wall clock: advance 10, 47, 3, 7, 3. */
    @Test
    void wallClockAfterAGap_runsOnceAndKeepsTheGrid() {
        punctuations.schedule(node, PunctuationType.WALL_CLOCK_TIME, 10, OptionalLong.empty(), 10, ran::add);

        for (long now : new long[] {10, 57, 60, 67, 70}) {
            wallClock(now);
        }

        assertThat(ran).containsExactly(10L, 57L, 60L, 70L);
    }

    /** Stream time: records at 3, 12, 14, 55, 57, 60. */
    @Test
    void streamTimeAfterAGap_runsOnceAndKeepsTheGrid() {
        punctuations.schedule(node, PunctuationType.STREAM_TIME, 0, OptionalLong.empty(), 10, ran::add);

        for (long time : new long[] {3, 12, 14, 55, 57, 60}) {
            if (punctuations.isStreamTimeDue(time)) {
                punctuations.punctuate(
                        PunctuationType.STREAM_TIME,
                        time,
                        any -> true,
                        (at, punctuator, when) -> punctuator.punctuate(when));
            }
        }

        assertThat(ran).containsExactly(3L, 12L, 55L, 60L);
    }

    @Test
    void cancelledPunctuation_runsNoMore() {
        Cancellable cancellable =
                punctuations.schedule(node, PunctuationType.WALL_CLOCK_TIME, 10, OptionalLong.empty(), 10, ran::add);
        wallClock(10);

        cancellable.cancel();
        wallClock(20);

        assertThat(ran).containsExactly(10L);
        assertThat(punctuations.nextWallClockMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void scheduleRecreatedAfterARewind_continuesWhereTheCommittedOneStood() {
        // given a schedule that is due next at 60, committed, and then run at 60
        punctuations.schedule(node, PunctuationType.WALL_CLOCK_TIME, 10, OptionalLong.empty(), 10, ran::add);
        wallClock(57);
        punctuations.sealed();
        punctuations.committed();
        wallClock(60);
        ran.clear();
        // when the processor is recreated at 65 and schedules again
        punctuations.cancelAll(node);
        punctuations.schedule(node, PunctuationType.WALL_CLOCK_TIME, 75, OptionalLong.empty(), 10, ran::add);
        // then what was not committed runs again
        wallClock(65);
        assertThat(ran).containsExactly(65L);
    }

    @Test
    void punctuatorThatCancelsAnother_isObeyedWithinTheSamePass() {
        List<Cancellable> second = new ArrayList<>();
        punctuations.schedule(
                node,
                PunctuationType.WALL_CLOCK_TIME,
                10,
                OptionalLong.empty(),
                10,
                now -> second.get(0).cancel());
        second.add(
                punctuations.schedule(node, PunctuationType.WALL_CLOCK_TIME, 10, OptionalLong.empty(), 10, ran::add));

        wallClock(10);

        assertThat(ran).isEmpty();
    }

    private void wallClock(long now) {
        if (now >= punctuations.nextWallClockMs()) {
            punctuations.punctuate(
                    PunctuationType.WALL_CLOCK_TIME,
                    now,
                    any -> true,
                    (at, punctuator, when) -> punctuator.punctuate(when));
        }
    }

    private static final class Nothing extends GraphNode {
        Nothing(String name) {
            super(name, null, null);
        }

        @Override
        void init() {}

        @Override
        void process(Record<Object, Object> record) {}

        @Override
        void close() {}
    }
}
