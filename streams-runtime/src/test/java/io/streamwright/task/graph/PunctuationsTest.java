package io.streamwright.task.graph;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.Record;
import io.streamwright.task.input.OffsetValues;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
        rewind(new OffsetValues(), () -> everyTenFrom(10));
        wallClock(57);
        commit();
        wallClock(60);
        ran.clear();
        // when the processor is recreated at 65 and schedules again
        rewind(new OffsetValues(), () -> everyTenFrom(75));
        // then what was not committed runs again
        wallClock(65);
        assertThat(ran).containsExactly(65L);
    }

    @Test
    void commitSucceededWithoutAResponse_scheduleContinuesFromItsMetadata() {
        rewind(new OffsetValues(), () -> everyTenFrom(10));
        wallClock(10);
        commit();
        wallClock(20);
        OffsetValues saved = new OffsetValues();
        punctuations.save(saved, false);
        punctuations.sealed();

        rewind(saved, () -> everyTenFrom(35));

        assertThat(punctuations.nextWallClockMs()).isEqualTo(30);
    }

    @Test
    void dueTimeSavedByAnEarlierRelease_isContinued() {
        OffsetValues saved = new OffsetValues();
        saved.put("node#2#WALL_CLOCK_TIME#10", 60);

        rewind(saved, () -> {
            punctuations.schedule(node, PunctuationType.STREAM_TIME, 0, OptionalLong.empty(), 10, ran::add);
            everyTenFrom(75);
        });

        assertThat(punctuations.nextWallClockMs()).isEqualTo(60);
    }

    /** Comparisons would miss a copy of all schedules, so allocations are counted too. */
    @ParameterizedTest
    @CsvSource({"STREAM_TIME,false", "WALL_CLOCK_TIME,true"})
    void hundredThousandSchedules_eachOperationHasLogarithmicCost(PunctuationType type, boolean inInit) {
        int many = 100_000;
        int rounds = 200;
        Runnable scheduleAll = () -> {
            for (int index = 0; index < many; index++) {
                punctuations.schedule(node, type, index, OptionalLong.empty(), many + index, ran::add);
            }
        };
        rewind(new OffsetValues(), inInit ? scheduleAll : () -> {});
        if (!inInit) {
            scheduleAll.run();
        }
        commit();
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long stepsBefore = punctuations.steps();
        long bytesBefore = threads.getCurrentThreadAllocatedBytes();

        for (long time = 0; time < rounds; time++) {
            punctuations
                    .schedule(node, type, many / 2, OptionalLong.empty(), 10, ran::add)
                    .cancel();
            punctuations.punctuate(type, time, any -> true, (at, punctuator, when) -> punctuator.punctuate(when));
            commit();
        }

        assertThat((threads.getCurrentThreadAllocatedBytes() - bytesBefore) / rounds)
                .isLessThan(many / 2);
        assertThat((punctuations.steps() - stepsBefore) / rounds).isBetween(1L, 250L);
        assertThat(ran).hasSize(rounds);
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

    @ParameterizedTest
    @CsvSource({"committed,1,true", "committed,2,false", "uncommitted,1,false", "cancelled,1,false"})
    void scheduleMadeOutsideInit_isMissedOnlyIfNothingMakesItAgain(String state, int inNextInit, boolean isMissed) {
        rewind(new OffsetValues(), () -> everyTenFrom(10));
        punctuations.expectRebuildBy(node);
        commit();
        Cancellable later =
                punctuations.schedule(node, PunctuationType.STREAM_TIME, 0, OptionalLong.empty(), 10, ran::add);
        if (state.equals("cancelled")) {
            later.cancel();
        }
        if (!state.equals("uncommitted")) {
            commit();
        }

        rewind(new OffsetValues(), () -> LongStream.range(0, inNextInit).forEach(this::everyTenFrom));

        assertThat(punctuations.hasMissedRebuild(node)).isEqualTo(isMissed);
    }

    private void everyTenFrom(long firstMs) {
        punctuations.schedule(node, PunctuationType.WALL_CLOCK_TIME, firstMs, OptionalLong.empty(), 10, ran::add);
    }

    private void commit() {
        punctuations.save(new OffsetValues(), false);
        punctuations.sealed();
        punctuations.committed();
    }

    private void rewind(OffsetValues saved, Runnable init) {
        punctuations.cancelAll(node);
        punctuations.rewound();
        punctuations.restore(saved, init);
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
