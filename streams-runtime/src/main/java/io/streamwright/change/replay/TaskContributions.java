package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.common.hash.HashCode;
import io.streamwright.change.fill.KeyScan;
import io.streamwright.change.fill.SentRows;
import io.streamwright.change.fill.StoreAccess;
import io.streamwright.control.EditMarks;
import io.streamwright.store.ListedKeys.Listed;
import io.streamwright.store.NoteStores;
import io.streamwright.store.TaskStore;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.InputTurns;
import io.streamwright.task.graph.NodeContext;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.input.TaskTime;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableRows;
import io.streamwright.topology.Tables;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Contributions} of a task from being stale, and learns those of the rows that have none. It does the same for
 * {@link ReceivedRows}, each of whose stores stands for an aggregation here.
 *
 * <p><b>Invariant: the contributions to an aggregation are valid if its mark is in the offset of each input that has had records and can change a
 * row.</b> Kafka Streams, a run without that store and a tool that sets offsets all drop the mark, and an edit of an aggregation's rows changes its
 * name. The task then deletes them before it takes input.
 *
 * <p>Beside its input, it then learns what the present functions give for each row, and deletes the contributions to aggregations that
 * were removed. If rows can go unnoticed, as windows do, it looks for their contributions whenever the stores may have doubled. It
 * learns nothing behind a transformer with state, which must not run again. Confined to the task's thread.
 */
public final class TaskContributions implements OffsetKeeper, WorkSource {
    private static final String PREFIX = "contributions/";
    private static final String LEARNT = PREFIX + "learnt";
    private static final String LEARNING = PREFIX + "learning";
    private static final String SCAN = PREFIX + "scan";
    private static final int MIN_INSERTIONS_PER_SWEEP = 1_000;

    private final TaskAccess task;
    private final List<RowNotes> all = new ArrayList<>();
    private final List<TableOperator> aggregations = new ArrayList<>();
    private final List<Rows> scans = new ArrayList<>();
    private final InputTurns turns;
    private final Supplier<String> markPrefix;

    /** By the hash of an aggregation, the nodes whose records can change a row of its table. */
    private final SetMultimap<HashCode, String> changers = HashMultimap.create();

    private Function<String, Optional<UnsentUpdates>> skipped = _ -> Optional.empty();
    private Set<HashCode> marked = Set.of();
    private boolean areValid;
    private boolean isLearnt;

    /** Null unless a pass over the stores has begun. */
    private @Nullable Sweep sweep;

    private long nextSweepInsertions = 1;
    private int scanIndex;
    private @Nullable KeyScan scan;
    private OffsetValues restored = new OffsetValues();
    private @Nullable OpenRows reader;

    /** A store with keys of a noted table. */
    private record Rows(RowNotes notes, String store) {}

    private record OpenRows(NodeContext context, TableRows.Reader rows) {}

    private TaskContributions(TaskAccess task, EditMarks edits) {
        this.task = task;
        this.turns = new InputTurns(task.queues());
        this.markPrefix = Suppliers.memoize(() -> PREFIX + lastEditOfAggregations(edits) + "/");
    }

    /** Such an edit may have put in by hand what an edit of a row has changed. */
    private long lastEditOfAggregations(EditMarks edits) {
        return UpdatePaths.storesOf(aggregations).stream()
                .flatMap(store -> edits.byPlace().getOrDefault(store, Map.of()).values().stream())
                .reduce(0L, Math::max);
    }

    /** Returns the stores beside which contributions are kept. */
    public static Set<String> ownersIn(Blueprint topology) {
        return Stream.concat(
                        GroupedTable.allOf(topology).stream().map(GroupedTable::table),
                        RememberedTable.allOf(topology).stream().map(RememberedTable::table))
                .map(NotedTable::owner)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Gives a new task its contributions, if it has a store for any. Call it before {@link LackedUpdates#connect}. */
    static Optional<TaskContributions> connect(ReplayFeed feed, TaskAccess task, Optional<SentRows> fill) {
        List<String> stores = Lists.transform(task.definition().stores(), TaskStore::name);
        if (stores.stream().noneMatch(NoteStores::isStore)) {
            return Optional.empty();
        }
        var own = new TaskContributions(task, feed.edits());
        // A fill may run before it gets a turn.
        Clearing clearing = own.new Clearing();
        Predicate<HashCode> areValid = hash -> !clearing.holdsInput() || own.marked.contains(hash);
        Predicate<NotedTable> isOwn = table -> stores.contains(NoteStores.Kind.CONTRIBUTIONS.storeOf(table.owner()));
        for (GroupedTable grouped : feed.groupedTables()) {
            if (isOwn.test(grouped.table())) {
                var contributions = new Contributions(grouped, feed, task, fill.orElseThrow(), areValid);
                contributions.connect();
                own.aggregations.addAll(grouped.aggregations());
                own.add(contributions);
            }
        }
        for (RememberedTable input : feed.rememberedTables()) {
            if (isOwn.test(input.table())) {
                var received = new ReceivedRows(input, feed, task, fill, areValid);
                task.context().addRowMemory(input.table().reader(), received);
                own.add(received);
            }
        }
        if (own.all.isEmpty()) {
            return Optional.empty();
        }
        // Input that comes through a topic changes a row only when the task reads that topic.
        var flow = new Flow(task.definition().subTopology().nodes().stream()
                .collect(Collectors.toMap(TopologyNode::name, TopologyNode::parents)));
        for (RowNotes notes : own.all) {
            Set<String> before = flow.to(own.writersOfRows(notes.table, feed.topology.tables(), flow));
            notes.hashes().forEach(hash -> own.changers.putAll(hash, before));
        }
        task.addKeeper(own);
        task.addSource(clearing);
        task.addSource(own);
        return Optional.of(own);
    }

    private void add(RowNotes notes) {
        all.add(notes);
        if (!notes.table.rows().usesState()) {
            notes.table.rows().keyStores().forEach(store -> scans.add(new Rows(notes, store)));
        }
    }

    /** A user's processor can write to the store of a table before the grouping. */
    private Set<String> writersOfRows(NotedTable table, Tables tables, Flow flow) {
        Set<String> stores = flow.to(Set.of(table.reader())).stream()
                .flatMap(node -> Stream.ofNullable(tables.ofNode(node)))
                .flatMap(before -> before.store().stream())
                .collect(Collectors.toSet());
        return Stream.concat(
                        Stream.of(table.reader()),
                        task.definition().subTopology().nodes().stream()
                                .filter(node -> node instanceof ProcessorNode processor
                                        && !processor.work().isBuiltIn()
                                        && !Collections.disjoint(processor.stores(), stores))
                                .map(TopologyNode::name))
                .collect(Collectors.toSet());
    }

    /** Leaves out the rows of which an aggregation has an older value, because it lacks a skipped update. */
    void respect(LackedUpdates lacked) {
        skipped = lacked::senderAt;
    }

    @Override
    public void restore(OffsetValues committed) {
        close();
        restored = committed;
        marked = hashes().filter(hash -> isMarkedIn(committed, hash)).collect(Collectors.toSet());
        areValid = hashes().allMatch(marked::contains);
        isLearnt = areValid && committed.get(LEARNT) == fingerprint();
        scanIndex = isResuming() ? (int) committed.get(SCAN, 0) : 0;
        scan = null;
        sweep = null;
    }

    private boolean isMarkedIn(OffsetValues committed, HashCode aggregation) {
        Predicate<InputQueue> isMarked =
                queue -> committed.get(markOf(queue.partition(), aggregation)) != OffsetValues.NONE;
        return task.queues().stream().anyMatch(isMarked)
                && task.queues().stream()
                        .filter(queue -> changers.containsEntry(
                                aggregation, task.definition().inputs().get(queue.partition())))
                        .allMatch(isMarked.or(queue -> queue.partitionTime() == TaskTime.UNKNOWN));
    }

    private boolean isResuming() {
        return areValid && restored.get(LEARNING) == fingerprint() && restored.get(SCAN) != OffsetValues.NONE;
    }

    /** An internal topic keeps its mark under another application id. */
    private String markOf(TopicPartition input, HashCode aggregation) {
        String id = task.context().environment().applicationId() + "-";
        return markPrefix.get() + aggregation + "/"
                + (input.topic().startsWith(id) ? input.topic().substring(id.length()) : input.topic());
    }

    private long fingerprint() {
        return hashes().mapToLong(HashCode::asLong).sum() >>> 1;
    }

    private Stream<HashCode> hashes() {
        return all.stream().flatMap(notes -> notes.hashes().stream());
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        hashes().filter(hash -> areValid || marked.contains(hash)).forEach(hash -> saved.put(markOf(input, hash), 1));
        if (!areValid) {
            return;
        }
        if (isLearnt) {
            saved.put(LEARNT, fingerprint());
            return;
        }
        saved.put(LEARNING, fingerprint());
        if (scan != null) {
            saved.put(SCAN, scanIndex);
            scan.save(saved);
        }
    }

    /** Corrects the merged metadata of tasks whose keys another one takes over: it must look at all rows unless all of them had. */
    public static void keepCommonProgress(List<OffsetValues> sources, OffsetValues merged) {
        merged.remove(SCAN);
        if (sources.stream().anyMatch(source -> source.get(LEARNT) != merged.get(LEARNT))) {
            merged.remove(LEARNT);
        }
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
    public boolean owesResults() {
        return areValid && !isLearnt && !task.holds(Hold.WALL_CLOCK);
    }

    @Override
    public boolean isDue(long nowMs) {
        return (owesResults() || owesSweep()) && turns.allowWork(nowMs);
    }

    private boolean owesSweep() {
        return areValid && insertions() >= nextSweepInsertions && !task.holds(Hold.WALL_CLOCK);
    }

    private long insertions() {
        long sum = 0;
        for (RowNotes notes : all) {
            sum += notes.table.losesRowsSilently() ? notes.insertions() : 0;
        }
        return sum;
    }

    @Override
    public Unit runNext() {
        if (!isLearnt && scanIndex < scans.size()) {
            learnNext(scans.get(scanIndex));
            return Unit.STEP;
        }
        if (sweep == null) {
            sweep = sweepKeeping((notes, key) -> notes.hashes().contains(hashIn(key)) && notes.isNeeded(key));
        }
        if (!sweep.next()) {
            isLearnt = true;
            nextSweepInsertions = insertions() + Math.max(MIN_INSERTIONS_PER_SWEEP, sweep.kept());
            sweep = null;
        }
        return Unit.LEFT_OUT;
    }

    private Sweep sweepKeeping(BiPredicate<RowNotes, Bytes> keeps) {
        return new Sweep(
                all.stream().map(RowNotes::store).distinct().toList(),
                key -> all.stream().anyMatch(notes -> keeps.test(notes, key)));
    }

    private static HashCode hashIn(Bytes key) {
        return HashCode.fromBytes(NoteStores.hashIn(key.get()));
    }

    private void learnNext(Rows rows) {
        task.flushCaches();
        if (scan == null) {
            scan = scanOf(rows);
            if (isResuming() && restored.get(SCAN) == scanIndex) {
                scan.restore(restored, /* repeats= */ true);
            }
        }
        Listed<Object> listed = scan.next();
        if (listed == null) {
            close();
            scan = ++scanIndex < scans.size() ? scanOf(scans.get(scanIndex)) : scan;
            return;
        }
        NotedTable table = rows.notes.table;
        task.nodes()
                .runUnit(
                        table.reader(),
                        List.of(PREFIX, rows.store, listed.position()),
                        listed.key().held().get(),
                        () -> learn(rows.notes, listed));
    }

    private void learn(RowNotes notes, Listed<Object> listed) {
        NotedTable table = notes.table;
        List<Object> keys = new ArrayList<>(1);
        // A key that cannot be read gets no update either.
        var _ = task.nodes().attempt(table.reader(), () -> keys.add(listed.key().read()));
        keys.forEach(key -> notes.learn(
                key,
                () -> rowsOf(table).find(key),
                skipped.apply(table.reader()).orElse(null)));
    }

    private TableRows.Reader rowsOf(NotedTable table) {
        if (reader == null) {
            NodeContext context = task.nodes().openContext();
            reader = new OpenRows(context, table.rows().open(context));
        }
        return reader.rows;
    }

    private KeyScan scanOf(Rows rows) {
        return new KeyScan(new StoreAccess(task.context()).keys(rows.store), PREFIX);
    }

    @Override
    public void close() {
        OpenRows open = reader;
        reader = null;
        if (open != null) {
            task.nodes().closeContext(open.context, open.rows::close);
        }
    }

    /** Deletes all contributions that may be stale. A new task has nothing to delete or to learn, and needs no transaction for that. */
    private final class Clearing implements WorkSource.Exclusive {
        @Override
        public boolean holdsInput() {
            if (!areValid && sweep == null) {
                sweep = sweepKeeping((_, key) -> marked.contains(hashIn(key)));
                if (!sweep.hasNext()) {
                    begin();
                }
            }
            return !areValid;
        }

        @Override
        public Unit runNext() {
            if (!requireNonNull(sweep).next()) {
                begin();
            }
            return Unit.LEFT_OUT;
        }

        private void begin() {
            areValid = true;
            sweep = null;
            restored = new OffsetValues();
            isLearnt = scans.stream().allMatch(rows -> scanOf(rows).next() == null);
        }
    }
}
