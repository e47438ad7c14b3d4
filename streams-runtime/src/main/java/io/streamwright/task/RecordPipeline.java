package io.streamwright.task;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.FetchedRecords;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.SampledTimer;
import io.streamwright.metrics.Sampler;
import io.streamwright.metrics.Samples;
import io.streamwright.metrics.TaskWork;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.api.Record;
import io.streamwright.store.TaskStores;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.view.Catchup;
import io.streamwright.task.fault.PoisonSearch;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.Verdicts;
import io.streamwright.task.graph.BackgroundWork;
import io.streamwright.task.graph.GraphNode;
import io.streamwright.task.graph.OperatorSteps;
import io.streamwright.task.graph.OperatorWait;
import io.streamwright.task.graph.ProcessorGraph;
import io.streamwright.task.graph.SkipRecorder;
import io.streamwright.task.graph.StoreFeed;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.TaskTrace;
import io.streamwright.task.graph.WorkUnits;
import io.streamwright.task.graph.WorkUnits.EarlierEffects;
import io.streamwright.task.input.CatchUp;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputQueues;
import io.streamwright.task.input.InputRecord;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.input.TableGate;
import io.streamwright.task.input.TableWait;
import io.streamwright.task.input.TaskInputs;
import io.streamwright.task.rollback.RollbackRegistry;
import io.streamwright.task.sink.TaskSink;
import io.streamwright.task.time.EventTime;
import io.streamwright.task.time.NodeTime;
import io.streamwright.task.time.OperatorClocks;
import io.streamwright.task.time.TimeStatus;
import io.streamwright.transaction.LogCallFailedException;
import io.streamwright.transaction.TaskWriter;
import io.streamwright.transaction.TransactionParticipant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a task's queued input through its processors in timestamp order.
 *
 * <p>All progress is part of the task's transaction, and is committed or rolled back with it.
 *
 * <p>Confined to the task's thread.
 */
final class RecordPipeline implements TransactionParticipant {
    private static final Logger LOG = LoggerFactory.getLogger(RecordPipeline.class);

    /**
     * The number of input records whose store entries are prefetched together, and that are processed between two
     * checks of the size of uncommitted store writes.
     */
    private static final int BATCH_RECORDS = 256;

    /**
     * The number of records between two checks of the deadline, once a whole batch of records has fitted into the
     * task's time slice. Reading the clock costs as much as a simple operator.
     */
    private static final int FAST_CLOCK_STRIDE = 8;

    private static final long MAX_TIMERS_MS = 1_000;

    private final TaskContext context;
    private final RecordFaults faults;
    private final ProcessorGraph graph;
    private final TaskInputs inputs;
    private final InputQueues queues;
    private final HandedInput handed;
    private final BackgroundWork work;
    private final TaskSink sink;
    private final TableGate tables;
    private final EventTime time;
    private final UnaryOperator<String> labels;
    private final IntSupplier maxMetadataLength;
    private final EmissionBudget emissions;
    private final WorkUnits units;
    private final OperatorSteps steps;
    private final SkipRewinds skips;
    private final FiredTimers firedTimers;
    private final PoisonSearch search;
    private final TransactionSize size;
    private final CacheLimit cacheLimit;
    private final TransactionLimits limits;

    private final List<StoreFeed> restoringFeeds;
    private final List<SkipRecorder> skipRecorders = new ArrayList<>();
    private final SampledTimer punctuations = new SampledTimer();
    private final Sampler taken = new Sampler();
    private final Samples latenessMs = new Samples();

    private @Nullable RuntimeException restoreFailure;
    private boolean hasReportedCompactTimes;
    private long records;
    private long enforcedRecords;
    private long recordsAtSeal;
    private boolean commitsStart;
    private boolean isInRecord;
    private boolean hasInitWrites;

    RecordPipeline(
            TaskDefinition definition,
            TaskSettings settings,
            TaskContext context,
            ProcessorGraph graph,
            RecordFaults faults,
            TaskInputs inputs,
            InstanceServices instance,
            TaskWriter writer) {
        this.context = context;
        this.graph = graph;
        this.work = context.work();

        RollbackRegistry rollback = context.rollback();
        this.faults = rollback.register(faults);
        this.inputs = inputs;
        this.queues = inputs.queues();
        this.handed = rollback.register(new HandedInput(inputs, writer));
        faults.postponeWhile(handed::isUncommitted);
        this.sink = context.connectSink(inputs);
        this.search = context.search();
        this.size = rollback.register(new TransactionSize());
        this.steps = new OperatorSteps(context, faults);
        this.units = new WorkUnits(context, faults);
        this.skips = rollback.register(new SkipRewinds(context.verdicts(), size));
        this.firedTimers = rollback.register(new FiredTimers());
        faults.skipWholeRecords(settings.skipsWholeRecords());
        this.cacheLimit = new CacheLimit(settings.transactionTimeoutMs(), settings.commitIntervalMs());
        this.limits = new TransactionLimits(context, settings, faults, skips, size, cacheLimit, writer);
        this.restoringFeeds = restoringFeeds(definition, settings);
        this.time = new EventTime(
                context.environment().taskId(),
                definition.inputs(),
                queues.all(),
                context.time(),
                context.clocks(),
                instance.upstream());
        this.maxMetadataLength = instance.metadataLimit().forTask(time.table());
        this.labels = definition.subTopology()::label;
        this.emissions =
                new EmissionBudget(settings.transactionTimeoutMs(), context.environment()::monotonicMs, size, limits);
        context.clocks().limitEmissions(emissions::takeResult);
        this.tables = rollback.register(new TableGate(definition.subTopology(), definition.inputs(), inputs, time));
        context.drops().warnOfUnmatchedWhile(tables::hasUnreadRows);
    }

    /** Sets up the stores that the topology restores by reprocessing their source topic. */
    private List<StoreFeed> restoringFeeds(TaskDefinition definition, TaskSettings settings) {
        List<StoreFeed> feeds = new ArrayList<>();
        definition.restoredThrough().forEach((store, keeper) -> {
            StoreFeed feed = new StoreFeed(
                    store,
                    definition.subTopology().keeping(keeper),
                    context,
                    settings.handlers(),
                    settings.skipsWholeRecords(),
                    settings.defaultExtractor(),
                    definition.samples());
            feeds.add(feed);
            context.stores()
                    .restoreThrough(store, (fetched, committed) -> restore(feed, fetched, committed), feed::close);
            recordSkips(store, keeper);
        });
        return feeds;
    }

    private void recordSkips(String store, String keeper) {
        for (InputQueue queue : queues.all()) {
            if (context.stores().isRestoredFrom(store, queue.partition())) {
                var recorder = new SkipRecorder(store, keeper, queue, context, faults);
                queue.replaceSource(recorder);
                skipRecorders.add(recorder);
            }
        }
    }

    private long restore(StoreFeed feed, FetchedRecords fetched, OffsetAndMetadata committed) {
        try {
            return feed.restore(fetched, committed);
        } catch (RuntimeException e) {
            restoreFailure = e;
            throw e;
        }
    }

    @Override
    public boolean hasFailed(RuntimeException failure) {
        return failure == restoreFailure && LogCallFailedException.in(failure) == null;
    }

    void commitEvery(long intervalMs) {
        cacheLimit.restart(intervalMs);
    }

    /** Returns how many records were processed, aborted ones included. */
    long records() {
        return records;
    }

    TaskWork work() {
        TaskStores stores = context.stores();
        return new TaskWork(
                records,
                punctuations.count(),
                punctuations.estimatedNanos(),
                stores.restoredRecords(),
                stores.restoredBatches());
    }

    /** Adds the metrics of the task's input, nodes and stores. */
    void publishMetrics(MetricGroup task) {
        task.sampleWith(punctuations);
        task.totalAndRate("punctuate", "punctuations", punctuations::count);
        task.avgAndMax("punctuate-latency", "duration of a punctuation in ns", punctuations.nanos());
        task.sampleWith(taken);
        task.avgAndMax("record-lateness", "time in ms by which a record is behind stream time", latenessMs);
        task.totalAndRate(
                "enforced-processing", "records processed while another input had none", () -> enforcedRecords);
        task.value(
                "active-buffer-count",
                "The number of records fetched and not yet processed",
                () -> queues.all().stream().mapToInt(InputQueue::size).sum());
        task.total("lost-offsets", "input offsets that were deleted before they were read", inputs::lostOffsets);
        task.total("handed-over-records", "committed input records that came from memory", handed::committedRecords);
        graph.publishMetrics(task, queues.all());
        TaskStores stores = context.stores();
        task.value("cache-size-bytes-total", "The estimated heap size of uncommitted writes", stores::uncommittedBytes);
        task.totalAndRate("restore", "changelog records restored", stores::restoredRecords);
        task.value(
                "restore-remaining-records-total",
                "The number of changelog offsets left to restore",
                () -> stores.view().restoring().values().stream()
                        .mapToLong(Catchup::missing)
                        .sum());
        stores.publishMetrics(task);
    }

    /** Returns the offset of each input up to which the task's work is done. */
    Map<TopicPartition, Long> positions() {
        Map<TopicPartition, Long> positions = new HashMap<>();
        queues.all().forEach(queue -> positions.put(queue.partition(), sink.offsetOf(queue)));
        return positions;
    }

    Map<TopicPartition, Long> purgeableOffsets(Map<TopicPartition, Long> committed) {
        return Maps.transformEntries(committed, sink::purgeableBelow);
    }

    Optional<TableWait> tableWait() {
        return tables.waiting();
    }

    Optional<OperatorWait> operatorWait() {
        return work.waiting(labels);
    }

    HandedInput handedInput() {
        return handed;
    }

    /** Returns whether the task can do without offsets, and can rewind cheaply. */
    boolean takesOffers() {
        return !sink.isPresent() && limits.mayRiskRewind();
    }

    TransactionLimits limits() {
        return limits;
    }

    /** Returns whether {@link #process} has anything to do. */
    boolean hasWork(long nowMs) {
        time.poll(
                nowMs,
                context.punctuations().hasStreamTimeSchedule()
                        || tables.isWaiting()
                        || work.dueEventTimeMs() != Long.MAX_VALUE);
        tables.poll();
        return commitsStart
                || hasInitWrites
                || time.hasWork(nowMs)
                || work.untilDueMs() == 0
                || (!context.clocks().isPaused()
                        && work.takesInput()
                        && inputs.mayProcess(nowMs)
                        && tables.mayProcess())
                || untilPunctuationMs() == 0;
    }

    /** Returns whether processors wrote to stores in {@code init}, and no transaction was opened since. */
    boolean hasInitWrites() {
        return hasInitWrites;
    }

    /** Returns whether a closing task has something to commit although no transaction is open. */
    boolean needsLastCommit() {
        return hasInitWrites || time.hasMovedOffsets();
    }

    TimeStatus timeStatus() {
        return time.status(labels);
    }

    EventTime time() {
        return time;
    }

    /** Returns a check of whether the records that existed at a wall-clock time, here or upstream, have reached a node. */
    LongPredicate catchUpOf(NodeTime node) {
        var catchUp = new CatchUp<>(Long.MIN_VALUE);
        return wallClockMs -> {
            if (catchUp.reached() < wallClockMs) {
                long nowMs = context.environment().clock().nowMs();
                long arrivedMs = time.completeAtMs(context.environment().monotonicMs());
                catchUp.poll(Math.min(nowMs, arrivedMs), inputs.noteEndOffsets(), node.workBefore());
            }
            return catchUp.reached() >= wallClockMs;
        };
    }

    /** Runs due wall-clock punctuations, then processes records until the deadline. A transaction must be open. */
    void process(long nowMs, long deadlineMs) {
        hasInitWrites = false;
        time.transactionOpened(nowMs);
        emissions.renew();
        if (commitsStart) {
            // Otherwise a restart would choose a later start offset and skip records.
            commitsStart = false;
            context.requestCommit();
        }
        if (untilPunctuationMs() == 0) {
            context.punctuations()
                    .punctuate(
                            PunctuationType.WALL_CLOCK_TIME,
                            context.environment().clock().nowMs(),
                            node -> true,
                            this::punctuate);
        }
        int clockStride = 1;
        while (!context.clocks().isPaused() && processBatch(nowMs, deadlineMs, clockStride) && !limits.isFull()) {
            clockStride = FAST_CLOCK_STRIDE;
        }
        if (context.clocks().isPaused()) {
            context.requestCommit(); // the commit continues the emission
        }
    }

    /**
     * Processes up to {@code BATCH_RECORDS} queued records in timestamp order. Returns false if the task should stop
     * for now, for example because input ran out, the deadline passed or a commit is needed.
     *
     * @param clockStride the number of records between two checks of {@code deadlineMs}
     */
    private boolean processBatch(long nowMs, long deadlineMs, int clockStride) {
        boolean prefetches = context.stores().wantsPrefetch();
        int allQueues = queues.all().size();
        int checkedQueues = -1;
        int untilClock = clockStride;
        for (int count = 0; count < BATCH_RECORDS; count++) {
            if (work.isEmpty() || !runStep()) {
                // Nothing is fetched during a turn, so the decision holds until a queue runs empty.
                int nonEmptyQueues = queues.nonEmptyCount();
                if (!work.takesInput() || (nonEmptyQueues != checkedQueues && !inputs.mayProcess(nowMs))) {
                    return false;
                }
                checkedQueues = nonEmptyQueues;
                InputQueue queue = tables.next();
                if (queue == null
                        || skips.mustCommit()
                        || search.isFull()) { // looking for the next may leave records out
                    return false;
                }
                if (faults.skipsWholeRecords()) {
                    time.mark(queue);
                }
                if (!work.isEmpty() && makesTimerDue(queue)) {
                    firedTimers.byNextOf(queue);
                    if (faults.skipsWholeRecords() && !fireTimers()) {
                        return false;
                    }
                    continue;
                }
                if (prefetches && !queue.hasLookedAhead()) {
                    prefetch(queue.lookAhead(BATCH_RECORDS));
                }
                processNext(queue);
                records++;
                if (nonEmptyQueues < allQueues) {
                    enforcedRecords++;
                }
            }
            if (limits.isCacheFull()) {
                flush(graph::flushCaches);
                return false;
            }
            if (limits.endsBatch()) {
                return false;
            }
            if (--untilClock == 0) {
                if (context.environment().monotonicMs() >= deadlineMs) {
                    return false;
                }
                untilClock = clockStride;
            }
        }
        return true;
    }

    /** Forwards the result of a call or fires a timer, and returns whether there was one. */
    private boolean runStep() {
        emissions.renew();
        if (!steps.runNext()) {
            return false;
        }
        size.taken();
        faults.check();
        search.stepEnded();
        skips.stepFinished();
        clearInterrupt();
        return true;
    }

    /** Returns whether a timer must fire before the queue's next record. */
    private boolean makesTimerDue(InputQueue queue) {
        long dueMs = work.dueEventTimeMs();
        if (dueMs == Long.MAX_VALUE || dueMs >= queue.nextTimestamp()) {
            return false;
        }
        time.approach(queue);
        return work.untilDueMs() == 0;
    }

    /**
     * Fires the timers before a record beyond the task's turn, so that they are still uncommitted if the record is skipped.
     * Returns false if a commit cannot wait.
     */
    private boolean fireTimers() {
        skips.approachingRecord();
        long deadlineMs = context.environment().monotonicMs() + MAX_TIMERS_MS;
        while (runStep()) {
            if (limits.isFull() || limits.endsBatch() || context.environment().monotonicMs() >= deadlineMs) {
                return false;
            }
        }
        return true;
    }

    private void prefetch(List<byte[]> keys) {
        int[] hashes = KeyBytes.hashes(keys);
        if (context.stores().prefetch(keys, hashes)) {
            graph.prefetchCaches(hashes);
        }
    }

    private void processNext(InputQueue queue) {
        InputRecord next = queue.take();
        context.cursor()
                .enterRecord(queue.partition(), next.raw(), next.record().timestamp());
        time.onRecord(next.record().timestamp());
        if (taken.next()) {
            latenessMs.record((double)
                    Math.max(0, context.time().streamTime() - next.record().timestamp()));
        }
        emissions.renew();
        search.taken(queue.partition(), next.raw().offset());
        isInRecord = true;
        size.taken();
        TaskTrace trace = context.cursor().trace();
        if (trace == null) {
            deliver(queue, next.raw().offset(), next.record());
        } else {
            trace.process(
                    queue.partition(),
                    next.raw(),
                    next.record().key(),
                    () -> deliver(queue, next.raw().offset(), trace.withContext(next.record())));
        }
        clearInterrupt();
        if (!context.clocks().isPaused()) {
            punctuateStreamTime();
        }
        isInRecord = false;
        skips.recordFinished();
    }

    private void deliver(InputQueue queue, long offset, Record<@Nullable Object, @Nullable Object> record) {
        EarlierEffects earlier = work.isEmpty() ? EarlierEffects.NONE : firedTimers.of(queue, offset);
        if (!units.run(
                () -> Verdicts.idOf(queue.partition(), offset),
                earlier,
                () -> queue.source().process(record))) {
            time.resetToMark(queue);
            context.cursor().moveTo(null);
        }
    }

    /** Prepares the rewind that undoes a skipped record. */
    void rewindingToSkip() {
        skips.rewinding(isInRecord);
        queues.all()
                .forEach(queue -> queue.keepProcessed(
                        limits.maxKeptInputBytes() / queues.all().size()));
    }

    private void punctuateStreamTime() {
        long streamTime = context.time().streamTime();
        if (context.punctuations().isStreamTimeDue(streamTime)) {
            context.punctuations().punctuate(PunctuationType.STREAM_TIME, streamTime, node -> true, this::punctuate);
        }
    }

    /**
     * Runs one processor's due stream-time punctuations during a commit. Event time advances downstream only
     * afterwards, so the records that they forward are not late there.
     */
    private void punctuateInPass(String processor, long streamTime) {
        if (context.punctuations().isStreamTimeDue(streamTime)) {
            context.time().punctuatingAt(streamTime);
            context.punctuations()
                    .punctuate(
                            PunctuationType.STREAM_TIME,
                            streamTime,
                            node -> node.name().equals(processor),
                            this::punctuate);
            context.cursor().enterWithoutRecord(context.workTimeMs());
        }
    }

    /** Returns in how many milliseconds the next wall-clock punctuation is due; {@link Long#MAX_VALUE} if there is none. */
    private long untilPunctuationMs() {
        long dueMs = context.punctuations().nextWallClockMs();
        return dueMs == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.max(0, dueMs - context.environment().clock().nowMs());
    }

    /**
     * Returns the milliseconds until the next wall-clock punctuation, timer, step of a call or check of upstream tasks' event time, which are
     * due even without input; {@link Long#MAX_VALUE} if there is none.
     */
    long untilTimerMs() {
        return Longs.min(
                untilPunctuationMs(),
                work.untilDueMs(),
                time.needsReadings() ? EventTime.POLL_INTERVAL_MS : Long.MAX_VALUE);
    }

    private void punctuate(GraphNode node, Punctuator punctuator, long time) {
        context.cursor().enterWithoutRecord(time);
        context.cursor().moveTo(node);
        try {
            long start = punctuations.start();
            punctuator.punctuate(time);
            punctuations.stop(start);
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            faults.unprocessed(context.faultContext(node), null, e);
        }
        faults.check();
        clearInterrupt();
        context.cursor().moveTo(null);
    }

    /** Clears an interrupt left by a processor. The engine does not use interrupts to control workers. */
    private void clearInterrupt() {
        if (Thread.interrupted()) {
            LOG.warn(
                    "task {}: a processor left the thread interrupted, which is cleared; close the application instead",
                    context.environment().taskId());
        }
    }

    @Override
    public Set<TopicPartition> inputs() {
        return queues.all().stream().map(InputQueue::partition).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public void emitPending() {
        flush(() -> time.advance(graph::emitPending, this::punctuateInPass));
        work.beforeCommit(context);
    }

    private void flush(Runnable emission) {
        long updates = context.cachedUpdates();
        long startMs = context.environment().monotonicMs();
        emissions.renew();
        emission.run();
        cacheLimit.flushed(updates, context.environment().monotonicMs() - startMs);
        context.clearCachedUpdates();
        faults.check();
        clearInterrupt();
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> consumedOffsets() {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (InputQueue queue : queues.all()) {
            offsets.put(queue.partition(), new OffsetAndMetadata(sink.offsetOf(queue), metadata(queue)));
            context.stores().notePartitionTime(queue.partition(), queue.partitionTime());
        }
        return offsets;
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> startOffsets() {
        return Maps.transformValues(queues.consumedOffsets(), OffsetAndMetadata::new);
    }

    private String metadata(InputQueue queue) {
        var dueTimes = new SavedTimes();
        context.punctuations().save(dueTimes, records == recordsAtSeal && !context.hasWrites());
        Map<String, Long> closings = context.time().closings();
        SavedTimes saved = time.save(queue, false);
        saved.merge(dueTimes);
        sink.save(saved);
        skipRecorders.forEach(recorder -> recorder.save(queue.partition(), saved));
        String metadata = new CommittedTime(queue.partitionTime(), closings, saved).encode();
        int maxLength = maxMetadataLength.getAsInt();
        if (metadata.length() <= maxLength) {
            return metadata;
        }
        if (!hasReportedCompactTimes) {
            hasReportedCompactTimes = true;
            LOG.warn(
                    "task {} commits its times in a compact form, because they take {} characters; read \"Offset metadata\""
                            + " in docs/kafka.md before Kafka Streams or version 0.0.2 runs it",
                    context.environment().taskId(),
                    metadata.length());
        }
        SavedTimes compact = time.save(queue, true);
        sink.save(compact);
        skipRecorders.forEach(recorder -> recorder.save(queue.partition(), compact));
        return CommittedTime.compact(queue.partitionTime(), closings, compact, time.table(), dueTimes, maxLength)
                .encode();
    }

    @Override
    public boolean narrow(Throwable cause) {
        if (Throwables.getCausalChain(cause).stream().anyMatch(RecordTooLargeException.class::isInstance)) {
            context.cursor().largestWrite().unit().ifPresent(search::failedIn);
        }
        // A sink finds its own rejected records, and those from memory return through the topic in another order.
        return !sink.isPresent() && !handed.isUncommitted() && search.refused(cause);
    }

    @Override
    public boolean shrink() {
        return size.shrink();
    }

    @Override
    public void sealed(Map<TopicPartition, Long> offsets) {
        context.rollback().sealed();
        queues.all().forEach(InputQueue::sealed);

        context.transactionBeginsAt(offsets);
        recordsAtSeal = records;
        hasInitWrites = false;
    }

    @Override
    public boolean wasStalled() {
        return sink.wasStalled();
    }

    @Override
    public void committed() {
        context.rollback().committed();
    }

    @Override
    public void aborted() {
        TaskTrace trace = context.cursor().trace();
        if (trace != null) {
            trace.aborted();
        }
    }

    @Override
    public void closeProcessors() {
        restoringFeeds.forEach(StoreFeed::close);
        time.close();
        graph.close();
    }

    @Override
    public Future<?> prepareRewind(Map<TopicPartition, OffsetAndMetadata> committed) {
        return inputs.startOffsets().prepare(Sets.difference(inputs(), committed.keySet()));
    }

    @Override
    public void rewind(Map<TopicPartition, OffsetAndMetadata> committed) {
        restoringFeeds.forEach(StoreFeed::close); // restoration has finished
        context.rollback().rewound();
        isInRecord = false;
        Map<TopicPartition, Long> offsets = new HashMap<>();
        SavedTimes saved = new SavedTimes();
        for (InputQueue queue : queues.all()) {
            OffsetAndMetadata position = committed.get(queue.partition());
            long offset = position == null ? startOffset(queue.partition()) : position.offset();
            CommittedTime metadata = position == null ? CommittedTime.NONE : CommittedTime.decode(position.metadata());
            inputs.rewind(queue, offset, metadata.partitionTime());
            queue.setHandedRecords(metadata.saved().get(SavedTimes.HANDED_RECORDS, 0));
            offsets.put(queue.partition(), offset);
            time.table().unpack(metadata.saved());
            saved.merge(metadata.saved());
            metadata.closings().forEach(context.time()::close);
            commitsStart |= position == null && inputs.startOffsets().isMoving(queue.partition());
        }
        context.transactionBeginsAt(offsets);
        if (!committed.isEmpty()
                && committed.values().stream()
                        .allMatch(offset -> offset.metadata().isEmpty())) {
            saved.put(OperatorClocks.TIMES_OMITTED, 1); // a tool has set the offsets
        }
        sink.restore(saved);
        skipRecorders.forEach(recorder -> recorder.rewind(saved));
        time.rewind(saved, () -> context.punctuations().restore(saved, graph::init));
        hasInitWrites = context.hasWrites();
    }

    private long startOffset(TopicPartition partition) {
        try {
            return inputs.startOffsets().of(partition);
        } catch (StreamsException e) {
            throw e; // the reset policy cannot be applied; not a failure of the log
        } catch (KafkaException e) {
            throw LogCallFailedException.beforeReading(e);
        }
    }
}
