package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.hash.HashCode;
import io.streamwright.change.fill.SentRows;
import io.streamwright.change.replay.CopyPaths.Copies;
import io.streamwright.change.replay.CopyPaths.Start;
import io.streamwright.control.EditMarks;
import io.streamwright.dsl.operator.Change;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.HeldRecord;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.Record;
import io.streamwright.store.RowEdits;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.CalledRecord;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputSource;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.output.Output;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.TableOperator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a task's queued records between its input records, batch by batch. A task has this only from its first replay on.
 *
 * <p>A batch is loaded when all of the task's earlier entries are decided, so none of its records has been taken.
 *
 * <p><b>Invariant: a record reaches a table or {@linkplain CopyPaths its copy} only if the task has processed no later one of its key, and no edit has replaced its row since.</b> The task watches
 * its input for the batch's keys from before {@link LaterRecords} and {@link CompetingRecords} search the topics, so no record escapes both.
 *
 * <p>Confined to the task's thread.
 */
public final class TaskReplays implements WorkSource, TransactionalState {
    private static final Logger LOG = LoggerFactory.getLogger(TaskReplays.class);
    private static final long LOAD_INTERVAL_MS = 100;
    private static final long BACKOFF_MS = 2_000;

    private final ReplayFeed feed;
    private final TaskAccess task;
    private final TaskSkips skips;
    private final LackedUpdates lacked;
    private final LateReplays late;
    private final Map<TopicPartition, String> sources;
    private final Map<TopicPartition, InputQueue> queues;
    private final TaskContext context;
    private final NodeCalls nodes;
    private final Set<String> lackedCalls = new HashSet<>();
    private final Output.Topic entries;
    private final Map<String, RowPaths.Path> paths = new HashMap<>();

    /** For the key of each row in the batch, whether an input record has had it. */
    private final Map<RowKey, Boolean> isOvertaken = new HashMap<>();

    /** The input since the batch was loaded; null if none of its records can have a copy. */
    private @Nullable CompetingRecords recentInput;

    /** The outcomes of the batch's first records, of which {@link #sealed} are committing or {@link #committed}. */
    private final List<ReplayState> outcomes = new ArrayList<>();

    private List<Replay> batch = List.of();
    private int sealed;
    private int committed;
    private boolean isAborted;

    private @Nullable CompletableFuture<ReplayFeed.Batch> loading;
    private CompletableFuture<Findings> findings = CompletableFuture.completedFuture(Findings.NONE);
    private OptionalLong awaitedOffset = OptionalLong.empty();
    private long notBeforeMs = Long.MIN_VALUE;

    private record RowKey(TopicPartition input, @Nullable Bytes key) {}

    /**
     * What the log says about a batch.
     *
     * @param objections the records whose keys may have later ones in their own topics
     * @param contested those that have newer {@link CompetingRecords}
     * @param replaced the ways to the tables in which a later record of its key replaces a row
     */
    private record Findings(
            Map<HashCode, ReplayState> objections,
            Set<HashCode> contested,
            Map<Start, Copies> copies,
            Map<Start, RowPaths.Path> replaced) {
        static final Findings NONE = new Findings(Map.of(), Set.of(), Map.of(), Map.of());
    }

    private TaskReplays(ReplayFeed feed, TaskAccess task, TaskSkips skips, LackedUpdates lacked, LateReplays late) {
        this.skips = skips;
        this.lacked = lacked;
        this.late = late;
        this.feed = feed;
        this.task = task;
        this.sources = task.definition().inputs();
        this.queues = Maps.uniqueIndex(task.queues(), InputQueue::partition);
        this.context = task.context();
        this.nodes = task.nodes();
        this.entries = task.output().topic(feed.topic.name());
    }

    /** Makes a new task take its replays, as soon as the feed has one for it. */
    public static void connect(ReplayFeed feed, TaskAccess task, Optional<SentRows> fill) {
        var marks = new SkipMarks(task);
        task.addKeeper(marks);
        Optional<TaskContributions> contributions = TaskContributions.connect(feed, task, fill);
        LackedUpdates lacked = LackedUpdates.connect(feed, task, fill);
        contributions.ifPresent(own -> own.respect(lacked));
        var skips = new TaskSkips(feed, task, marks, lacked);
        task.nodes().assessSkipsWith(skips);
        var late = new LateReplays(feed, task);
        late.connect();
        Runnable start = () -> new TaskReplays(feed, task, skips, lacked, late).start();
        task.context()
                .rollback()
                .register(feed.subscribe(task.definition().inputs().keySet(), () -> task.post(start)));
    }

    private void start() {
        task.addSource(context.rollback().register(this));
        task.wrapDelivery(
                plain -> (InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record) -> {
                    noteInput(queue.partition(), raw);
                    plain.deliver(queue, raw, record);
                });
    }

    /** Notes an input record that is about to be processed. */
    private void noteInput(TopicPartition input, LogRecord record) {
        if (!isOvertaken.isEmpty() && !context.isReplaying()) {
            isOvertaken.replace(keyOf(input, record), true);
        }
        if (recentInput != null && !context.isReplaying()) {
            recentInput.add(input, record);
        }
    }

    private static RowKey keyOf(TopicPartition input, LogRecord record) {
        byte[] key = record.key();
        return new RowKey(input, key == null ? null : Bytes.wrap(key));
    }

    @Override
    public Precedence precedence() {
        return Precedence.BEFORE_RECORDS;
    }

    @Override
    public boolean holdsInput() {
        return false;
    }

    @Override
    public boolean isDue(long nowMs) {
        return !task.holds(Hold.REPLAYS) && poll(nowMs);
    }

    /** Continues to load records without blocking, and returns whether one is ready. */
    private boolean poll(long nowMs) {
        try {
            if (batch.isEmpty() && loading == null && nowMs >= notBeforeMs && feed.hasQueued(sources.keySet())) {
                loading = feed.load(sources.keySet(), awaitedOffset);
                notBeforeMs = nowMs + LOAD_INTERVAL_MS;
            }
            if (loading != null && loading.isDone()) {
                begin(loading.join());
            }
            if (outcomes.size() == batch.size() || !findings.isDone()) {
                return false;
            }
            findings.join();
            return true;
        } catch (CompletionException failure) {
            LOG.warn(
                    "task {} cannot read its replayed records yet: {}",
                    context.environment().taskId(),
                    failure.getMessage());
            dropBatch();
            notBeforeMs = nowMs + BACKOFF_MS;
            return false;
        }
    }

    private void begin(ReplayFeed.Batch loaded) {
        loading = null;
        awaitedOffset = loaded.awaitedOffset();
        batch = loaded.replays();
        List<Replay> rows = batch.stream()
                .filter(replay -> replay.record().key() != null
                        && !replay.isUpdate()
                        && !wholePathOf(replay).gates().isEmpty())
                .toList();
        Map<Start, List<Replay>> copied = batch.stream()
                .filter(replay -> !replay.isUpdate())
                .collect(Collectors.groupingBy(this::wayOf, LinkedHashMap::new, Collectors.toList()));
        copied.keySet().removeIf(start -> !feed.copies().mayHaveCopies(start));
        for (Replay replay : Iterables.concat(rows, Iterables.concat(copied.values()))) {
            if (replay.record().key() != null) {
                isOvertaken.put(keyOf(replay.input(), replay.record()), false);
            }
        }
        recentInput = copied.isEmpty() ? null : new CompetingRecords(batch);
        Set<Start> toTables = rows.stream().map(this::wayOf).collect(Collectors.toSet());
        findings = rows.isEmpty() && copied.isEmpty()
                ? CompletableFuture.completedFuture(Findings.NONE)
                : feed.lookUp(log -> search(rows, toTables, copied, log));
    }

    /** Runs in the background. */
    private Findings search(List<Replay> rows, Set<Start> toTables, Map<Start, List<Replay>> copied, EngineLog log) {
        Map<Start, Copies> copies = new HashMap<>();
        Set<Replay> searched = new LinkedHashSet<>(rows);
        Set<HashCode> contested = new HashSet<>();
        copied.forEach((start, replays) -> {
            Copies found = feed.copies().copiesOf(start, log.topics());
            copies.put(start, found);
            if (!found.isEmpty()) {
                searched.addAll(replays);
            }
            if (!replays.stream().allMatch(Replay::acceptsUnordered)) {
                contested.addAll(CompetingRecords.search(replays, found.competitors(), log));
            }
        });
        Map<Start, RowPaths.Path> replaced = Maps.toMap(
                toTables,
                start -> feed.paths().replacedFrom(start.node(), feed.copies().hasOnlyRows(start, log.topics())));
        return new Findings(
                LaterRecords.objectionsTo(searched, log, feed.topic.applicationId()), contested, copies, replaced);
    }

    private Start wayOf(Replay replay) {
        return new Start(
                replay.source().topic(),
                requireNonNull(sources.get(replay.input())),
                startOf(replay),
                calledOf(replay).map(CalledRecord::node));
    }

    private boolean isRow(Replay replay) {
        return !replay.isUpdate() && !pathOf(replay).gates().isEmpty();
    }

    /** Only the user can tell whether a table behind a new key or a filter has a newer row, so an accepted replay gets there as an event. */
    private RowPaths.Path pathOf(Replay replay) {
        RowPaths.Path path = wholePathOf(replay);
        return replay.acceptsUnordered() && !isReplacedByEdit(replay, path) ? replacedPathOf(replay) : path;
    }

    private RowPaths.Path wholePathOf(Replay replay) {
        return paths.computeIfAbsent(startOf(replay), feed.paths()::from);
    }

    private RowPaths.Path replacedPathOf(Replay replay) {
        return findings.join().replaced.getOrDefault(wayOf(replay), wholePathOf(replay));
    }

    private String startOf(Replay replay) {
        return nodes.holderOf(replay.holder()).orElse(requireNonNull(sources.get(replay.input())));
    }

    @Override
    public Unit runNext() {
        Replay replay = batch.get(outcomes.size());
        Copies copies =
                replay.isUpdate() ? Copies.NONE : findings.join().copies.getOrDefault(wayOf(replay), Copies.NONE);
        ReplayState decision = decide(replay, copies);
        var done = new AtomicReference<Unit>();
        boolean isLate = late.isLate(replay.id(), () -> done.set(run(replay, decision, copies.gates())));
        Unit unit = requireNonNull(done.get());
        ReplayState outcome = isLate && decision == ReplayState.APPLIED ? ReplayState.LATE : decision;
        if (unit != Unit.LEFT_OUT) {
            skips.reportReplayed(startOf(replay), replay);
        }
        KafkaException refusal = entries.send(
                0, context.clock().nowMs(), replay.id().asBytes(), ReplayTopic.encode(outcome), LogRecord.NO_HEADERS);
        if (refusal != null) {
            throw new StreamsException("a replayed record cannot be noted in topic " + feed.topic.name(), refusal);
        }
        outcomes.add(outcome);
        return unit;
    }

    private ReplayState decide(Replay replay, Copies copies) {
        if (lacksItsCalls(replay)) {
            return ReplayState.WITHDRAWN;
        }
        if (!copies.isEmpty() && !replay.acceptsUnordered() && mayUndoNewer(replay, copies)) {
            return ReplayState.UNORDERED;
        }
        if (isRow(replay)) {
            return outcomeOfRow(replay, pathOf(replay));
        }
        return copies.gates().isEmpty() || replay.record().key() == null
                ? ReplayState.APPLIED
                : outcomeAmongRecords(replay, pathOf(replay));
    }

    /** Returns whether a record would reach a copy that may have a newer one of its key. */
    private boolean mayUndoNewer(Replay replay, Copies copies) {
        RowPaths.Path path = pathOf(replay);
        ReplayState byKey = outcomeAmongRecords(replay, path);
        if (byKey == ReplayState.SUPERSEDED) {
            return !path.gates().containsAll(copies.doubtful());
        }
        return byKey == ReplayState.UNORDERED
                || findings.join().contested.contains(replay.id())
                || requireNonNull(recentInput).hasNewer(replay, copies.competitors());
    }

    private Unit run(Replay replay, ReplayState decision, Set<String> copies) {
        if (replay.isUpdate()) {
            Header row = new RecordHeaders(replay.record().headers()).lastHeader(DeadLetterHeaders.NOTED);
            return row == null ? repeatUpdate(replay) : sendNotedRow(replay, row.value());
        }
        InputQueue input = requireNonNull(queues.get(replay.input()));
        if (decision == ReplayState.APPLIED) {
            return apply(replay, input.source().forReplay(replay.record().offset()), filledSince(replay));
        }
        RowPaths.Path path = pathOf(replay);
        if (decision != ReplayState.SUPERSEDED || !path.hasOtherUses()) {
            return Unit.LEFT_OUT;
        }
        skips.reportSuperseded(startOf(replay));
        // An edit supersedes only the row of a table.
        return copies.isEmpty() || outcomeAmongRecords(replay, path) != ReplayState.SUPERSEDED
                ? applyOutside(path.gates(), path.userCode(), replay, input.node())
                : applyOutside(
                        Sets.union(path.gates(), copies),
                        Sets.union(path.userCode(), feed.copies().userCodeBehind(startOf(replay))),
                        replay,
                        input.node());
    }

    /** Returns the aggregations that are newer than an update of their table. They began with rows that included it. */
    private Set<String> filledSince(Replay update) {
        return Maps.filterValues(
                        feed.paths().aggregationsOf(requireNonNull(sources.get(update.input()))),
                        store -> update.holder().isEmpty() && !isOwed(update, store))
                .keySet();
    }

    private boolean isOwed(Replay update, String store) {
        return feed.builds().isListed(store, update.aggregations());
    }

    /** Sends a row as it is now to the aggregations that still have a note of it. */
    private Unit sendNotedRow(Replay update, byte[] id) {
        Map<Optional<UnsentUpdates>, List<TableOperator>> owed = feed.updates().tables.all().stream()
                .filter(table ->
                        table.store().filter(store -> isOwed(update, store)).isPresent())
                .collect(Collectors.groupingBy(
                        table -> lacked.senderTo(table, update.holder()), LinkedHashMap::new, Collectors.toList()));
        skips.reportOutdated(UpdatePaths.storesOf(owed.getOrDefault(Optional.empty(), List.of())));
        List<UnsentUpdates> senders =
                owed.keySet().stream().flatMap(Optional::stream).toList();
        if (senders.isEmpty()) {
            return Unit.LEFT_OUT;
        }
        task.flushCaches();
        LogRecord row = update.record();
        var shown = new HeldResult(
                new byte[0], row.key(), row.value(), row.timestamp(), ReplayMark.headersOf(update), Optional.empty());
        nodes.runUnit(senders.getFirst().sender(), update.id(), shown, () -> {
            nodes.skipOnlyStepsOfUnit(); // so that another failure is noted
            var cause = new Record<@Nullable Object, @Nullable Object>(
                    RowEdits.rowKeyIn(context.stores().store(update.holder()), id),
                    null,
                    row.timestamp(),
                    new RecordHeaders(row.headers()).remove(DeadLetterHeaders.NOTED));
            senders.forEach(sender -> sender.repeat(cause, requireNonNull(owed.get(Optional.of(sender)))));
        });
        return Unit.STEP;
    }

    /** Emits an update that has no note again, for the aggregations that lacked it. */
    private Unit repeatUpdate(Replay update) {
        UpdatePaths ways = feed.updates();
        Optional<TableOperator> table = ways.tables.ofStore(update.holder()).filter(skips::isReadable);
        List<TableOperator> reachable =
                table.map(from -> ways.repeatableBehind(from, from.node())).orElse(List.of());
        Map<Boolean, List<TableOperator>> owed = ways.tables.all().stream()
                .filter(other ->
                        other.store().filter(store -> isOwed(update, store)).isPresent())
                .collect(Collectors.partitioningBy(reachable::contains));
        skips.reportOutdated(UpdatePaths.storesOf(requireNonNull(owed.get(false))));
        List<TableOperator> ends = requireNonNull(owed.get(true));
        if (ends.isEmpty()) {
            return Unit.LEFT_OUT;
        }
        byte[] current = RowEdits.currentValue(
                context.stores().store(update.holder()),
                requireNonNull(update.record().key()));
        if (!Arrays.equals(current, update.record().value())) {
            skips.reportOvertaken(UpdatePaths.storesOf(ends));
        }
        Headers headers = new RecordHeaders(update.record().headers()).remove(DeadLetterHeaders.OLD_VALUE);
        if (ends.size() < reachable.size()) {
            headers.add(feed.fills.plan().headerTo(UpdatePaths.storesOf(ends)));
        }
        nodes.without(
                ways.besideWay(table.orElseThrow(), ends),
                () -> emit(update, table.orElseThrow().node(), headers));
        return Unit.STEP;
    }

    private void emit(Replay update, String node, Headers headers) {
        LogRecord row = update.record();
        var marked = new RecordHeaders(ReplayMark.headersOf(update));
        byte[] old =
                requireNonNull(marked.lastHeader(DeadLetterHeaders.OLD_VALUE)).value();
        var shown = new HeldResult(
                new byte[0],
                row.key(),
                row.value(),
                row.timestamp(),
                marked.remove(DeadLetterHeaders.OLD_VALUE).toArray(),
                Optional.empty(),
                Optional.of(new HeldResult.OldValue(old)));
        StateStore store = context.stores().store(update.holder());
        nodes.runUnit(
                node,
                update.id(),
                shown,
                () -> nodes.forward(
                        node,
                        new Record<>(
                                RowEdits.keyIn(store, requireNonNull(row.key()).clone()),
                                new Change<>(
                                        RowEdits.valueIn(store, copyOf(row.value())),
                                        RowEdits.valueIn(store, copyOf(old))),
                                row.timestamp(),
                                headers)));
    }

    private ReplayState outcomeOfRow(Replay replay, RowPaths.Path path) {
        if (isReplacedByEdit(replay, path)) {
            return ReplayState.SUPERSEDED;
        }
        ReplayState outcome = outcomeAmongRecords(replay, path);
        if (outcome == ReplayState.SUPERSEDED && !replacedPathOf(replay).gates().containsAll(path.gates())) {
            return ReplayState.UNORDERED;
        }
        boolean isTouched =
                path.stores().keySet().stream().anyMatch(store -> editOf(replay, store) != EditMarks.Verdict.UNTOUCHED);
        return isTouched && outcome == ReplayState.APPLIED && !replay.acceptsUnordered()
                ? ReplayState.UNORDERED
                : outcome;
    }

    private boolean isReplacedByEdit(Replay replay, RowPaths.Path path) {
        return Maps.filterValues(path.stores(), isDerived -> !isDerived).keySet().stream()
                .anyMatch(store -> editOf(replay, store) == EditMarks.Verdict.REPLACED);
    }

    private EditMarks.Verdict editOf(Replay replay, String store) {
        return feed.edits().about(store, replay.record().key(), replay.lastEdit());
    }

    private ReplayState outcomeAmongRecords(Replay replay, RowPaths.Path path) {
        // Records that were handed over are in no topic.
        boolean isOrdered =
                path.isOrdered() && requireNonNull(queues.get(replay.input())).handedRecords() == 0;
        if (!isOrdered && !replay.acceptsUnordered()) {
            return ReplayState.UNORDERED;
        }
        return isOvertaken.getOrDefault(keyOf(replay.input(), replay.record()), false)
                ? ReplayState.SUPERSEDED
                : findings.join().objections.getOrDefault(replay.id(), ReplayState.APPLIED);
    }

    /**
     * A processor may hold the record until the commit. So it emits other records first, and this one while the gates are shut. The
     * updates of an aggregation are current, and pass.
     */
    private Unit applyOutside(Set<String> gates, Set<String> userCode, Replay replay, InputSource source) {
        if (calledOf(replay)
                .filter(called -> feed.calls().isBehind(gates, called.node()))
                .isPresent()) {
            return Unit.LEFT_OUT;
        }
        nodes.emitHeldBy(userCode);
        return nodes.withGates(gates, feed.paths().streamsOfTables(), () -> {
            Unit unit = apply(replay, source, Set.of());
            nodes.emitHeldBy(userCode);
            return unit;
        });
    }

    private Unit apply(Replay replay, InputSource source, Set<String> excluded) {
        LogRecord original = replay.record();
        // The serialized input follows a record into calls and to the handlers, so a new dead letter finds the mark
        // there.
        Header[] marked = ReplayMark.headersOf(replay);
        // A deserializer may change the arrays, and a rewind needs them again.
        var raw = new LogRecord(
                original.offset(), original.timestamp(), copyOf(original.key()), copyOf(original.value()), marked);
        boolean isHeld = !replay.holder().isEmpty();
        Derivation derivation = replay.derivation()
                .orElseGet(() -> context.derivations().startingAt(isHeld ? null : replay.source()))
                .inReplay(replay.id().asLong());
        var held = new HeldRecord(replay.holder(), replay.id().toString(), replay.source(), raw.offset());
        CalledRecord called = calledOf(replay).orElse(null);
        if (called != null) {
            RawInput input = isHeld
                    ? new RawInput(
                            null, -1, raw.timestamp(), raw.key(), raw.value(), held.mark(marked, derivation.path()))
                    : new RawInput(replay.source(), raw.offset(), raw.timestamp(), raw.key(), raw.value(), marked);
            nodes.callAgain(replay.id(), called, input, derivation);
            return Unit.STEP;
        }
        if (isHeld) {
            nodes.without(excluded, () -> nodes.resume(held, raw, derivation));
            return Unit.STEP;
        }
        return context.derivations().continuing(derivation, () -> process(replay, raw, source, excluded));
    }

    private Optional<CalledRecord> calledOf(Replay replay) {
        return replay.calledRecord()
                .flatMap(saved ->
                        replay.calls().flatMap(context.callNames()::endOf).map(call -> new CalledRecord(call, saved)));
    }

    /** Returns whether the calls of a replay have changed so that it would repeat work, or give a call a second idempotency key. */
    private boolean lacksItsCalls(Replay replay) {
        Optional<String> route = replay.calls();
        if (route.isEmpty()) {
            return false;
        }
        Optional<String> call = context.callNames().endOf(route.get());
        boolean isKept = replay.calledRecord().isPresent()
                ? call.isPresent()
                : call.map(end -> reachesAsBefore(replay, end)).orElseGet(feed.calls()::hasNone);
        if (isKept) {
            return false;
        }
        if (lackedCalls.add(route.get())) {
            LOG.warn(
                    "task {} leaves dead letters waiting that have failed at the calls [{}], which it no longer has in that order and behind such"
                            + " steps as before. Replay them with the former operators, or write their records to the input again, which repeats all their work (logged once)",
                    context.environment().taskId(),
                    route.get());
        }
        return true;
    }

    /** A replay starts at the last store in which its record has waited. Behind a further store or a fan-out, the call would get a new idempotency key. */
    private boolean reachesAsBefore(Replay replay, String call) {
        return (replay.holder().isEmpty() || nodes.holderOf(replay.holder()).isPresent())
                && feed.calls().leadsStraight(startOf(replay), call);
    }

    private Unit process(Replay replay, LogRecord raw, InputSource source, Set<String> excluded) {
        var single = new InputQueue(replay.source(), source);
        single.reset(raw.offset(), requireNonNull(queues.get(replay.input())).partitionTime());
        single.add(new FetchedRecords(replay.source(), List.of(raw), raw.offset() + 1), Long.MAX_VALUE);
        Record<?, ?> decoded = single.peek();
        if (decoded == null) {
            return Unit.LEFT_OUT;
        }
        decoded.headers().remove(DeadLetterHeaders.REPLAY_MARK).remove(DeadLetterHeaders.NOTED);
        nodes.without(excluded, () -> context.replaying(() -> task.processExtra(single)));
        return Unit.RECORD;
    }

    private static byte @Nullable [] copyOf(byte @Nullable [] bytes) {
        return bytes == null ? null : bytes.clone();
    }

    @Override
    public void sealed() {
        sealed = outcomes.size();
    }

    @Override
    public void committed() {
        committed = sealed;
        if (committed > 0 && committed == batch.size()) {
            String format = "task {} has taken replayed records: {}";
            Multiset<ReplayState> counts = EnumMultiset.create(outcomes);
            if (counts.count(ReplayState.APPLIED) == committed) {
                LOG.info(format, context.environment().taskId(), counts);
            } else {
                LOG.warn(
                        format + "; \"dead-letters list\" shows those that were left out or late",
                        context.environment().taskId(),
                        counts);
            }
            dropBatch();
        }
    }

    @Override
    public void aborted() {
        isAborted = true;
    }

    @Override
    public void rewound() {
        if (isAborted) {
            sealed = committed;
            outcomes.subList(committed, outcomes.size()).clear();
        } else {
            dropBatch(); // only the topic knows what has committed
        }
        isAborted = false;
    }

    private void dropBatch() {
        findings.cancel(false);
        batch = List.of();
        outcomes.clear();
        isOvertaken.clear();
        recentInput = null;
        sealed = 0;
        committed = 0;
        loading = null;
        awaitedOffset = OptionalLong.empty();
    }
}
