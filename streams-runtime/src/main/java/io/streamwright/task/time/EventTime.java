package io.streamwright.task.time;

import com.google.common.collect.Sets;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.input.TaskTime;
import io.streamwright.task.time.UpstreamSample.WriterState;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Propagates event time through one task: from its input partitions to its operators, and on to the repartition topics
 * that it writes.
 *
 * <p>Confined to the task's thread. All of its state commits with the offsets.
 */
public final class EventTime {
    /**
     * How often a task that depends on the event-time progress of upstream tasks must check the {@link UpstreamMonitor}
     * for updates.
     */
    public static final long POLL_INTERVAL_MS = UpstreamMonitor.SAMPLE_INTERVAL_MS / 2;

    private static final String STREAM_TIME = "stream-time";
    private static final String PUNCTUATION_OWED = "punctuation-owed";

    /**
     * The minimum time between the commits of a task that has no records to process and commits only to advance event
     * time. A shorter watermark idle time overrides it.
     */
    private static final long EMPTY_COMMIT_INTERVAL_MS = 250;

    private final TaskId task;
    private final SubTopology subTopology;
    private final Map<TopicPartition, String> sources;
    private final List<InputQueue> queues;
    private final TaskTime taskTime;
    private final OperatorClocks clocks;
    private final UpstreamMonitor monitor;
    private final Map<String, OutputProgress> outputs = new HashMap<>();

    private WatermarkLayout layout;
    private InputTimes inputs;
    private InputFloors floors;
    private boolean mayBeThrottled;
    private boolean hasOneWriter;
    private long observedMs;
    private UpstreamSample sample = UpstreamSample.NONE;
    private long savedOffsetSum;
    private long nextEmptyCommitMs = Long.MIN_VALUE;
    private boolean transactionOpen;
    private boolean punctuationOwed;

    /**
     * Creates the event-time tracking of a task. Call {@link #rewind} to load the committed times before using it.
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
        this.inputs = new InputTimes(task, this.queues, layout, monitor.settings(), new SavedTimes());
        this.floors = new InputFloors(layout.flow(task), inputs, clocks, this::inputsOf);
        Sets.intersection(layout.flow(task).outputTopics(), layout.trackedTopics())
                .forEach(topic -> outputs.put(topic, new OutputProgress(topic)));
    }

    /**
     * Calls {@code action} for each repartition sink whose event-time progress downstream tasks need, with the sink's
     * name and the tracker to which it must report the timestamps that it writes.
     */
    public void forEachSink(BiConsumer<String, OutputProgress> action) {
        outputs.forEach(
                (topic, output) -> layout.flow(task).sinksOf(topic).forEach(sink -> action.accept(sink, output)));
    }

    /**
     * Resets stream time, watermarks and operator clocks to their committed values. The input queues must have been
     * reset first.
     */
    public void rewind(SavedTimes saved) {
        followLayout(saved);
        clocks.rewind(saved);
        outputs.values().forEach(output -> output.load(saved));
        observedMs = highestPartitionTime();
        taskTime.advance(saved.get(STREAM_TIME, observedMs));
        punctuationOwed = saved.get(PUNCTUATION_OWED) != SavedTimes.NONE;
        savedOffsetSum = offsetSum();
        transactionOpen = false;
    }

    private void followLayout(SavedTimes saved) {
        layout = monitor.layout();
        inputs = new InputTimes(task, queues, layout, monitor.settings(), saved);
        floors = new InputFloors(layout.flow(task), inputs, clocks, this::inputsOf);
        sample = UpstreamSample.NONE;
        hasOneWriter = queues.stream()
                .map(queue -> queue.partition().topic())
                .filter(layout::hasWatermark)
                .allMatch(topic -> layout.writers(topic).size() == 1);
        mayBeThrottled = outputs.keySet().stream()
                .flatMap(topic -> layout.writers(topic).stream())
                .anyMatch(writer -> writer.task().equals(task) && layout.mayThrottle(writer));
        if (inputs.hasWatermarks()) {
            for (TopologyNode node : subTopology.nodes()) {
                TimeFlow flow = layout.flow(task);
                Set<String> scope = flow.clockScope(node.name());
                Set<String> upstream = flow.upstreamSources(node.name());
                int[] ofStores = inputsOf(flow.scope(node.name()));
                int[] ofClocks = inputsOf(scope);
                int[] own = inputsOf(upstream);
                int[] shared = inputsOf(Sets.difference(scope, upstream));
                clocks.node(node.name())
                        .follow(
                                () -> inputs.leadMs(ofStores),
                                () -> inputs.leadMs(ofClocks),
                                () -> inputs.leadMs(own, shared) > 0);
            }
        }
    }

    private int[] inputsOf(Collection<String> sourceNodes) {
        return IntStream.range(0, queues.size())
                .filter(input ->
                        sourceNodes.contains(sources.get(queues.get(input).partition())))
                .toArray();
    }

    public boolean needsSamples() {
        return mayBeThrottled || inputs.needsSamples();
    }

    /**
     * Picks up how far in event time the upstream tasks, including newly added ones, have written this task's input. It
     * does not block, and the new times take effect at a later commit.
     *
     * @param punctuates whether the task has a stream-time punctuation
     */
    public void poll(long nowMs, boolean punctuates) {
        if (monitor.layout() != layout) {
            SavedTimes current = new SavedTimes();
            IntStream.range(0, queues.size()).forEach(input -> inputs.save(input, current));
            followLayout(current);
        }
        UpstreamSample latest = needsSamples() ? monitor.latest(nowMs, punctuates || isTimeAwaited()) : sample;
        if (latest.timeMs() > sample.timeMs()) {
            sample = latest;
            inputs.update(sample);
            floors.update(sample);
        }
    }

    /**
     * Returns whether results, memory or downstream tasks wait for this task's time. Operators that emit every update
     * need it only to drop late records and to expire state on disk.
     */
    private boolean isTimeAwaited() {
        return clocks.holdsResults() || layout.flow(task).buffersInMemory() || !outputs.isEmpty();
    }

    /**
     * Returns whether the task must take no input, because an operator still has results to emit or the task is too far
     * ahead of the other writers of its repartition topic.
     */
    public boolean blocksInput() {
        return clocks.isPaused() || sample.throttled().contains(task);
    }

    /**
     * Returns whether a transaction is needed even without input: to emit remaining results, run a punctuation, or
     * commit a new watermark or offset.
     */
    public boolean hasWork(long nowMs) {
        return clocks.isPaused()
                || punctuationOwed
                || (!transactionOpen && nowMs >= nextEmptyCommitMs && needsCommit());
    }

    private boolean needsCommit() {
        return canAdvance() || hasMovedOffsets();
    }

    /**
     * Returns whether input offsets have moved since the last commit started. Offsets that moved only past transaction
     * markers and aborted records must be committed too. Otherwise other tasks would take those for unread input, and a
     * restart would take them for lost input once retention has deleted them.
     */
    public boolean hasMovedOffsets() {
        return offsetSum() != savedOffsetSum;
    }

    private boolean canAdvance() {
        return inputs.canAdvance() || floors.canAdvance();
    }

    /** Notes that a transaction is open, whose commit will advance time. */
    public void transactionOpened(long nowMs) {
        if (!transactionOpen) {
            monitor.noteActivity(nowMs);
        }
        transactionOpen = true;
        nextEmptyCommitMs =
                nowMs + Math.min(EMPTY_COMMIT_INTERVAL_MS, monitor.settings().idleMs());
    }

    /** Advances the task's stream time for a record that was just taken. */
    public void onRecord(long timestamp) {
        if (!inputs.hasWatermarks()) {
            taskTime.advance(timestamp);
        } else if (timestamp > taskTime.streamTime()) {
            if (hasOneWriter || (observedMs <= taskTime.streamTime() && !hasBacklog())) {
                taskTime.advanceInOrder(timestamp);
            }
            observedMs = Math.max(observedMs, timestamp);
            taskTime.advance(inputs.streamTimeMs());
        }
    }

    /**
     * Returns whether older records may follow the first one that arrives after the watermark has caught up. A live
     * record arrives alone, and only the task that forwards it can have had unread input.
     */
    private boolean hasBacklog() {
        return sample.writers().isEmpty()
                || queues.stream()
                        .anyMatch(queue -> queue.size() > 0
                                && layout.hasWatermark(queue.partition().topic()))
                || watermarkedTopics().anyMatch(topic -> sample.writersOf(topic).tasksWithUnreadInput() > 1);
    }

    /**
     * Returns whether the last commit advanced stream time so that a punctuation is due but has not run yet, and clears
     * that flag.
     */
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
        if (clocks.isPaused() || canAdvance()) {
            if (!clocks.isPaused()) {
                inputs.advance();
            }
            floors.advance();
            long nextMs = nextStreamTimeMs();
            clocks.pass(nextMs, visitNodes, node -> punctuateNode.accept(node, nextMs));
            if (!clocks.isPaused()) {
                // Only now, or tables with a time to live would drop the results of the pass.
                taskTime.advance(nextMs);
            }
            punctuationOwed = isPunctuationDue.test(taskTime.streamTime());
        } else {
            visitNodes.run();
        }
        if (!clocks.isPaused()) {
            outputs.forEach(this::advanceOutput);
        }
        savedOffsetSum = offsetSum();
        transactionOpen = false;
    }

    private long nextStreamTimeMs() {
        long timeMs = Math.max(taskTime.streamTime(), inputs.streamTimeMs());
        long floorMs = inputs.taskFloorMs();
        return floorMs == Long.MAX_VALUE ? timeMs : Math.max(timeMs, floorMs);
    }

    private void advanceOutput(String topic, OutputProgress output) {
        TimeFlow flow = layout.flow(task);
        int[] feeding = inputsOf(flow.sourcesOf(topic));
        long belowWrittenMs = 0;
        long belowReceivedMs = 0;
        long floorMs = Long.MAX_VALUE;
        for (String name : flow.sinksOf(topic)) {
            OperatorClocks.Node sink = clocks.node(name);
            belowWrittenMs = Math.max(belowWrittenMs, sink.heldBackMs(output.maxTimestamp()));
            belowReceivedMs = Math.max(belowReceivedMs, sink.heldBackMs(Long.MAX_VALUE));
            floorMs = Math.min(floorMs, sink.floorMs());
        }
        output.advance(inputs.leadMs(feeding), belowWrittenMs, belowReceivedMs, floorMs, inputs.watermarkMs(feeding));
    }

    /**
     * Returns the event-time state to save in the committed offset metadata of the partition that {@code queue}
     * buffers.
     */
    public SavedTimes save(InputQueue queue, SavedDetail detail) {
        SavedTimes saved = new SavedTimes();
        inputs.save(queues.indexOf(queue), saved);
        clocks.save(saved, detail == SavedDetail.ALL);
        if (detail == SavedDetail.ALL) {
            floors.save(saved);
        }
        if (detail != SavedDetail.INPUTS_ONLY) {
            outputs.values().forEach(output -> output.save(saved));
        }
        if (taskTime.streamTime() != highestPartitionTime()) {
            saved.put(STREAM_TIME, taskTime.streamTime());
        }
        if (punctuationOwed) {
            saved.put(PUNCTUATION_OWED, 1);
        }
        return saved;
    }

    /**
     * Returns whether event time has caught up with all records that upstream tasks are known to have written, and no
     * due result or punctuation is outstanding. {@link #sampleVersion} tells how recent that knowledge is.
     */
    public boolean isSettled() {
        return !clocks.isPaused() && !punctuationOwed && inputs.isSettled() && !floors.canAdvance();
    }

    /**
     * Returns the sequence number of the last reading of upstream tasks' event-time progress ({@link UpstreamSample})
     * that this task has seen; {@link Long#MAX_VALUE} if its time does not depend on upstream tasks.
     */
    public long sampleVersion() {
        return inputs.hasWatermarks() ? sample.version() : Long.MAX_VALUE;
    }

    /** Returns the current times and what holds them back. */
    public TimeStatus status() {
        long watermarkMs = inputs.watermarkMs(IntStream.range(0, queues.size()).toArray());
        return new TimeStatus(
                taskTime.streamTime(),
                watermarkMs == Long.MAX_VALUE ? SavedTimes.NONE : watermarkMs,
                clocks.firstPending(subTopology::label),
                slowestWriter(watermarkedTopics(), TopicWriters::lagging),
                slowestWriter(watermarkedTopics(), TopicWriters::silent).filter(writer -> !inputs.isSettled()),
                sample.throttled().contains(task)
                        ? slowestWriter(outputs.keySet().stream(), TopicWriters::slowestOfAll)
                        : Optional.empty());
    }

    private Stream<String> watermarkedTopics() {
        return queues.stream().map(queue -> queue.partition().topic()).filter(layout::hasWatermark);
    }

    private Optional<TimeStatus.Writer> slowestWriter(
            Stream<String> topics, Function<TopicWriters, Optional<WriterState>> slowestOfTopic) {
        return topics.flatMap(
                        topic -> slowestOfTopic.apply(sample.writersOf(topic)).map(writer -> writer.of(topic)).stream())
                .min(Comparator.comparingLong(TimeStatus.Writer::timeMs));
    }

    private long highestPartitionTime() {
        return queues.stream().mapToLong(InputQueue::partitionTime).max().orElse(TaskTime.UNKNOWN);
    }

    private long offsetSum() {
        long sum = 0;
        for (InputQueue queue : queues) { // no stream: every idle task calls this in each round
            sum += queue.consumedOffset();
        }
        return sum;
    }
}
