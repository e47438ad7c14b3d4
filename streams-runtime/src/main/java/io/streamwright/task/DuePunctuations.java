package io.streamwright.task;

import io.streamwright.metrics.SampledTimer;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.task.fault.PoisonSearch;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.Setbacks;
import io.streamwright.task.graph.GraphNode;
import io.streamwright.task.graph.Punctuations;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.transaction.LogCallFailedException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Runs the punctuations of a task that are due. Confined to the task's thread. */
final class DuePunctuations {
    final SampledTimer timer = new SampledTimer();

    private final TaskContext context;
    private final Punctuations scheduled;
    private final RecordFaults faults;
    private final BooleanSupplier holdsWallClock;

    DuePunctuations(TaskContext context, RecordFaults faults, BooleanSupplier holdsWallClock) {
        this.holdsWallClock = holdsWallClock;
        this.context = context;
        this.scheduled = context.punctuations();
        this.faults = faults;
    }

    /** Returns in how many milliseconds the next wall-clock punctuation is due; {@link Long#MAX_VALUE} if there is none. */
    long untilWallClockMs() {
        long dueMs = scheduled.nextWallClockMs();
        return dueMs == Long.MAX_VALUE || holdsWallClock.getAsBoolean()
                ? Long.MAX_VALUE
                : Math.max(0, dueMs - context.environment().clock().nowMs());
    }

    void byWallClock() {
        Setbacks setbacks = context.setbacksIfAny();
        boolean yields = setbacks != null && setbacks.search().takeSuspectsTurn();
        if (!yields && untilWallClockMs() == 0) {
            long nowMs = context.environment().clock().nowMs();
            punctuate(PunctuationType.WALL_CLOCK_TIME, nowMs, _ -> true);
        }
    }

    void byStreamTime() {
        long streamTime = context.time().streamTime();
        if (scheduled.isStreamTimeDue(streamTime) && context.clocks().mayContinue()) {
            punctuate(
                    PunctuationType.STREAM_TIME,
                    streamTime,
                    node -> !context.work().isHeld(node));
        }
    }

    /**
     * Runs one processor's due stream-time punctuations during a commit. Event time advances downstream only
     * afterwards, so the records that they forward are not late there.
     */
    void inPass(String processor, long streamTime) {
        if (scheduled.isStreamTimeDue(streamTime)) {
            context.time().punctuatingAt(streamTime);
            punctuate(
                    PunctuationType.STREAM_TIME,
                    streamTime,
                    node -> node.name().equals(processor) && !context.work().isHeld(node));
            context.cursor().enterWithoutRecord(context.workTimeMs());
        }
    }

    private void punctuate(PunctuationType type, long time, Predicate<GraphNode> nodes) {
        long effectsBefore = context.cursor().effects();
        try {
            scheduled.punctuate(type, time, nodes, this::run);
        } catch (LogCallFailedException failure) {
            throw failure.thrownIn(PoisonSearch.NO_RECORD);
        }
        Setbacks setbacks = context.setbacksIfAny();
        if (setbacks != null && context.cursor().effects() != effectsBefore) {
            setbacks.search().punctuated(type);
        }
    }

    private void run(GraphNode node, Punctuator punctuator, long time) {
        context.cursor().enterWithoutRecord(time);
        context.cursor().moveTo(node);
        try {
            long start = timer.start();
            punctuator.punctuate(time);
            timer.stop(start);
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            faults.unpunctuated(context.faultContext(node), e);
        }
        faults.check();
        context.cursor().moveTo(null);
    }
}
