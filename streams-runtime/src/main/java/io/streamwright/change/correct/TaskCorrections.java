package io.streamwright.change.correct;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.rollback.TransactionalState;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs a task's parts of the corrections, beside its input.
 *
 * <p><b>Rule: a correction is the present row of its key, or a tombstone, and goes only to the output.</b> From then on, that output has
 * what the operators assume. So the final rows depend neither on when a key is corrected nor on how often. The task still waits for
 * the {@link Backlog}, or consumers would see valid rows disappear for a while.
 *
 * <p>An output that {@linkplain OutputPath#combinesStores combines stores} needs their rows as they were at the change. So whenever the task opens,
 * it first loads the {@link FormerResults}, and then reviews each update of those stores until the corrections are sent.
 *
 * <p>The progress commits with the corrections, in the offset metadata. Confined to the task's thread.
 */
final class TaskCorrections implements WorkSource, OffsetKeeper, TransactionalState {
    private static final String ID = "corrections/id";
    private static final String PARTS = "corrections/parts";
    private static final String OFFSET = "corrections/offset";
    private static final String FAILED = "corrections/failed/";

    private final long id;
    private final List<Part> parts;
    private final TaskAccess task;
    private final LongPredicate hasCaughtUp;
    private final KeyCursor keys;
    private final Load load;
    private final SparedKeys spared = new SparedKeys();

    // By output.
    private final Map<String, OutputPath> paths = new HashMap<>();
    private final Map<String, FormerResults> former = new HashMap<>();
    private final Map<String, RowSender> senders = new HashMap<>();
    private final Set<String> failed = new HashSet<>();

    private boolean hasBegun;
    private boolean isSealedAtEnd;

    private TaskCorrections(
            long id,
            List<Part> parts,
            TaskAccess task,
            LongPredicate hasCaughtUp,
            BiFunction<Part, Long, CompletableFuture<KeyBatch>> reader) {
        this.id = id;
        this.parts = parts;
        this.task = task;
        this.hasCaughtUp = hasCaughtUp;
        this.keys = new KeyCursor(parts, reader);
        this.load = new Load(
                parts.stream()
                        .filter(part -> part.path().combinesStores() && part.hasFormerRows())
                        .toList(),
                reader);
        Multimaps.asMap(Multimaps.index(parts, Part::output)).forEach((output, own) -> {
            paths.put(output, own.getFirst().path());
            former.put(output, new FormerResults(own, task.context().stores()));
        });
    }

    /** Gives a task its parts. Call it before the task gets a source that changes its tables. */
    static void connect(
            long id,
            List<Part> parts,
            TaskAccess task,
            LongPredicate hasCaughtUp,
            BiFunction<Part, Long, CompletableFuture<KeyBatch>> reader) {
        var source = new TaskCorrections(id, parts, task, hasCaughtUp, reader);
        task.addKeeper(source);
        task.addSource(source.load);
        task.addSource(source);
        task.context().rollback().register(source);
        Maps.filterValues(source.paths, OutputPath::combinesStores).forEach(source::watch);
    }

    private void watch(String output, OutputPath path) {
        path.tables().stream()
                .filter(table -> table.store().isPresent() && !table.isBuffer())
                .forEach(table -> task.nodes().watchForwards(table.node(), key -> {
                    if (!keys.isAtEnd()) {
                        senderOf(output).review(key);
                    }
                }));
    }

    private RowSender senderOf(String output) {
        return senders.computeIfAbsent(
                output,
                _ -> new RowSender(
                        output,
                        Objects.requireNonNull(paths.get(output)),
                        Objects.requireNonNull(former.get(output)),
                        spared,
                        task,
                        () -> failed.add(output)));
    }

    static int partsSent(long id, OffsetValues committed) {
        return committed.get(ID) == id ? (int) committed.get(PARTS, 0) : 0;
    }

    /** Returns those of some outputs in which a task has left keys uncorrected. */
    static List<String> failedOutputs(long id, Collection<String> outputs, OffsetValues committed) {
        return outputs.stream()
                .filter(output -> committed.get(ID) == id && committed.get(FAILED + output) != OffsetValues.NONE)
                .toList();
    }

    @Override
    public void restore(OffsetValues committed) {
        hasBegun = committed.get(ID) == id && committed.get(OFFSET) != OffsetValues.NONE;
        keys.moveTo(partsSent(id, committed), hasBegun ? committed.get(OFFSET) : 0);
        spared.restore(committed);
        failed.clear();
        failed.addAll(failedOutputs(id, Lists.transform(parts, Part::output), committed));
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        Set<String> uncorrected = Sets.union(failed, load.givenUp);
        if (hasBegun || !uncorrected.isEmpty()) {
            saved.put(ID, id);
            uncorrected.forEach(output -> saved.put(FAILED + output, 1));
        }
        if (!keys.isAtEnd()) { // under no id, since they also hold for corrections that a later change carries over
            spared.save(saved);
        }
        if (hasBegun) {
            saved.put(PARTS, keys.index());
            saved.put(OFFSET, keys.offset());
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
        return !keys.isAtEnd() && !task.holds(Hold.WALL_CLOCK) && !keys.isStuck();
    }

    @Override
    public long untilDueMs() {
        return owesResults() ? KeyCursor.POLL_MS : Long.MAX_VALUE;
    }

    @Override
    public boolean isDue(long nowMs) {
        if (keys.isAtEnd() || task.holds(Hold.WALL_CLOCK)) {
            return false;
        }
        hasBegun = hasBegun || hasCaughtUp.test(nowMs);
        return hasBegun && keys.isReady(nowMs);
    }

    @Override
    public Unit runNext() {
        boolean hadKey = keys.next(
                (part, key) -> {
                    task.flushCaches();
                    senderOf(part.output()).correct(part, key);
                },
                lost -> failed.add(lost.output()));
        if (keys.isAtEnd()) {
            close();
        }
        return hadKey ? Unit.STEP : Unit.LEFT_OUT;
    }

    @Override
    public void close() {
        List<RowSender> open = List.copyOf(senders.values());
        senders.clear();
        open.forEach(RowSender::close);
    }

    @Override
    public void sealed() {
        isSealedAtEnd = keys.isAtEnd();
    }

    @Override
    public void committed() {
        if (isSealedAtEnd) {
            closed();
        }
    }

    @Override
    public void rewound() {} // the former results stay true

    @Override
    public void closed() {
        former.values().forEach(FormerResults::clear);
    }

    /** Loads the former results, before anything changes a store. Keys that cannot be read must not hold up the input for good. */
    private final class Load implements WorkSource {
        private final List<Part> needed;
        private final KeyCursor rows;

        /** The outputs whose former results are incomplete. */
        final Set<String> givenUp = new HashSet<>();

        Load(List<Part> needed, BiFunction<Part, Long, CompletableFuture<KeyBatch>> reader) {
            this.needed = needed;
            this.rows = new KeyCursor(needed, reader);
        }

        @Override
        public Precedence precedence() {
            return Precedence.EXCLUSIVE;
        }

        @Override
        public boolean holdsInput() {
            return !rows.isAtEnd() && !keys.isAtEnd();
        }

        @Override
        public long untilDueMs() {
            return holdsInput() ? KeyCursor.POLL_MS : Long.MAX_VALUE;
        }

        @Override
        public boolean isDue(long nowMs) {
            return holdsInput() && (rows.isReady(nowMs) || rows.isStuck());
        }

        @Override
        public Unit runNext() {
            if (rows.isStuck()) {
                for (Part part : needed.subList(rows.index(), needed.size())) {
                    giveUp(part);
                    Part.leftOut(part.output(), "topic " + part.correction().topic() + " was not read in time");
                }
                rows.moveTo(needed.size(), 0);
            } else {
                var _ = rows.next((part, key) -> senderOf(part.output()).learn(part, key), this::giveUp);
            }
            return Unit.LEFT_OUT;
        }

        private void giveUp(Part part) {
            givenUp.add(part.output());
        }
    }
}
