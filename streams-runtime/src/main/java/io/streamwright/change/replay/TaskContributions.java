package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import io.streamwright.change.fill.KeyScan;
import io.streamwright.change.fill.SentRows;
import io.streamwright.change.fill.StoreAccess;
import io.streamwright.control.EditMarks;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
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
import io.streamwright.topology.TableRows;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Contributions} of a task from being stale, and learns those of the rows that have none.
 *
 * <p><b>Invariant: the contributions in a store are valid if its mark is in the offset of each input that has had records and can change a
 * row.</b> Kafka Streams, a run without that store and a tool that sets offsets all drop the mark, and an edit of an aggregation's rows changes its
 * name. The task then empties the store before it takes input.
 *
 * <p>Beside its input, it then learns what the present functions give for each row, and deletes the contributions to aggregations that
 * were rebuilt or removed. Confined to the task's thread.
 */
public final class TaskContributions implements OffsetKeeper, WorkSource {
    private static final String PREFIX = "contributions/";
    private static final String LEARNT = PREFIX + "learnt";
    private static final String LEARNING = PREFIX + "learning";
    private static final String SCAN = PREFIX + "scan";
    private static final int BATCH_KEYS = 512;

    private final TaskAccess task;
    private final List<Contributions> all = new ArrayList<>();
    private final List<Rows> scans = new ArrayList<>();
    private final InputTurns turns;
    private final Supplier<String> markPrefix;
    private final Set<String> changingSources = new HashSet<>();

    private Function<String, Optional<UnsentUpdates>> skipped = _ -> Optional.empty();
    private List<Contributions> stale = List.of();
    private boolean areValid;
    private boolean isLearnt;

    /** Null until it is known whether the stores have anything to delete or to learn. */
    private @Nullable Sweep sweep;

    private int scanIndex;
    private @Nullable KeyScan scan;
    private OffsetValues restored = new OffsetValues();
    private @Nullable OpenRows reader;

    /** A store with keys of a grouping's table. */
    private record Rows(Contributions contributions, String store) {}

    private record OpenRows(NodeContext context, TableRows.Reader rows) {}

    private TaskContributions(TaskAccess task, EditMarks edits) {
        this.task = task;
        this.turns = new InputTurns(task.queues());
        this.markPrefix = Suppliers.memoize(() -> PREFIX + lastEditOfAggregations(edits) + "/");
    }

    /** Such an edit may have put in by hand what an edit of a row has changed. */
    private long lastEditOfAggregations(EditMarks edits) {
        return all.stream()
                .flatMap(contributions -> UpdatePaths.storesOf(contributions.grouping.aggregations()).stream())
                .flatMap(store -> edits.byPlace().getOrDefault(store, Map.of()).values().stream())
                .reduce(0L, Math::max);
    }

    /** Returns the stores beside which contributions are kept. Those of windows would have to expire with them, and are left out. */
    public static Set<String> ownersIn(Blueprint topology) {
        Predicate<String> hasWindows = store ->
                requireNonNull(topology.stores().get(store)).content().windows().isPresent();
        Set<String> owners = new TreeSet<>();
        LackedUpdates.loggedGroupings(topology).stream()
                .filter(grouping -> grouping.rows().keyStores().stream().noneMatch(hasWindows))
                .forEach(grouping -> owners.add(grouping.keyStore()));
        return owners;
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
        for (Grouping grouping : feed.groupings()) {
            if (stores.contains(NoteStores.Kind.CONTRIBUTIONS.storeOf(grouping.keyStore()))) {
                var contributions =
                        new Contributions(grouping, feed, task, fill.orElseThrow(), () -> !clearing.holdsInput());
                contributions.connect();
                own.all.add(contributions);
                grouping.rows().keyStores().forEach(store -> own.scans.add(new Rows(contributions, store)));
            }
        }
        if (own.all.isEmpty()) {
            return Optional.empty();
        }
        own.changingSources.addAll(new Flow(feed.topology).to(own.writersOfRows()));
        task.addKeeper(own);
        task.addSource(clearing);
        task.addSource(own);
        return Optional.of(own);
    }

    /** A user's processor can write to a table's store. */
    private Set<String> writersOfRows() {
        return Stream.concat(
                        all.stream().map(contributions -> contributions.grouping.sender()),
                        task.definition().subTopology().nodes().stream()
                                .filter(node -> node instanceof ProcessorNode processor
                                        && !processor.work().isBuiltIn())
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
        // An unfinished sweep has left the contributions of removed aggregations, which may now have come back.
        boolean mayHaveLeftovers =
                committed.get(LEARNT) == OffsetValues.NONE && committed.get(LEARNING) != fingerprint();
        stale = all.stream()
                .filter(contributions -> mayHaveLeftovers || !isMarkedIn(committed, contributions))
                .toList();
        areValid = stale.isEmpty();
        isLearnt = areValid && committed.get(LEARNT) == fingerprint();
        scanIndex = isResuming() ? (int) committed.get(SCAN, 0) : 0;
        scan = null;
        sweep = null;
    }

    private boolean isMarkedIn(OffsetValues committed, Contributions contributions) {
        Predicate<InputQueue> isMarked =
                queue -> committed.get(markOf(queue.partition(), contributions)) != OffsetValues.NONE;
        return task.queues().stream().anyMatch(isMarked)
                && task.queues().stream()
                        .filter(queue -> changingSources.contains(
                                task.definition().inputs().get(queue.partition())))
                        .allMatch(isMarked.or(queue -> queue.partitionTime() == TaskTime.UNKNOWN));
    }

    private boolean isResuming() {
        return areValid && restored.get(LEARNING) == fingerprint() && restored.get(SCAN) != OffsetValues.NONE;
    }

    /** An internal topic keeps its mark under another application id. */
    private String markOf(TopicPartition input, Contributions contributions) {
        String id = task.context().environment().applicationId() + "-";
        return markPrefix.get() + contributions.grouping.keyStore() + "/"
                + (input.topic().startsWith(id) ? input.topic().substring(id.length()) : input.topic());
    }

    private long fingerprint() {
        return all.stream().mapToLong(Contributions::fingerprint).sum() >>> 1;
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        if (!areValid) {
            return;
        }
        all.forEach(contributions -> saved.put(markOf(input, contributions), 1));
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
        return owesResults() && turns.allowWork(nowMs);
    }

    @Override
    public Unit runNext() {
        if (scanIndex < scans.size()) {
            learnNext(scans.get(scanIndex));
            return Unit.STEP;
        }
        if (sweep == null) {
            sweep = new Sweep(all, key -> all.stream().anyMatch(contributions -> contributions.owns(key)));
        }
        isLearnt = !sweep.next();
        return Unit.LEFT_OUT;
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
        Grouping grouping = rows.contributions.grouping;
        task.nodes()
                .runUnit(
                        grouping.sender(),
                        List.of(PREFIX, rows.store, listed.position()),
                        listed.key().held().get(),
                        () -> learn(rows.contributions, listed));
    }

    private void learn(Contributions contributions, Listed<Object> listed) {
        Grouping grouping = contributions.grouping;
        List<Object> keys = new ArrayList<>(1);
        // A key that cannot be read gets no update either.
        var _ = task.nodes()
                .attempt(grouping.sender(), () -> keys.add(listed.key().read()));
        keys.forEach(key -> contributions.learn(
                key,
                () -> rowsOf(grouping).find(key),
                skipped.apply(grouping.sender()).orElse(null)));
    }

    private TableRows.Reader rowsOf(Grouping grouping) {
        if (reader == null) {
            NodeContext context = task.nodes().openContext();
            reader = new OpenRows(context, grouping.rows().open(context));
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
                sweep = new Sweep(stale, _ -> false);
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

    /** One pass over the stored contributions, which deletes those that it should not keep. It keeps no iterator open. */
    private static final class Sweep {
        private final Predicate<Bytes> keeps;
        private final Queue<KeyValueStore<Bytes, byte[]>> stores;
        private final Queue<Bytes> batch = new ArrayDeque<>();

        private @Nullable Bytes from;

        Sweep(List<Contributions> owners, Predicate<Bytes> keeps) {
            this.stores = new ArrayDeque<>(
                    owners.stream().map(Contributions::store).distinct().toList());
            this.keeps = keeps;
        }

        boolean hasNext() {
            while (batch.isEmpty() && !stores.isEmpty()) {
                try (KeyValueIterator<Bytes, byte[]> entries = stores.element().range(from, null)) {
                    while (batch.size() < BATCH_KEYS && entries.hasNext()) {
                        batch.add(entries.next().key);
                    }
                }
                if (batch.isEmpty()) {
                    stores.remove();
                    from = null;
                }
            }
            return !batch.isEmpty();
        }

        /** Looks at one contribution, and returns false if there was none left. */
        boolean next() {
            if (!hasNext()) {
                return false;
            }
            Bytes key = batch.remove();
            from = Bytes.wrap(Arrays.copyOf(key.get(), key.get().length + 1));
            if (!keeps.test(key)) {
                stores.element().put(key, null);
            }
            return true;
        }
    }
}
