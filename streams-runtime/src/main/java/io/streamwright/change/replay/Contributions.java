package io.streamwright.change.replay;

import static io.streamwright.change.replay.ContributionFormat.NOTHING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Equivalence;
import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import com.google.common.hash.Hashing;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.change.fill.SentRows;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.regroup.RegroupTable.Selected;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.store.NoteStores;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.graph.NodeContext;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopicRef;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what each row of a table has added to the aggregations of one {@link Grouping}, and makes the row's next update retract that.
 *
 * <p><b>Rule: a stored contribution is what its aggregation has of that row.</b> It is written with the record that brings it there. The
 * functions before the grouping may thus change, or look something up. A row without a stored contribution retracts what those functions
 * give for its old value, as in Kafka Streams. So a contribution may always be forgotten, but must never be stale ({@link
 * TaskContributions}).
 *
 * <p>Confined to the task's thread.
 */
final class Contributions {
    private static final Logger LOG = LoggerFactory.getLogger(Contributions.class);

    final Grouping grouping;

    private final List<Target> targets = new ArrayList<>();
    private final TaskAccess task;
    private final NodeCalls nodes;
    private final FillPlan plan;
    private final SentRows fill;
    private final BooleanSupplier areValid;
    private final ContributionFormat format;

    /** Null unless the selector is running for a row. */
    private @Nullable Sending sending;

    /** Whether the row that is being updated remains in its store; null unless an update is on its way from there. */
    private @Nullable Boolean rowRemains;

    private long sendings;
    private boolean hasLogged;

    /** An aggregation, with the hash in the keys of its contributions. A rebuilt one has another, since it begins with whole rows. */
    private record Target(TableOperator aggregation, byte[] hash) {
        String sink() {
            return aggregation.topics().orElseThrow().gate();
        }

        Bytes keyOf(byte[] id) {
            return Bytes.wrap(NoteStores.keyOf(id, hash, false));
        }
    }

    /** The passage of one row through the selector. */
    private static final class Sending {
        private final byte[] id;
        private final boolean rowRemains;

        /** Whether it only finds out what the row adds, and writes no record. */
        private final boolean isTrial;

        private @Nullable Selected added;
        private byte @Nullable [] written;

        Sending(byte[] id, boolean rowRemains, boolean isTrial) {
            this.id = id;
            this.rowRemains = rowRemains;
            this.isTrial = isTrial;
        }
    }

    Contributions(Grouping grouping, ReplayFeed feed, TaskAccess task, SentRows fill, BooleanSupplier areValid) {
        this.grouping = grouping;
        this.task = task;
        this.nodes = task.nodes();
        this.plan = feed.fills.plan();
        this.fill = fill;
        this.areValid = areValid;
        for (TableOperator aggregation : grouping.aggregations()) {
            String build = feed.builds().list(List.of(aggregation.store().orElseThrow()));
            targets.add(new Target(
                    aggregation,
                    Hashing.murmur3_128()
                            .hashString(grouping.keyStore() + "/" + build, UTF_8)
                            .asBytes()));
        }
        // One format for all, so that equal contributions have equal bytes.
        Target first = targets.getFirst();
        this.format = new ContributionFormat(() -> nodes.formatOf(first.sink(), sourceOf(first, feed.topology)));
    }

    private static SourceNode sourceOf(Target target, Blueprint topology) {
        TopicRef topic = TopicRef.internal(Iterables.getOnlyElement(
                target.aggregation.topics().orElseThrow().readers().keySet()));
        return topology.sources().stream()
                .filter(source -> source.reads(topic))
                .findFirst()
                .orElseThrow();
    }

    /** Call it before {@link UnsentUpdates#connect}, so that it sees the updates and repairs that those let pass. */
    void connect() {
        nodes.intercept(grouping.sender(), this::send);
        grouping.storeByEntry().forEach((entry, store) -> {
            if (!entry.equals(grouping.sender())) {
                nodes.intercept(entry, (update, process) -> enter(store, update, process));
            }
        });
        Multimaps.index(targets, Target::sink)
                .asMap()
                .forEach((sink, readers) -> nodes.intercept(sink, (part, process) -> write(readers, part, process)));
    }

    private boolean concerns(Record<@Nullable Object, @Nullable Object> update) {
        return areValid.getAsBoolean()
                && update.key() != null
                && changeIn(update).latest()
                && sending == null;
    }

    private static Change<?> changeIn(Record<?, ?> update) {
        return (Change<?>) requireNonNull(update.value());
    }

    /** A filter forwards nothing if it rejects both values, although its former version may have accepted the old one. */
    private void enter(
            String store,
            Record<@Nullable Object, @Nullable Object> update,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        if (!concerns(update) || fill.isSendingRow()) {
            process.accept(update);
            return;
        }
        Boolean outer = rowRemains;
        long before = sendings;
        rowRemains = changeIn(update).newValue() != null;
        try {
            if (nodes.skipsIn(() -> process.accept(update)).isEmpty() && sendings == before) {
                resultAfter(store, update)
                        .map(update::withValue)
                        .filter(result -> changeIn(result).newValue() == null || addsSomethingElse(result))
                        .ifPresent(result -> nodes.deliver(grouping.sender(), update.withValue(result.value())));
            }
        } finally {
            rowRemains = outer;
        }
    }

    /** Returns the row's present result as both values of an update, which changes nothing without a stored contribution. */
    private Optional<Change<Object>> resultAfter(String store, Record<@Nullable Object, @Nullable Object> update) {
        NodeContext context = nodes.openContext();
        try {
            return unlessFailing(() -> {
                Object result = grouping.rows()
                        .valueGiven(
                                context,
                                requireNonNull(update.key()),
                                Collections.singletonMap(store, changeIn(update).newValue()),
                                update.timestamp());
                return Optional.of(new Change<>(result, result));
            });
        } finally {
            nodes.closeContext(context, () -> {});
        }
    }

    private boolean addsSomethingElse(Record<?, ?> result) {
        Object key = requireNonNull(result.key());
        byte[] id = idOf(key);
        byte[] present =
                tryOut(key, id, () -> ValueAndTimestamp.make(changeIn(result).newValue(), result.timestamp()));
        return present != null
                && targets.stream()
                        .map(target -> store().get(target.keyOf(id)))
                        .anyMatch(stored -> stored != null && !ContributionFormat.SAME.equivalent(stored, present));
    }

    private void send(
            Record<@Nullable Object, @Nullable Object> update,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        sendings++;
        if (!concerns(update)) {
            process.accept(update);
            return;
        }
        Object key = requireNonNull(update.key());
        boolean remains = rowRemains != null ? rowRemains : changeIn(update).newValue() != null;
        sending = new Sending(idOf(key), remains, /* isTrial= */ false);
        try {
            if (fill.isSendingRow()) {
                process.accept(update);
            } else {
                sendToReceivers(sending, update, process);
            }
        } finally {
            sending = null;
        }
    }

    /** The aggregations of a grouping have different contributions if only some were rebuilt after a change. */
    private void sendToReceivers(
            Sending row,
            Record<@Nullable Object, @Nullable Object> update,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        Multimap<Optional<Equivalence.Wrapper<byte[]>>, Target> byStored = LinkedHashMultimap.create(1, 1);
        for (Target target : targets) {
            if (!fill.withholds(target.aggregation, requireNonNull(update.key()))
                    && plan.isMeantFor(update.headers(), target.aggregation.node())) {
                byStored.put(
                        Optional.ofNullable(store().get(target.keyOf(row.id))).map(ContributionFormat.SAME::wrap),
                        target);
            }
        }
        boolean differ = byStored.keySet().size() > 1;
        byStored.asMap().forEach((stored, ends) -> {
            Record<@Nullable Object, @Nullable Object> exact =
                    stored.map(content -> retracting(content.get(), update)).orElse(update);
            long parts = nodes.forwardedBy(grouping.sender());
            if (nodes.skipsIn(() -> process.accept(differ ? onlyTo(ends, exact) : exact))
                            .isEmpty()
                    && nodes.forwardedBy(grouping.sender()) == parts) {
                ends.forEach(target -> store().put(target.keyOf(row.id), row.rowRemains ? NOTHING : null));
            }
        });
    }

    private Record<@Nullable Object, @Nullable Object> retracting(
            byte[] stored, Record<@Nullable Object, @Nullable Object> update) {
        Object now = changeIn(update).newValue();
        if (stored.length == 0) {
            return update.withValue(new Change<>(now, null));
        }
        Optional<Selected> added = unlessFailing(() -> format.read(stored));
        return added.isPresent() ? update.withValue(new Change<Object>(now, added.get())) : update;
    }

    private Record<@Nullable Object, @Nullable Object> onlyTo(
            Collection<Target> ends, Record<@Nullable Object, @Nullable Object> update) {
        var route = plan.headerTo(
                UpdatePaths.storesOf(ends.stream().map(Target::aggregation).toList()));
        return update.withHeaders(new RecordHeaders(update.headers().toArray())
                .remove(route.key())
                .add(route));
    }

    /** Takes one of the records that the selector has made of a row. */
    private void write(
            Collection<Target> readers,
            Record<@Nullable Object, @Nullable Object> part,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        Sending row = sending;
        if (row == null) {
            process.accept(part);
            return;
        }
        Object value = changeIn(part).newValue();
        if (value != null && row.added == null) {
            row.added = new Selected(requireNonNull(part.key()), value);
        }
        if (row.isTrial || !nodes.skipsIn(() -> process.accept(part)).isEmpty()) {
            return;
        }
        byte[] stored = value != null ? added(row) : row.rowRemains ? NOTHING : null;
        for (Target target : readers) {
            if (plan.isMeantFor(part.headers(), target.aggregation.node())) {
                store().put(target.keyOf(row.id), stored);
            }
        }
    }

    /** Returns null if the contribution cannot be stored. */
    private byte @Nullable [] added(Sending row) {
        Selected added = row.added;
        if (row.written == null) {
            row.written = added == null
                    ? NOTHING
                    : unlessFailing(() -> Optional.of(format.write(added))).orElse(null);
        }
        return row.written;
    }

    /** Stores what the present functions give for a row, for the aggregations whose contribution is unknown. No update may be cached. */
    void learn(Object key, Supplier<@Nullable ValueAndTimestamp<Object>> rows, @Nullable UnsentUpdates skipped) {
        byte[] id = idOf(key);
        List<Target> unknown = targets.stream()
                .filter(target -> store().get(target.keyOf(id)) == null && !fill.withholds(target.aggregation, key))
                .filter(target -> skipped == null || !skipped.hasNote(key, target.aggregation))
                .toList();
        byte[] present = unknown.isEmpty() ? null : tryOut(key, id, rows);
        if (present != null) {
            unknown.forEach(target -> store().put(target.keyOf(id), present));
        }
    }

    /** Returns the contribution that the selector makes of a row, and sends nothing; null if that fails. */
    private byte @Nullable [] tryOut(Object key, byte[] id, Supplier<@Nullable ValueAndTimestamp<Object>> rows) {
        var row = new Sending(id, true, /* isTrial= */ true);
        Optional<Throwable> failure;
        sending = row;
        try {
            failure = nodes.attempt(grouping.sender(), () -> {
                ValueAndTimestamp<Object> found = rows.get();
                if (found != null) {
                    nodes.deliver(
                            grouping.sender(),
                            new Record<@Nullable Object, @Nullable Object>(
                                    key, new Change<>(found.value(), null), Math.max(0, found.timestamp())));
                }
            });
        } finally {
            sending = null;
        }
        failure.ifPresent(this::logOnce);
        return failure.isEmpty() ? added(row) : null;
    }

    /** An outage still fails the transaction. Any other failure only leaves a contribution unknown. */
    private <T> Optional<T> unlessFailing(Supplier<Optional<T>> userCode) {
        try {
            return userCode.get();
        } catch (RuntimeException failure) {
            nodes.classify(grouping.sender(), failure);
            logOnce(failure);
            return Optional.empty();
        }
    }

    private void logOnce(Throwable failure) {
        if (!hasLogged) {
            hasLogged = true;
            LOG.info(
                    "task {} does not know what some rows have added to the stores {}, so those retract what the present functions give: {}",
                    task.context().environment().taskId(),
                    UpdatePaths.storesOf(grouping.aggregations()),
                    failure.getClass().getName());
        }
    }

    /** Returns whether a key of the store belongs to one of the aggregations, as they are now. */
    boolean owns(Bytes key) {
        byte[] hash = NoteStores.hashIn(key.get());
        return targets.stream().anyMatch(target -> Arrays.equals(target.hash, hash));
    }

    /** Returns a number that changes with the aggregations and their builds. */
    long fingerprint() {
        return targets.stream()
                .mapToLong(target -> ByteBuffer.wrap(target.hash).getLong())
                .sum();
    }

    private byte[] idOf(Object key) {
        return NoteStores.idIn(task.context().stores().store(grouping.keyStore()), key);
    }

    @SuppressWarnings("unchecked") // as NoteStores defines it
    KeyValueStore<Bytes, byte[]> store() {
        return (KeyValueStore<Bytes, byte[]>)
                task.context().stores().store(NoteStores.Kind.CONTRIBUTIONS.storeOf(grouping.keyStore()));
    }
}
