package io.streamwright.task.time;

import com.google.common.collect.Sets;
import com.google.common.math.LongMath;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.input.TableGate;
import io.streamwright.task.input.TaskTime;
import io.streamwright.task.input.TimeTable;
import io.streamwright.topology.SubTopology;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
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
    /** How often a task that needs samples must check the {@link UpstreamMonitor} for a new one. */
    public static final long POLL_INTERVAL_MS = UpstreamMonitor.SAMPLE_INTERVAL_MS / 2;

    private static final String STREAM_TIME = "stream-time";
    private static final String PUNCTUATION_OWED = "punctuation-owed";

    /** The minimum time between commits that only advance event time. A shorter idle time overrides it. */
    private static final long EMPTY_COMMIT_INTERVAL_MS = 250;

    /** The same if no result and no other task waits for that time. */
    private static final long UNAWAITED_COMMIT_INTERVAL_MS = 5_000;

    private final TaskId task;
    private final SubTopology subTopology;
    private final Map<TopicPartition, String> sources;
    private final List<InputQueue> queues;
    private final TaskTime taskTime;
    private final OperatorClocks clocks;
    private final UpstreamMonitor monitor;
    private final TimeFlow flow;
    private final Map<String, OutputProgress> outputs = new HashMap<>();

    /** For each input that the outputs wait for, the {@link InputProgress#idleAt} of the last complete pass. */
    private final Map<InputQueue, Long> confirmedIdleAt = new HashMap<>();

    private WatermarkLayout layout;
    private InputTimes inputs;
    /** Null until the operators are initialized, since only they know what they hold. */
    private @Nullable Needs needs;

    private UpstreamSample sample = UpstreamSample.NONE;
    /** The watermark of the last pass, up to which records advance stream time. */
    private long streamTimeLimitMs;

    private boolean hasOneWriter;
    private long newestMs;
    private long savedOffsetSum;
    private long openedAtMs = Long.MIN_VALUE;
    private boolean isAdvanceAwaited;
    private boolean canAdvance;
    private boolean transactionOpen;
    private boolean punctuationOwed;

    /**
     * Creates the event time of a task. Call {@link #rewind} to load the committed times before using it.
     *
     * @param sources by input partition, the name of the node that reads it
     */
    public EventTime(
            TaskId task,
            SubTopology subTopology,
            Map<TopicPartition, String> sources,
            Collection<InputQueue> queues,
            TaskTime taskTime,
            OperatorClocks clocks,
            UpstreamMonitor monitor) {
        this.task = task;
        this.subTopology = subTopology;
        this.sources = sources;
        this.queues = List.copyOf(queues);
        this.taskTime = taskTime;
        this.clocks = clocks;
        this.monitor = monitor;
        this.layout = monitor.layout();
        this.flow = layout.flow(task);
        this.inputs = new InputTimes(task, this.queues, sources, layout, new SavedTimes());
        Sets.intersection(flow.outputTopics(), layout.trackedTopics())
                .forEach(topic -> outputs.put(topic, new OutputProgress(topic)));
    }

    /** Calls {@code action} with each sink whose progress downstream tasks need, and with that progress. */
    public void forEachSink(BiConsumer<String, OutputProgress> action) {
        outputs.forEach((topic, output) -> flow.sinksOf(topic).forEach(sink -> action.accept(sink, output)));
    }

    /** Resets all times to their committed values. The input queues must have been reset first. */
    public void rewind(SavedTimes saved) {
        followLayout(saved);
        clocks.rewind(saved);
        newestMs = inputs.partitionTimeMs();
        outputs.values().forEach(output -> output.load(saved, Watermark.UNKNOWN));
        queues.forEach(queue -> confirmedIdleAt.put(queue, saved.get(idleKey(queue))));
        taskTime.advance(saved.get(STREAM_TIME, newestMs));
        punctuationOwed = saved.get(PUNCTUATION_OWED) != SavedTimes.NONE;
        savedOffsetSum = inputs.offsetSum();
        transactionOpen = false;
    }

    private void followLayout(SavedTimes saved) {
        layout = monitor.layout();
        inputs = new InputTimes(task, queues, sources, layout, saved);
        clocks.follow(flow, inputs.watermarkedSources(), layout.settings());
        streamTimeLimitMs = inputs.watermarkMs().isPresent() ? Watermark.UNKNOWN : Long.MAX_VALUE;
        hasOneWriter = watermarked()
                .allMatch(queue -> layout.writers(queue.partition().topic()).size() == 1);
        sample = UpstreamSample.NONE;
        needs = null;
        canAdvance = false;
    }

    private Needs needs() {
        if (needs == null) {
            Set<InputWatermark> awaited = new HashSet<>(inputs.readBy(inputs.watermarkedSources()));
            Stream.concat(
                            clocks.waitingNodes().stream().map(flow::upstreamSources),
                            outputs.keySet().stream().map(flow::sourcesOf))
                    .map(inputs::readBy)
                    .filter(merged -> merged.size() > 1)
                    .forEach(awaited::addAll);
            boolean passes = clocks.sharesNewest() || !clocks.waitingNodes().isEmpty() || inputs.advancesWhenIdle();
            boolean needsShifts = !outputs.isEmpty() && !flow.userProcessors().isEmpty();
            needs = new Needs(
                    awaited,
                    passes,
                    !awaited.isEmpty() || inputs.advancesWhenIdle() || needsShifts,
                    // Operators that emit every update need time only to drop late records and to expire state on disk.
                    clocks.holdsResults() || flow.buffersInMemory() || !outputs.isEmpty());
            if (needs.samples) {
                monitor.watch(sources.keySet());
            }
        }
        return needs;
    }

    /** Returns whether the task depends on the {@link UpstreamMonitor}; false until it has first polled. */
    public boolean needsSamples() {
        return needs != null && needs.samples;
    }

    /**
     * Picks up the latest progress of the task's inputs without blocking. It takes effect in the next commit.
     *
     * @param isUrgent whether something else than an operator's clock waits for time, such as a punctuation
     */
    public void poll(long nowMs, boolean isUrgent) {
        if (monitor.layout() != layout) {
            SavedTimes current = new SavedTimes();
            inputs.saveAll(current);
            followLayout(current);
        }
        if (!needs().samples) {
            return;
        }
        UpstreamSample latest = monitor.latest(nowMs, isUrgent || needs().urgently);
        boolean isNew = latest.reading().number() != sample.reading().number();
        boolean changed = latest.version() != sample.version() || (isNew && inputs.advancesWhenIdle());
        sample = latest;
        if (isNew) {
            inputs.update(sample);
            clocks.share(sample.shared());
        }
        boolean applied = inputs.apply();
        if (changed || (applied && hasMovedOffsets())) {
            previewPass(isUrgent);
        }
    }

    /** Finds out whether a pass would advance a time, and whether anything waits for that. */
    private void previewPass(boolean isUrgent) {
        inputs.feed(clocks);
        clocks.readSources();
        boolean hasNews = hasNewsForReaders();
        canAdvance =
                hasNews || (needs().passes && clocks.canAdvance()) || inputs.streamTimeMs() > taskTime.streamTime();
        isAdvanceAwaited = hasNews || isUrgent || clocks.wouldReleaseResults() || inputs.areSettled(needs().awaited);
    }

    private boolean hasNewsForReaders() {
        return outputs.keySet().stream().anyMatch(topic -> visitOutput(topic, OutputProgress::canAdvance))
                || confirming()
                        .anyMatch(input -> input.idleAt().isPresent()
                                && input.idleAt().getAsLong()
                                        != confirmedIdleAt.getOrDefault(input.queue(), SavedTimes.NONE));
    }

    @Override
    public boolean isAhead(InputQueue stream, InputQueue table, long timestamp) {
        String topic = table.partition().topic();
        InputWatermark rows = inputs.of(table);
        canAdvance |= rows.apply();
        return layout.trackedTopics().contains(topic)
                && rows.timeMs() < timestamp
                && !(layout.isOrdered(topic) && table.size() > 0 && table.nextTimestamp() >= timestamp)
                && stream.consumedOffset() >= rows.complete().endOffsets().getOrDefault(stream.partition(), 0L);
    }

    @Override
    public boolean hasUnreadInput(InputQueue table) {
        return sample.topic(table.partition().topic()).writersWithUnreadInput() > 0;
    }

    /** Returns whether a transaction is needed even without input: to emit results, punctuate or commit progress. */
    public boolean hasWork(long nowMs) {
        return clocks.isPaused()
                || punctuationOwed
                || (!transactionOpen && needsEmptyCommit(LongMath.saturatedSubtract(nowMs, openedAtMs)));
    }

    /** Tasks without records must not all commit at each step of the watermark, of which most close no window. */
    private boolean needsEmptyCommit(long elapsedMs) {
        long idleMs = layout.settings().idleMs();
        long unawaitedMs = idleMs == 0 ? 0 : UNAWAITED_COMMIT_INTERVAL_MS; // the test driver cannot wait
        return elapsedMs >= Math.min(EMPTY_COMMIT_INTERVAL_MS, idleMs)
                && (hasMovedOffsets() || (canAdvance && (isAdvanceAwaited || elapsedMs >= unawaitedMs)));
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
            if (timestamp > taskTime.inOrderTime() && isInOrder()) {
                taskTime.advanceInOrder(timestamp);
            }
            newestMs = Math.max(newestMs, timestamp);
        }
        taskTime.advance(Math.min(timestamp, streamTimeLimitMs));
    }

    /**
     * Returns whether no older record is expected behind one that is ahead of the watermark: it has the only writer, or it
     * is live. A live record arrives alone after the watermark has caught up, and only its own writer had unread input.
     */
    private boolean isInOrder() {
        return hasOneWriter
                || (newestMs <= taskTime.streamTime()
                        && !sample.topics().isEmpty()
                        && watermarked()
                                .allMatch(queue ->
                                        queue.size() == 0 && progress(queue).writersWithUnreadInput() <= 1));
    }

    private Stream<InputQueue> watermarked() {
        return queues.stream()
                .filter(queue -> layout.hasWatermark(queue.partition().topic()));
    }

    private TopicProgress progress(InputQueue queue) {
        return sample.topic(queue.partition().topic());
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
            advanceOutputs();
        }
        canAdvance = false;
        savedOffsetSum = inputs.offsetSum();
        transactionOpen = false;
    }

    private void advanceOutputs() {
        inputs.feed(clocks);
        clocks.readSources();
        outputs.keySet()
                .forEach(topic -> visitOutput(topic, (output, sinks, timeMs) -> {
                    output.advance(sinks, timeMs);
                    return true;
                }));
        confirming()
                .forEach(input ->
                        confirmedIdleAt.put(input.queue(), input.idleAt().orElse(SavedTimes.NONE)));
    }

    /** Calls a visitor with the time of a topic's sinks, and returns its result; false if no input reaches them. */
    private boolean visitOutput(String topic, OutputVisitor visitor) {
        OutputProgress output = Objects.requireNonNull(outputs.get(topic));
        Watermark sinks = null;
        long parentMs = Watermark.UNKNOWN;
        for (String name : flow.sinksOf(topic)) {
            sinks = NodeTime.both(sinks, clocks.node(name).input());
            parentMs = Math.max(parentMs, clocks.node(name).parentMs());
        }
        long sharedMs = clocks.sharesNewest() ? sample.topic(topic).input().newestMs() : Watermark.UNKNOWN;
        return sinks != null && visitor.visit(output, sinks, sinks.timeOf(output.newestMs(), sharedMs, parentMs));
    }

    /** Returns the inputs whose idleness the task must confirm before downstream tasks stop waiting for it. */
    private Stream<InputWatermark> confirming() {
        return outputs.isEmpty() ? Stream.empty() : needs().awaited.stream();
    }

    private static String idleKey(InputQueue queue) {
        return InputProgress.idleKey(queue.partition().topic());
    }

    /** Returns the times to save in the offset metadata of the partition that {@code queue} buffers. */
    public SavedTimes save(InputQueue queue) {
        SavedTimes saved = saveProgress(queue, inputs.watermarkMs());
        clocks.saveTimes(saved);
        return saved;
    }

    /** Like {@link #save}, but the only entries whose number depends on the topology are those of the {@link #table}. */
    public SavedTimes saveCompact(InputQueue queue) {
        SavedTimes saved = saveProgress(queue, OptionalLong.empty());
        OperatorClocks.markTimesOmitted(saved);
        OutputProgress.saveLatest(outputs.values(), saved);
        return saved;
    }

    public TimeTable table() {
        return flow.table();
    }

    private SavedTimes saveProgress(InputQueue queue, OptionalLong inputMs) {
        SavedTimes saved = new SavedTimes();
        inputs.of(queue).save(saved);
        clocks.save(saved);
        if (needs().passes || !outputs.isEmpty()) {
            clocks.saveShifts(saved);
        }
        OutputProgress.renumber(outputs.values());
        outputs.values().forEach(output -> output.save(saved, inputMs));
        if (confirming().anyMatch(inputs.of(queue)::equals)) {
            saved.put(idleKey(queue), confirmedIdleAt.getOrDefault(queue, SavedTimes.NONE));
        }
        if (taskTime.streamTime() != inputs.partitionTimeMs()) {
            saved.put(STREAM_TIME, taskTime.streamTime());
        }
        if (punctuationOwed) {
            saved.put(PUNCTUATION_OWED, 1);
        }
        return saved;
    }

    /**
     * Returns whether time cannot advance without new records, and no due result or punctuation is outstanding. {@link
     * #sampleVersion} tells how recent that knowledge is.
     */
    public boolean isSettled() {
        return !clocks.isPaused() && !punctuationOwed && !canAdvance && inputs.areSettled(needs().awaited);
    }

    /** Returns the version of the last sample that this task has seen; {@link Long#MAX_VALUE} if its time needs none. */
    public long sampleVersion() {
        return needs().awaited.isEmpty() ? Long.MAX_VALUE : sample.version();
    }

    /** Returns the current times and what holds them back. */
    public TimeStatus status() {
        return new TimeStatus(
                taskTime.streamTime(),
                inputs.watermarkMs().orElse(Watermark.UNKNOWN),
                clocks.firstPending(subTopology::label),
                slowestWriter(TopicProgress::lagging),
                slowestWriter(TopicProgress::silent).filter(writer -> !inputs.areSettled(needs().awaited)),
                sample.failure()
                        .or(() -> watermarked()
                                .flatMap(queue -> progress(queue).failure().stream())
                                .findFirst()));
    }

    private Optional<TimeStatus.Writer> slowestWriter(Function<TopicProgress, Optional<TimeStatus.Writer>> ofTopic) {
        return watermarked()
                .flatMap(queue -> ofTopic.apply(progress(queue)).stream())
                .min(Comparator.comparingLong(TimeStatus.Writer::timeMs));
    }

    /**
     * The parts of the mechanism that a task uses. A task without any pays nothing.
     *
     * @param awaited the inputs that hold time back until they advance or are idle
     * @param passes whether each commit runs a pass
     * @param samples whether it needs samples
     * @param urgently whether results, memory or downstream tasks wait for those
     */
    private record Needs(Set<InputWatermark> awaited, boolean passes, boolean samples, boolean urgently) {}

    private interface OutputVisitor {
        boolean visit(OutputProgress output, Watermark sinks, long sinksMs);
    }
}
