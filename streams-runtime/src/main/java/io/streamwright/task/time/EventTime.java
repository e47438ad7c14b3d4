package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.AheadRecords;
import io.streamwright.task.input.CatchUp;
import io.streamwright.task.input.InputLimits;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.Orders;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.input.TableGate;
import io.streamwright.task.input.TaskTime;
import io.streamwright.task.input.TimeTable;
import io.streamwright.topology.OperatorWork;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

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
    /** How often a task that needs readings must {@link #poll}, unless the application is idle. */
    static final long POLL_INTERVAL_MS = UpstreamMonitor.INTERVAL_MS / 2;

    static final String STREAM_TIME = "stream-time";

    /** The minimum time between commits that only run a pass. A shorter idle time overrides it. */
    private static final long URGENT_PASS_MS = 250;

    /** The same if no result and no other task waits for the pass. Most steps of a watermark close no window. */
    private static final long OTHER_PASS_MS = 5_000;

    private final TaskId task;
    private final Map<TopicPartition, String> sources;
    private final Collection<InputQueue> queues;
    private final TaskTime taskTime;
    private final OperatorClocks clocks;
    private final UpstreamMonitor monitor;
    private final TimedNodes timed;

    /** Empty if time follows every record. */
    private final Map<InputQueue, AheadRecords> ahead;

    /** The inputs that hold time back until they advance or are idle. */
    private final Set<InputTime> awaited = new HashSet<>();

    private WatermarkLayout layout;
    private Map<InputQueue, InputTime> inputs = Map.of();
    private List<OutputTime> outputs = List.of();
    private CatchUp<Map<InputQueue, Long>> processed = new CatchUp<>(Map.of());
    private boolean hasWatermark;
    private boolean hasOneWriter;
    private boolean advancesWhenIdle;
    private boolean passes;
    private boolean isUrgent;
    private boolean needsReadings;

    private Progress progress = Progress.NONE;
    /** The watermark of the last pass, up to which records advance stream time. */
    private long streamTimeLimitMs;

    private long newestMs;
    private long savedOffsetSum;
    private long openedAtMs = Long.MIN_VALUE;
    /** How long after the last transaction a pass is due; empty if it would change nothing. */
    private OptionalLong passAfterMs = OptionalLong.empty();

    /** The number of the first reading that has certainly begun after the request for the task's mark. */
    private long freshReading;

    private long markId;
    private boolean transactionOpen;
    private long markedNewestMs;
    private long markedPartitionTimeMs;

    /**
     * Creates the event time of a task. Call {@link #rewind} to load the committed times before using it.
     *
     * @param sources by input partition, the name of the node that reads it
     */
    public EventTime(
            TaskId task,
            Map<TopicPartition, String> sources,
            Collection<InputQueue> queues,
            TaskTime taskTime,
            OperatorClocks clocks,
            UpstreamMonitor monitor) {
        this.task = task;
        this.sources = sources;
        this.queues = queues;
        this.taskTime = taskTime;
        this.clocks = clocks;
        this.monitor = monitor;
        this.layout = monitor.layout();
        this.timed = layout.timed(task);
        long toleranceMs = layout.settings.toleranceMs();
        this.ahead = toleranceMs < 0 ? Map.of() : Maps.toMap(queues, _ -> new AheadRecords(toleranceMs, monitor.clock));
        timed.stores().stream().map(clocks::nodes).forEach(users -> users.forEach(user -> user.sharesStore(users)));
        clocks.nodes(timed.sinks().values()).forEach(NodeTime::feedsTasks);
    }

    /** Resets all times to their committed values, and initializes the operators. The queues must have been reset. */
    public void rewind(OffsetValues saved, Runnable initOperators) {
        clocks.rewind(saved);
        clocks.horizon.rewind(saved, partitionTimeMs(), monitor.clock);
        clocks.nodes().forEach(node -> node.rewindTimestamps(saved));
        ahead.forEach((queue, rule) -> rule.rewind(queue.partitionTime()));
        followLayout(saved);
        outputs = layout.outputs(task).stream()
                .map(topic -> new OutputTime(topic, clocks.nodes(timed.sinks().get(topic)), saved))
                .toList();
        processed = new CatchUp<>(Map.of());
        newestMs = partitionTimeMs();
        taskTime.advance(saved.get(STREAM_TIME, newestMs));
        savedOffsetSum = offsetSum();
        freshReading = monitor.firstUnstartedReading();
        transactionOpen = false;
        initOperators.run();
        decideWaits();
        clocks.nodes().forEach(NodeTime::noteEmptyCaches);
    }

    private void followLayout(OffsetValues saved) {
        layout = monitor.layout();
        advancesWhenIdle = layout.settings.advancesWhenIdle()
                && (timed.usesTime() || !layout.outputs(task).isEmpty());
        long idleAdvanceMs = advancesWhenIdle ? layout.settings.idleAdvanceMs() : -1;
        inputs = Maps.toMap(
                queues,
                queue -> new InputTime(
                        queue,
                        layout.sourcesOf(queue.partition()),
                        layout.hasWatermark(queue.partition().topic()),
                        layout.isShared(queue.partition().topic()),
                        idleAdvanceMs,
                        saved));
        inputs.forEach((queue, input) ->
                queue.judgeAheadBy(ahead.get(queue), input.isSource, layout.writers.containsKey(input.topic())));
        timed.sinks().forEach((topic, sink) -> clocks.node(sink).marksAhead = layout.timedTopics.contains(topic));
        clocks.follow(
                Maps.toMap(inputs.values(), input -> Objects.requireNonNull(sources.get(input.queue.partition()))),
                layout.settings);
        hasWatermark = watermarkMs().isPresent();
        hasOneWriter = watermarked()
                .allMatch(input -> layout.writers.get(input.topic()).size() == 1);
        streamTimeLimitMs = hasWatermark ? UNKNOWN : Long.MAX_VALUE;
        progress = Progress.NONE;
        passAfterMs = OptionalLong.empty();
    }

    /** Decides which parts of the mechanism the task uses. A task without any pays nothing. */
    private void decideWaits() {
        List<NodeTime> waiting = clocks.decideWaits();
        awaited.clear();
        watermarked().forEach(awaited::add);
        Stream.concat(
                        waiting.stream().map(NodeTime::withStoreUsers),
                        outputs.stream().map(output -> output.sinks))
                .map(nodes -> Set.copyOf(
                        nodes.stream().flatMap(node -> node.inputs.stream()).toList()))
                .filter(merged -> merged.size() > 1)
                .forEach(awaited::addAll);
        passes = hasWatermark || !waiting.isEmpty() || advancesWhenIdle;
        isUrgent = clocks.nodes().stream().anyMatch(NodeTime::holdsResults) || !outputs.isEmpty();
        boolean needsShifts = !outputs.isEmpty() && !clocks.nodes().stream().allMatch(NodeTime::isBuiltIn);
        boolean measuresSilence = clocks.clocks().stream().anyMatch(SharedClock::mayBeOverdue);
        if (!awaited.isEmpty() || advancesWhenIdle || needsShifts || measuresSilence) {
            requestReadings();
        }
    }

    /**
     * Decides whether a result can depend on the next few readings. Time does not pass the newest record, so that is unlikely
     * while this is far from the first held result. If time leaps, the result waits for one slow reading. Operators that emit every
     * update need time only to drop late records and to expire state.
     */
    private void decideUrgency() {
        if (outputs.isEmpty() && !advancesWhenIdle) {
            long writtenMs = highest(InputTime::writtenMs);
            isUrgent = clocks.clocks().stream()
                    .anyMatch(clock -> clock.isNearResults(writtenMs, UpstreamMonitor.SLOW_INTERVAL_MS));
        }
    }

    private void requestReadings() {
        needsReadings = true;
        monitor.watch(sources.keySet());
    }

    /** Ends the readings for this task until its next {@link #rewind}. */
    public void close() {
        needsReadings = false;
        monitor.unwatch(sources.keySet());
    }

    /** Stops the times that the orders hold, and lets the others go on. It takes effect in the next commit. */
    public void obey(Orders orders) {
        clocks.holdWallClock(orders.holds(Hold.WALL_CLOCK));
        if (markId != orders.markId().orElse(0)) {
            markId = orders.markId().orElse(0);
            freshReading = monitor.firstUnstartedReading();
        }
        int partition = queues.iterator().next().partition().partition();
        Map<String, Long> floors =
                orders.holds(Hold.EVENT_TIME) ? orders.timeFloors().row(partition) : null;
        if (clocks.isCut() && floors == null) {
            progress = Progress.NONE; // so that the next poll finds what has become due
        }
        clocks.cutAt(floors);
    }

    /** Notes that the task or an outage holds records back, so that no input is known to be silent. */
    public void noteHeldRecords() {
        clocks.noteHeldRecords(true);
    }

    /** Stops time until the next {@link #obey}. */
    public void stopUntilKnown() {
        clocks.stopUntilKnown();
    }

    /** Returns whether the input and the {@link OperatorTime}s are known to decide which records have their results. */
    public boolean isRepeatable() {
        boolean hasFixedSteps = !hasWatermark && !advancesWhenIdle && inputs.size() == 1;
        Set<String> inFixedOrder = timed.inFixedOrder().get();
        return clocks.nodes().stream()
                .allMatch(node -> node.isRepeatable(inFixedOrder.contains(node.name), hasFixedSteps));
    }

    /** Returns in how many milliseconds the task must {@link #poll} again; {@link Long#MAX_VALUE} if it needs no readings. */
    public long untilPollMs() {
        if (!needsReadings) {
            return Long.MAX_VALUE;
        }
        return monitor.isIdle() ? UpstreamMonitor.INTERVAL_MS : POLL_INTERVAL_MS;
    }

    /**
     * Picks up the latest progress of the task's inputs without blocking. It takes effect in the next commit.
     *
     * @param othersWait whether something else than an operator's clock waits for time, such as a punctuation
     */
    public void poll(long nowMs, boolean othersWait) {
        if (monitor.layout() != layout) {
            OffsetValues current = new OffsetValues();
            inputs.values().forEach(input -> input.save(current, true));
            followLayout(current);
            decideWaits();
        }
        if (!needsReadings) {
            return;
        }
        if (markId != 0 && awaitsReading()) {
            monitor.noteActivity(); // an idle application would keep the command waiting
        }
        Progress read = monitor.latest(nowMs, othersWait || isUrgent);
        if (monitor.hasOutage(nowMs)) {
            noteHeldRecords();
        }
        Progress latest =
                clocks.holdsWallClock() && read.usesSilence() ? progress : read; // it is older than the orders
        boolean isNew = latest.reading().number() != progress.reading().number();
        boolean changed = latest.version() != progress.version() || (isNew && advancesWhenIdle);
        progress = latest;
        if (isNew) {
            long earlierLeaderMs = highest(input -> input.update(latest, clocks.holdsWallClock()));
            inputs.values().forEach(input -> input.follow(latest, earlierLeaderMs));
            clocks.share(latest.shared());
            decideUrgency();
        }
        if ((applyReadings() && hasMovedOffsets()) || changed) {
            passAfterMs = clocks.isCut() ? OptionalLong.empty() : previewPass(othersWait);
        }
    }

    private boolean applyReadings() {
        boolean found = false;
        for (InputTime input : inputs.values()) {
            found |= input.apply();
        }
        return found;
    }

    private OptionalLong previewPass(boolean othersWait) {
        clocks.readInputs();
        boolean readersWait = outputs.stream().anyMatch(output -> output.canAdvance(sharedNewestMs(output)))
                || (!outputs.isEmpty() && awaited.stream().anyMatch(InputTime::isNewlyIdle));
        boolean advances = nextStreamTimeMs() > taskTime.streamTime()
                || (passes && clocks.nodes().stream().anyMatch(NodeTime::canAdvance));
        if (!readersWait && !advances) {
            return OptionalLong.empty();
        }
        boolean resultsWait = clocks.clocks().stream().anyMatch(SharedClock::wouldReleaseResults);
        return OptionalLong.of(
                readersWait || othersWait || resultsWait || !canInputsAdvance() ? URGENT_PASS_MS : OTHER_PASS_MS);
    }

    /** Returns whether a transaction is needed even without input: to run a pass, or to commit moved offsets. */
    public boolean hasWork(long nowMs) {
        if (transactionOpen || (passAfterMs.isEmpty() && !hasMovedOffsets())) {
            return clocks.isPaused();
        }
        long idleMs = layout.settings.pacesCommits() ? layout.settings.idleMs() : 0;
        boolean canWait = idleMs > 0 && !hasMovedOffsets() && passAfterMs.getAsLong() == OTHER_PASS_MS;
        long afterMs = canWait ? OTHER_PASS_MS : Math.min(URGENT_PASS_MS, idleMs);
        return clocks.isPaused() || LongMath.saturatedSubtract(nowMs, openedAtMs) >= afterMs;
    }

    /**
     * Returns whether input offsets have moved since the last commit started. Offsets that moved only past transaction
     * markers and aborted records must be committed too. Otherwise other tasks would take those for unread input, and a
     * restart would take them for lost input once retention has deleted them.
     */
    public boolean hasMovedOffsets() {
        return offsetSum() != savedOffsetSum;
    }

    private long offsetSum() {
        long sum = 0;
        for (InputQueue queue : queues) { // no stream: every idle task calls this in each round
            sum += queue.consumedOffset();
        }
        return sum;
    }

    /** Notes that a transaction is open, whose commit will advance time. */
    public void transactionOpened(long nowMs) {
        if (!transactionOpen && (needsReadings || !outputs.isEmpty())) {
            monitor.noteActivity();
        }
        transactionOpen = true;
        openedAtMs = nowMs;
    }

    /** Remembers the task's times before the next record of a queue. */
    public void mark(InputQueue queue) {
        markedNewestMs = newestMs;
        markedPartitionTimeMs = queue.partitionTime();
        taskTime.mark();
    }

    /** Undoes that record's advance of the task's times, of which nothing may have come. */
    public void resetToMark(InputQueue queue) {
        newestMs = markedNewestMs;
        input(queue).resetTo(markedPartitionTimeMs);
        taskTime.resetToMark();
    }

    /** Returns whether a record that comes from no input queue would advance the task's time beyond the wall clock. */
    public boolean isAhead(long timestamp) {
        return timestamp > partitionTimeMs() && clocks.horizon.isAhead(timestamp);
    }

    /** Keeps the operators' times from following a record that is ahead of the wall clock. */
    public void holdBack(TopicPartition partition, long offset, long timestamp) {
        clocks.horizon.holdBack(partition, offset, timestamp);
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
                        && !progress.topics().isEmpty()
                        && watermarked()
                                .allMatch(input -> input.queue.size() == 0
                                        && progress.topic(input.topic()).writersWithUnreadInput() <= 1));
    }

    /** Advances the task's stream time to just before the next record, so that the timers up to there fire first. */
    public void approach(InputQueue queue) {
        input(queue).approach(queue.nextTimeMs());
        taskTime.advance(Math.min(queue.nextTimeMs() - 1, streamTimeLimitMs));
    }

    /**
     * Advances the task's event time at the start of a commit as far as its inputs allow, and lets the operators emit
     * their cached and due results.
     *
     * @param visitNodes advances each node's event time and flushes its cache, parents first
     * @param emitPending takes its place if no node waits for time
     * @param punctuateNode runs the named processor's punctuations that are due at a stream time
     */
    public void advance(Runnable visitNodes, Runnable emitPending, ObjLongConsumer<String> punctuateNode) {
        if (needsReadings) {
            applyReadings();
        }
        boolean needsPass = (passes || owesResults()) && !clocks.isHeld();
        if (!needsPass) {
            emitPending.run();
        }
        if (needsPass || (!clocks.isHeld() && clocks.awaitPass())) {
            long nextMs = Math.max(taskTime.streamTime(), clocks.isCut() ? UNKNOWN : nextStreamTimeMs());
            clocks.pass(visitNodes, node -> node.takeStreamTime(nextMs, punctuateNode));
            if (!owesResults()) {
                // Only now, or tables with a time to live would drop the results of the pass.
                taskTime.advance(nextMs);
                streamTimeLimitMs = watermarkMs().orElse(Long.MAX_VALUE);
            }
        }
        if (!outputs.isEmpty()) {
            clocks.readInputs();
            long number = lastOutputNumber() + 1;
            outputs.forEach(output -> output.advance(number, sharedNewestMs(output), owesResults()));
            awaited.stream().filter(_ -> !owesResults()).forEach(InputTime::passed);
            if (!clocks.isHeld()) {
                processed.poll(Maps.toMap(queues, InputQueue::consumedOffset), () -> true, clocks.work(_ -> true));
            }
        }
        if (needsReadings) {
            decideUrgency();
        }
        clocks.horizon.release(queues);
        clocks.nodes().forEach(NodeTime::noteEmptyCaches);
        clocks.noteHeldRecords(false);
        passAfterMs = OptionalLong.empty();
        savedOffsetSum = offsetSum();
        transactionOpen = false;
    }

    /** Returns whether operators may hold results that the time of their inputs has passed. */
    private boolean owesResults() {
        return clocks.isPaused() || clocks.isCut();
    }

    /** Returns the stream time after a pass: it follows the records up to the watermark, and all inputs without records. */
    private long nextStreamTimeMs() {
        long slowestMs =
                inputs.values().stream().mapToLong(InputTime::timeMs).min().orElse(UNKNOWN);
        return Math.max(
                Math.min(partitionTimeMs(), watermarkMs().orElse(Long.MAX_VALUE)),
                Math.min(highest(InputTime::floorMs), slowestMs));
    }

    private long sharedNewestMs(OutputTime output) {
        return hasWatermark ? progress.topic(output.topic).input().newestMs() : UNKNOWN;
    }

    private long lastOutputNumber() {
        return outputs.stream().mapToLong(output -> output.last().number()).reduce(0, Math::max);
    }

    /**
     * Returns the times to save in the offset metadata of the partition that {@code queue} buffers.
     *
     * @param compact whether the only entries whose number depends on the topology must be those of the {@link #table}
     */
    public OffsetValues save(InputQueue queue, boolean compact) {
        OffsetValues saved = new OffsetValues();
        input(queue).save(saved, !outputs.isEmpty() && awaited.contains(input(queue)));
        if (passes || !outputs.isEmpty()) {
            clocks.nodes().forEach(node -> node.save(saved, compact));
        }
        clocks.horizon.save(saved);
        if (clocks.horizon.holds() && !compact) {
            clocks.nodes().forEach(node -> node.saveTimestamps(saved));
        }
        if (!compact) {
            clocks.saveRuns(saved);
        }
        if (clocks.isCut()) {
            saveOperatorTimes(saved, compact);
        }
        clocks.clocks().forEach(clock -> clock.save(saved, !compact, hasWatermark));
        outputs.forEach(output -> output.last().save(output.topic, saved));
        if (compact) {
            saved.put(OperatorClocks.TIMES_OMITTED, 1);
            saved.put(WriterProgress.LAST_NUMBER, lastOutputNumber());
        }
        if (clocks.isPaused()) {
            saved.put(OperatorClocks.PAUSED, 1);
        }
        if (!outputs.isEmpty() && isBusy()) {
            saved.put(Reading.PROCESSED, processed.reached().getOrDefault(queue, Reading.NONE_PROCESSED));
        }
        if (taskTime.streamTime() != partitionTimeMs()) {
            saved.put(STREAM_TIME, taskTime.streamTime());
        }
        return saved;
    }

    private void saveOperatorTimes(OffsetValues saved, boolean compact) {
        Map<String, OperatorTime> times = new TreeMap<>();
        for (NodeTime node : clocks.nodes()) {
            node.report(
                    taskTime.streamTime(),
                    partitionTimeMs(),
                    () -> timed.depths().applyAsInt(node.name),
                    (store, time) -> times.merge(
                            store, time, BinaryOperator.maxBy(Comparator.comparingInt(OperatorTime::depth))));
        }
        saved.put(OperatorTime.COUNT, times.size());
        if (times.isEmpty() || (passes && clocks.mayHaveGoneBack())) {
            return;
        }
        List<List<Map.Entry<String, OperatorTime>>> pages =
                Lists.partition(List.copyOf(times.entrySet()), compact ? OperatorTime.PER_PAGE : times.size());
        pages.get(Math.floorMod(markId, pages.size()))
                .forEach(time -> time.getValue().saveIn(saved, time.getKey()));
    }

    public TimeTable table() {
        return timed.table();
    }

    // ---- what waits for complete readings

    @Override
    public boolean mayLackRows(InputQueue stream, InputQueue table, long timestamp) {
        WatermarkLayout.Topic topic = layout.topics.get(table.partition().topic());
        if (topic == null || (topic.isOrdered() && table.size() > 0 && table.nextTimestamp() >= timestamp)) {
            return false;
        }
        long completeOffset = input(table).complete().endOffsets().getOrDefault(stream.partition(), 0L);
        return input(table).timeMs() < timestamp
                && stream.consumedOffset() >= completeOffset
                && !hasRowsBelowEnds(stream, table);
    }

    /** Under limits, no reading becomes complete. A record from below their ends needs only the rows from below them. */
    private boolean hasRowsBelowEnds(InputQueue stream, InputQueue table) {
        InputLimits limits = stream.limits();
        return stream.consumedOffset() < limits.endOffsets().getOrDefault(stream.partition(), 0L)
                && table.consumedOffset() >= progress.reading().endOffset(table.partition())
                && haveWritersReached(limits, table.partition().topic());
    }

    private boolean haveWritersReached(InputLimits limits, String topic) {
        WatermarkLayout.Topic written = layout.topics.get(topic);
        Reading now = progress.reading();
        return written == null
                || (written.inputs().stream()
                                .allMatch(input -> now.position(input).processedOffset() >= neededOffset(limits, input))
                        && written.inputs().stream()
                                .map(TopicPartition::topic)
                                .distinct()
                                .allMatch(input -> haveWritersReached(limits, input)));
    }

    /** A topic that the application writes may have got further records from input below the ends. */
    private long neededOffset(InputLimits limits, TopicPartition input) {
        long given = limits.endOffsets().getOrDefault(input, InputLimits.NO_END);
        return Math.min(limits.endOf(input), Math.max(given, progress.reading().endOffset(input)));
    }

    @Override
    public List<OperatorWork> workBefore(InputQueue stream, InputQueue table) {
        return clocks.work(node -> node.inputs.contains(input(table)) && !node.inputs.contains(input(stream)));
    }

    @Override
    public boolean hasUnreadInput(InputQueue table) {
        return progress.topic(table.partition().topic()).writersWithUnreadInput() > 0;
    }

    /** Returns the wall-clock time up to which the source records of upstream tasks have arrived, and reads on. */
    public long completeAtMs(long nowMs) {
        long completeAtMs = Long.MAX_VALUE;
        for (InputTime input : inputs.values()) {
            if (layout.topics.containsKey(input.topic())) {
                requestReadings();
                monitor.noteActivity();
                monitor.latest(nowMs, true);
                completeAtMs = Math.min(completeAtMs, input.complete().wallClockMs());
            }
        }
        return completeAtMs;
    }

    // ---- status

    /** Returns whether, as of {@link #progressVersion}, nothing is due and time cannot advance without new records. */
    public boolean isSettled() {
        return !hasPendingResults() && passAfterMs.isEmpty() && !canInputsAdvance();
    }

    /** Returns the version of the last progress that this task has seen; {@link Long#MAX_VALUE} if its time needs none. */
    public long progressVersion() {
        return awaited.isEmpty() ? Long.MAX_VALUE : progress.version();
    }

    /** Returns the current times and what holds them back, with the names that {@code labels} gives to nodes. */
    public TimeStatus status(UnaryOperator<String> labels) {
        List<TopicProgress> topics =
                watermarked().map(input -> progress.topic(input.topic())).toList();
        return new TimeStatus(
                taskTime.streamTime(),
                watermarkMs().orElse(UNKNOWN),
                clocks.horizon.heldMs(),
                first(clocks.clocks(), clock -> clock.pending(labels), TimeStatus.Pending::dueMs),
                first(topics, TopicProgress::lagging, TimeStatus.Writer::timeMs),
                first(topics, TopicProgress::silent, TimeStatus.Writer::timeMs).filter(_ -> canInputsAdvance()),
                progress.failure().or(() -> first(topics, TopicProgress::failure, _ -> 0)));
    }

    private static <T, R> Optional<R> first(Collection<T> all, Function<T, Optional<R>> find, ToLongFunction<R> order) {
        return all.stream().map(find).flatMap(Optional::stream).min(Comparator.comparingLong(order));
    }

    // ---- all inputs and nodes

    private InputTime input(InputQueue queue) {
        return Objects.requireNonNull(inputs.get(queue));
    }

    private Stream<InputTime> watermarked() {
        return inputs.values().stream().filter(input -> input.hasWatermark);
    }

    private OptionalLong watermarkMs() {
        return watermarked().mapToLong(InputTime::timeMs).min();
    }

    private long partitionTimeMs() {
        long highestMs = UNKNOWN;
        for (InputQueue queue : queues) { // no stream: every commit calls this for each input
            highestMs = Math.max(highestMs, queue.partitionTime());
        }
        return highestMs;
    }

    private long highest(ToLongFunction<InputTime> time) {
        return inputs.values().stream().mapToLong(time).reduce(UNKNOWN, Math::max);
    }

    private boolean canInputsAdvance() {
        return awaited.stream().anyMatch(input -> input.canAdvance(inputs.values()));
    }

    /** Returns whether results are outstanding that need neither input nor a later time. */
    public boolean hasPendingResults() {
        return clocks.isPaused() || isBusy();
    }

    /** Returns whether time may advance without further input, because the log has been slow to tell how far that is written. */
    public boolean awaitsReading() {
        boolean isWhole =
                progress.failure().isEmpty() && progress.reading().failures().isEmpty();
        return needsReadings
                && !clocks.isCut()
                && !(isWhole && progress.reading().number() >= freshReading);
    }

    private boolean isBusy() {
        return clocks.isHeld() || clocks.work(_ -> true).stream().anyMatch(OperatorWork::isBusy);
    }
}
