package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.input.TableGate;
import io.streamwright.task.input.TaskTime;
import io.streamwright.task.input.TimeTable;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Propagates event time through one task: from its input partitions to its operators, and on to the repartition topics
 * that it writes.
 *
 * <p><b>Invariant:</b> a node's time never decreases, and never exceeds the stream time that a record still to come would
 * have met there with one partition, unless that record's source was idle.
 *
 * <p>Confined to the task's thread. All of its state commits with the offsets.
 */
public final class EventTime implements TableGate.Upstream {
    /** How often a task that needs readings must {@link #poll}. */
    public static final long POLL_INTERVAL_MS = UpstreamMonitor.INTERVAL_MS / 2;

    private static final String STREAM_TIME = "stream-time";
    private static final String PUNCTUATION_OWED = "punctuation-owed";

    /** The minimum time between commits that only advance event time. A shorter idle time overrides it. */
    private static final long EMPTY_COMMIT_INTERVAL_MS = 250;

    /** The same if no result and no other task waits for that time. Most steps of a watermark close no window. */
    private static final long UNAWAITED_COMMIT_INTERVAL_MS = 5_000;

    private final TaskId task;
    private final Map<InputQueue, String> sources;
    private final TaskTime taskTime;
    private final OperatorClocks clocks;
    private final UpstreamMonitor monitor;
    private final TimeFlow flow;
    private final OutputTimes outputs;

    private WatermarkLayout layout;
    private InputTimes inputs;
    /** Null until the operators are initialized, since only they know what they hold. */
    private @Nullable Needs needs;

    private Progress progress = Progress.NONE;
    /** The watermark of the last pass, up to which records advance stream time. */
    private long streamTimeLimitMs;

    private long newestMs;
    private long savedOffsetSum;
    private long openedAtMs = Long.MIN_VALUE;
    private Advance next = Advance.NONE;
    private boolean transactionOpen;
    private boolean punctuationOwed;

    /**
     * Creates the event time of a task. Call {@link #rewind} to load the committed times before using it.
     *
     * @param sources by input queue, the name of the node that reads it
     */
    public EventTime(
            TaskId task,
            Map<InputQueue, String> sources,
            TaskTime taskTime,
            OperatorClocks clocks,
            UpstreamMonitor monitor) {
        this.task = task;
        this.sources = sources;
        this.taskTime = taskTime;
        this.clocks = clocks;
        this.monitor = monitor;
        this.layout = monitor.layout();
        this.flow = layout.flow(task);
        this.inputs = new InputTimes(task, sources, layout, new SavedTimes());
        this.outputs = new OutputTimes(layout.outputs(task), flow, clocks);
    }

    /** Calls {@code action} with each sink whose progress downstream tasks need, and a receiver of its timestamps. */
    public void forEachSink(BiConsumer<String, LongConsumer> action) {
        outputs.forEachSink(action);
    }

    /** Resets all times to their committed values. The input queues must have been reset first. */
    public void rewind(SavedTimes saved) {
        followLayout(saved);
        clocks.rewind(saved);
        outputs.rewind(saved);
        newestMs = inputs.partitionTimeMs();
        taskTime.advance(saved.get(STREAM_TIME, newestMs));
        punctuationOwed = saved.get(PUNCTUATION_OWED) != SavedTimes.NONE;
        savedOffsetSum = inputs.offsetSum();
        transactionOpen = false;
    }

    private void followLayout(SavedTimes saved) {
        layout = monitor.layout();
        inputs = new InputTimes(task, sources, layout, saved);
        clocks.follow(flow, inputs.watermarkedSources(), layout.settings());
        streamTimeLimitMs = inputs.watermarkMs().isPresent() ? Watermark.UNKNOWN : Long.MAX_VALUE;
        progress = Progress.NONE;
        needs = null;
        next = Advance.NONE;
    }

    private Needs needs() {
        if (needs == null) {
            Set<InputWatermark> awaited = new HashSet<>(inputs.readBy(inputs.watermarkedSources()));
            Stream.concat(
                            clocks.waitingNodes().stream().map(flow.sources()::get),
                            layout.outputs(task).stream().map(flow::sourcesOf))
                    .map(inputs::readBy)
                    .filter(merged -> merged.size() > 1)
                    .forEach(awaited::addAll);
            boolean needsShifts = !outputs.isEmpty() && !flow.userProcessors().isEmpty();
            needs = new Needs(
                    awaited,
                    outputs.isEmpty() ? Set.of() : awaited,
                    clocks.sharesNewest() || !clocks.waitingNodes().isEmpty() || inputs.advancesWhenIdle(),
                    !awaited.isEmpty() || inputs.advancesWhenIdle() || needsShifts,
                    // Operators that emit every update need time only to drop late records and to expire state on disk.
                    clocks.holdsResults() || flow.buffersInMemory() || !outputs.isEmpty());
            if (needs.readings) {
                sources.keySet().forEach(queue -> monitor.watch(queue.partition()));
            }
        }
        return needs;
    }

    /** Returns whether the task depends on the {@link UpstreamMonitor}; false until it has first polled. */
    public boolean needsReadings() {
        return needs != null && needs.readings;
    }

    /**
     * Picks up the latest progress of the task's inputs without blocking. It takes effect in the next commit.
     *
     * @param isUrgent whether something else than an operator's clock waits for time, such as a punctuation
     */
    public void poll(long nowMs, boolean isUrgent) {
        if (monitor.layout() != layout) {
            SavedTimes current = new SavedTimes();
            sources.keySet().forEach(queue -> inputs.of(queue).save(current, true));
            followLayout(current);
        }
        if (!needs().readings) {
            return;
        }
        Progress latest = monitor.latest(nowMs, isUrgent || needs().urgently);
        boolean isNew = latest.reading().number() != progress.reading().number();
        boolean changed = latest.version() != progress.version() || (isNew && inputs.advancesWhenIdle());
        progress = latest;
        if (isNew) {
            inputs.update(progress);
            clocks.share(progress.shared());
        }
        boolean applied = inputs.apply();
        if (changed || (applied && hasMovedOffsets())) {
            next = previewPass(isUrgent);
        }
    }

    private Advance previewPass(boolean isUrgent) {
        inputs.feed(clocks);
        clocks.readSources();
        if (outputs.canAdvance(progress) || needs().confirmed.stream().anyMatch(InputWatermark::canConfirm)) {
            return Advance.AWAITED;
        }
        if (!(needs().passes && clocks.canAdvance()) && inputs.streamTimeMs() <= taskTime.streamTime()) {
            return Advance.NONE;
        }
        boolean isAwaited = isUrgent || clocks.wouldReleaseResults() || inputs.areSettled(needs().awaited);
        return isAwaited ? Advance.AWAITED : Advance.UNAWAITED;
    }

    @Override
    public boolean isAhead(InputQueue stream, InputQueue table, long timestamp) {
        WatermarkLayout.Topic topic = layout.topics().get(table.partition().topic());
        return topic != null
                && !(topic.isOrdered() && table.size() > 0 && table.nextTimestamp() >= timestamp)
                && inputs.of(table).mayLackRows(stream, timestamp);
    }

    @Override
    public boolean hasUnreadInput(InputQueue table) {
        return inputs.of(table).topic().writersWithUnreadInput() > 0;
    }

    /** Returns whether a transaction is needed even without input: to emit results, punctuate or commit progress. */
    public boolean hasWork(long nowMs) {
        long elapsedMs = LongMath.saturatedSubtract(nowMs, openedAtMs);
        long idleMs = layout.settings().pacesCommits() ? layout.settings().idleMs() : 0;
        boolean isDue = next == Advance.AWAITED
                || (next == Advance.UNAWAITED && (idleMs == 0 || elapsedMs >= UNAWAITED_COMMIT_INTERVAL_MS));
        boolean mayCommit = !transactionOpen && elapsedMs >= Math.min(EMPTY_COMMIT_INTERVAL_MS, idleMs);
        return clocks.isPaused() || punctuationOwed || (mayCommit && (isDue || hasMovedOffsets()));
    }

    /**
     * Returns whether input offsets have moved since the last commit started. Offsets that moved only past transaction
     * markers and aborted records must be committed too. Otherwise other tasks would take those for unread input, and a
     * restart would take them for lost input once retention has deleted them.
     */
    public boolean hasMovedOffsets() {
        return inputs.offsetSum() != savedOffsetSum;
    }

    /** Notes that a transaction is open, whose commit will advance time. */
    public void transactionOpened(long nowMs) {
        if (!transactionOpen) {
            monitor.noteActivity(nowMs);
        }
        transactionOpen = true;
        openedAtMs = nowMs;
    }

    /** Advances the task's stream time for a record that was just taken. */
    public void onRecord(long timestamp) {
        if (timestamp > streamTimeLimitMs) {
            if (timestamp > taskTime.inOrderTime()
                    && inputs.isInOrder(newestMs <= taskTime.streamTime()
                            && !progress.topics().isEmpty())) {
                taskTime.advanceInOrder(timestamp);
            }
            newestMs = Math.max(newestMs, timestamp);
        }
        taskTime.advance(Math.min(timestamp, streamTimeLimitMs));
    }

    /** Advances the task's stream time to just before the next record, so that the timers up to there fire first. */
    public void approach(long timestamp) {
        taskTime.advance(Math.min(timestamp - 1, streamTimeLimitMs));
    }

    /** Returns whether the last commit made a punctuation due that has not run yet, and clears that flag. */
    public boolean takeOwedPunctuation() {
        boolean owed = punctuationOwed;
        punctuationOwed = false;
        return owed;
    }

    /**
     * Advances the task's event time at the start of a commit as far as its inputs allow, and lets the operators emit
     * their cached and due results.
     *
     * @param visitNodes advances each node's event time and flushes its cache, parents first
     * @param punctuateNode runs the named processor's punctuations that are due at a stream time
     * @param isPunctuationDue tells whether a punctuation is due at a stream time
     */
    public void advance(Runnable visitNodes, ObjLongConsumer<String> punctuateNode, LongPredicate isPunctuationDue) {
        inputs.apply();
        if (needs().passes || clocks.isPaused()) {
            inputs.feed(clocks);
            long nextMs = Math.max(taskTime.streamTime(), inputs.streamTimeMs());
            clocks.pass(nextMs, visitNodes, node -> punctuateNode.accept(node, nextMs));
            if (!clocks.isPaused()) {
                // Only now, or tables with a time to live would drop the results of the pass.
                taskTime.advance(nextMs);
                streamTimeLimitMs = inputs.watermarkMs().orElse(Long.MAX_VALUE);
            }
            punctuationOwed = isPunctuationDue.test(taskTime.streamTime());
        } else {
            visitNodes.run();
        }
        if (!clocks.isPaused() && !outputs.isEmpty()) {
            inputs.feed(clocks);
            clocks.readSources();
            outputs.advance(progress);
            needs().confirmed.forEach(InputWatermark::confirm);
        }
        next = Advance.NONE;
        savedOffsetSum = inputs.offsetSum();
        transactionOpen = false;
    }

    /**
     * Returns the times to save in the offset metadata of the partition that {@code queue} buffers.
     *
     * @param compact whether the only entries whose number depends on the topology must be those of the {@link #table}
     */
    public SavedTimes save(InputQueue queue, boolean compact) {
        SavedTimes saved = new SavedTimes();
        inputs.of(queue).save(saved, needs().confirmed.contains(inputs.of(queue)));
        clocks.save(saved, !compact, needs().passes || !outputs.isEmpty());
        long latest = outputs.save(saved, compact ? OptionalLong.empty() : inputs.watermarkMs());
        if (compact) {
            saved.put(WriterProgress.LATEST, latest);
        }
        if (taskTime.streamTime() != inputs.partitionTimeMs()) {
            saved.put(STREAM_TIME, taskTime.streamTime());
        }
        if (punctuationOwed) {
            saved.put(PUNCTUATION_OWED, 1);
        }
        return saved;
    }

    public TimeTable table() {
        return flow.table();
    }

    /** Returns whether, as of {@link #progressVersion}, nothing is due and time cannot advance without new records. */
    public boolean isSettled() {
        return !clocks.isPaused()
                && !clocks.isBusy()
                && !punctuationOwed
                && next == Advance.NONE
                && inputs.areSettled(needs().awaited);
    }

    /** Returns the version of the last progress that this task has seen; {@link Long#MAX_VALUE} if its time needs none. */
    public long progressVersion() {
        return needs().awaited.isEmpty() ? Long.MAX_VALUE : progress.version();
    }

    /** Returns the current times and what holds them back, with the names that {@code labels} gives to nodes. */
    public TimeStatus status(UnaryOperator<String> labels) {
        Comparator<TimeStatus.Writer> byTime = Comparator.comparingLong(TimeStatus.Writer::timeMs);
        return new TimeStatus(
                taskTime.streamTime(),
                inputs.watermarkMs().orElse(Watermark.UNKNOWN),
                clocks.firstPending(labels),
                inputs.topics().flatMap(topic -> topic.lagging().stream()).min(byTime),
                inputs.topics()
                        .flatMap(topic -> topic.silent().stream())
                        .min(byTime)
                        .filter(writer -> !inputs.areSettled(needs().awaited)),
                progress.failure()
                        .or(() -> inputs.topics()
                                .flatMap(topic -> topic.failure().stream())
                                .findFirst()));
    }

    /** Whether a pass would advance a time, and whether a result, a punctuation or another task waits for that. */
    private enum Advance {
        NONE,
        UNAWAITED,
        AWAITED
    }

    /**
     * The parts of the mechanism that a task uses. A task without any pays nothing.
     *
     * @param awaited the inputs that hold time back until they advance or are idle
     * @param confirmed the inputs whose idleness the task must confirm before downstream tasks stop waiting for it
     * @param passes whether each commit runs a pass
     * @param urgently whether results, memory or downstream tasks wait for the readings
     */
    private record Needs(
            Set<InputWatermark> awaited,
            Set<InputWatermark> confirmed,
            boolean passes,
            boolean readings,
            boolean urgently) {}
}
