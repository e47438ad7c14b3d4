package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.change.fill.SentRows;
import io.streamwright.dsl.operator.Change;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.Record;
import io.streamwright.store.NoteStores;
import io.streamwright.store.RowEdits;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.fault.FaultContext;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.graph.NodeContext;
import io.streamwright.topology.TableOperator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Notes the updates that a {@link Grouping} has not sent, because a step between its stores and its topics was skipped.
 *
 * <p>A note belongs to a key and an aggregation. It has the rows from which the aggregation's value was computed: the name and the value of
 * each store, as {@link FieldBytes}. It is empty if the aggregation has nothing of that key.
 *
 * <p>Confined to the task's thread.
 */
final class UnsentUpdates {
    private static final byte[] NOTHING = {};

    private final Grouping grouping;
    private final SkipNotes notes;
    private final TaskAccess task;
    private final NodeCalls nodes;
    private final FillPlan plan;
    private final SentRows fill;
    private final BiConsumer<FaultContext, Unsent> listener;

    // A row that changes groups has two parts. These have the sinks that took a part of the current update, and that
    // failed for one.
    private final Set<String> sent = new HashSet<>();
    private final Set<String> refused = new HashSet<>();

    private boolean isWatching;
    private boolean isRepairing;

    /** An update that has failed on its way to an aggregation, with the store and the changelog key of its row. */
    record Unsent(TableOperator aggregation, String store, byte[] id) {}

    UnsentUpdates(
            Grouping grouping,
            SkipNotes notes,
            TaskAccess task,
            FillPlan plan,
            SentRows fill,
            BiConsumer<FaultContext, Unsent> listener) {
        this.grouping = grouping;
        this.notes = notes;
        this.task = task;
        this.nodes = task.nodes();
        this.plan = plan;
        this.fill = fill;
        this.listener = listener;
    }

    void connect() {
        grouping.storeByEntry()
                .forEach((entry, store) ->
                        nodes.intercept(entry, (update, process) -> take(entry, store, update, process)));
        grouping.aggregations().stream()
                .map(UnsentUpdates::sinkOf)
                .distinct()
                .forEach(sink -> nodes.intercept(sink, (part, process) -> write(sink, () -> process.accept(part))));
        fill.sendThrough(grouping.sender(), this::sendFirst);
    }

    private void sendFirst(Object key, List<TableOperator> filled, Runnable work) {
        nodes.skipOnlyStepsOfUnit();
        List<FaultContext> failures = watch(key, () -> nodes.runAs(grouping.sender(), null, work));
        if (!failures.isEmpty()) {
            settle(key, filled, () -> NOTHING, failures);
        }
    }

    private static String sinkOf(TableOperator aggregation) {
        return aggregation.topics().orElseThrow().gate();
    }

    private void take(
            String entry,
            String store,
            Record<@Nullable Object, @Nullable Object> update,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        Change<?> change = (Change<?>) requireNonNull(update.value());
        Object key = update.key();
        if (isRepairing || fill.isSendingRow() || !change.latest() || key == null) {
            process.accept(update);
            return;
        }
        Map<TableOperator, byte[]> noted = notesOf(key);
        if (noted.isEmpty()) {
            List<FaultContext> failures = watch(key, () -> process.accept(update));
            if (!failures.isEmpty()) {
                settle(key, receiversOf(key), () -> rowsBefore(key, store, change), failures);
            }
            return;
        }
        // The old value was never sent, and the functions may still fail for it. So only the table's other readers get
        // it.
        List<FaultContext> ofOthers = grouping.ownWay().contains(entry)
                ? List.of()
                : watch(key, () -> nodes.without(grouping.ownWay(), () -> process.accept(update)));
        Multimap<Bytes, TableOperator> byRows = LinkedHashMultimap.create();
        receiversOf(key)
                .forEach(table -> byRows.put(
                        Bytes.wrap(noted.containsKey(table) ? noted.get(table) : rowsBefore(key, store, change)),
                        table));
        Map<String, @Nullable Object> now = Collections.singletonMap(store, change.newValue());
        byRows.asMap().forEach((before, ends) -> repair(update, now, before.get(), ends, ofOthers));
    }

    /** Sends the present row of a key to those of some aggregations that have a note of it. No update may be cached. */
    void repeat(Record<@Nullable Object, @Nullable Object> cause, Collection<TableOperator> owed) {
        Multimap<Bytes, TableOperator> byRows = LinkedHashMultimap.create();
        notesOf(requireNonNull(cause.key())).forEach((table, before) -> {
            if (owed.contains(table)) {
                byRows.put(Bytes.wrap(before), table);
            }
        });
        byRows.asMap().forEach((before, ends) -> repair(cause, Map.of(), before.get(), ends, List.of()));
    }

    /**
     * Notes what the aggregations have of a record's key, if the record was left out of a table that is loaded from its source topic. A restore can
     * then give the key another row, since compaction removes the earlier one, and old skips are forgotten.
     */
    void leftOut(TopicPartition input, byte[] keyBytes) {
        grouping.storeByEntry().values().stream()
                .filter(store -> task.context().stores().isRestoredFrom(store, input))
                .findAny()
                .ifPresent(store -> {
                    var key = new AtomicReference<@Nullable Object>();
                    var _ = nodes.attempt(
                            grouping.sender(), () -> key.set(RowEdits.keyIn(store(store), keyBytes.clone())));
                    Optional.ofNullable(key.get()).ifPresent(this::noteRowsOf); // a key that cannot be read has no row
                });
    }

    private void noteRowsOf(Object key) {
        Set<TableOperator> noted = notesOf(key).keySet();
        byte[] rows = encode(store -> forwardedBy(store, key));
        receiversOf(key).stream()
                .filter(aggregation -> !noted.contains(aggregation))
                .forEach(aggregation -> notes.put(keyOf(idOf(key), aggregation), rows));
    }

    boolean hasNote(Object key, TableOperator aggregation) {
        return notesOf(key).containsKey(aggregation);
    }

    private Map<TableOperator, byte[]> notesOf(Object key) {
        if (!notes.mayHaveAny()) {
            return Map.of();
        }
        byte[] id = idOf(key);
        Map<TableOperator, byte[]> noted = new LinkedHashMap<>();
        for (TableOperator aggregation : grouping.aggregations()) {
            byte[] note = notes.get(keyOf(id, aggregation));
            if (note != null) {
                noted.put(aggregation, note);
            }
        }
        return Collections.unmodifiableMap(noted);
    }

    private List<TableOperator> receiversOf(Object key) {
        return grouping.aggregations().stream()
                .filter(table -> !fill.withholds(table, key))
                .toList();
    }

    /**
     * Sends some aggregations the change from the rows that they have to the present ones.
     *
     * @param handled the failures of this update in functions that other readers share. The handler is not asked about those again
     */
    private void repair(
            Record<@Nullable Object, @Nullable Object> cause,
            Map<String, @Nullable Object> now,
            byte[] before,
            Collection<TableOperator> ends,
            List<FaultContext> handled) {
        Object key = requireNonNull(cause.key());
        var change = new AtomicReference<@Nullable Change<Object>>();
        Runnable compute = () -> change.set(
                new Change<>(valueGiven(cause, now), before.length == 0 ? null : valueGiven(cause, decode(before))));
        List<FaultContext> failures = watch(key, () -> {
            if (handled.isEmpty()) {
                nodes.runAs(grouping.sender(), cause, compute);
            } else {
                var _ = nodes.attempt(grouping.sender(), compute);
            }
            if (change.get() != null) {
                send(cause.withValue(change.get()), ends);
            }
        });
        settle(key, ends, () -> before, change.get() == null && failures.isEmpty() ? handled : failures);
    }

    private void send(Record<@Nullable Object, @Nullable Object> update, Collection<TableOperator> ends) {
        var headers = new RecordHeaders(update.headers().toArray());
        if (ends.size() < receiversOf(requireNonNull(update.key())).size()) {
            headers.add(plan.headerTo(UpdatePaths.storesOf(List.copyOf(ends))));
        }
        isRepairing = true;
        try {
            nodes.deliver(grouping.sender(), update.withHeaders(headers));
        } finally {
            isRepairing = false;
        }
    }

    /** Runs the delivery of a key's update, and reports and returns its skipped failures up to the topics. */
    private List<FaultContext> watch(Object key, Runnable delivery) {
        sent.clear();
        refused.clear();
        isWatching = true;
        List<FaultContext> failures;
        try {
            failures = nodes.skipsIn(delivery);
        } finally {
            isWatching = false;
        }
        return failures.isEmpty() ? failures : report(key, failures);
    }

    private List<FaultContext> report(Object key, List<FaultContext> failures) {
        List<FaultContext> onWay = new ArrayList<>();
        for (FaultContext at : failures) {
            for (TableOperator aggregation : grouping.aggregations()) {
                if (precedes(at, aggregation)) {
                    onWay.add(at);
                    listener.accept(at, new Unsent(aggregation, grouping.keyStore(), idOf(key)));
                }
            }
        }
        return onWay;
    }

    private boolean precedes(FaultContext at, TableOperator aggregation) {
        return grouping.way().contains(at.processorNodeId())
                || sinkOf(aggregation).equals(at.processorNodeId());
    }

    /** A row must not join its new group while the old one keeps it, which no note could say. */
    private void write(String sink, Runnable part) {
        if (!isWatching) {
            part.run();
        } else if (!refused.contains(sink)) {
            (nodes.skipsIn(part).isEmpty() ? sent : refused).add(sink);
        }
    }

    /** Notes what some aggregations have of a key after an update. */
    private void settle(
            Object key, Collection<TableOperator> ends, Supplier<byte[]> before, List<FaultContext> failures) {
        byte[] id = idOf(key);
        for (TableOperator aggregation : ends) {
            boolean isComplete = failures.stream().noneMatch(at -> precedes(at, aggregation));
            notes.put(
                    keyOf(id, aggregation),
                    isComplete ? null : sent.contains(sinkOf(aggregation)) ? NOTHING : before.get());
        }
    }

    private byte[] rowsBefore(Object key, String updated, Change<?> change) {
        return encode(store -> store.equals(updated) ? change.oldValue() : forwardedBy(store, key));
    }

    private @Nullable Object forwardedBy(String store, Object key) {
        return read(context -> grouping.rows().forwardedBy(context, store, key));
    }

    private byte[] encode(Function<String, @Nullable Object> valueByStore) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        for (String store : grouping.storeByEntry().values()) {
            FieldBytes.writeText(out, store);
            FieldBytes.write(out, NoteStores.bytesIn(store(store), valueByStore.apply(store)));
        }
        return out.toByteArray();
    }

    /** A deployment may have replaced one of the stores by another with the same rows, which then stand for the noted ones. */
    private Map<String, @Nullable Object> decode(byte[] note) {
        Map<String, @Nullable Object> values = new HashMap<>();
        for (ByteBuffer in = ByteBuffer.wrap(note); in.hasRemaining(); ) {
            String store = FieldBytes.readText(in);
            byte[] value = FieldBytes.readBytes(in);
            if (grouping.storeByEntry().containsValue(store)) {
                values.put(store, NoteStores.valueIn(store(store), value));
            }
        }
        return values;
    }

    private @Nullable Object valueGiven(Record<?, ?> cause, Map<String, @Nullable Object> values) {
        return read(
                context -> grouping.rows().valueGiven(context, requireNonNull(cause.key()), values, cause.timestamp()));
    }

    private @Nullable Object read(Function<NodeContext, @Nullable Object> lookup) {
        NodeContext context = nodes.openContext();
        try {
            return lookup.apply(context);
        } finally {
            nodes.closeContext(context, () -> {});
        }
    }

    private byte[] idOf(Object key) {
        return NoteStores.idIn(store(grouping.keyStore()), key);
    }

    private byte[] keyOf(byte[] id, TableOperator aggregation) {
        return NoteStores.keyOf(id, notes.about(aggregation).hash().asBytes(), false);
    }

    private StateStore store(String name) {
        return task.context().stores().store(name);
    }

    /** Returns whether it sends an aggregation the rows whose keys are those of a store. */
    boolean serves(TableOperator aggregation, String store) {
        return grouping.keyStore().equals(store) && grouping.aggregations().contains(aggregation);
    }

    String sender() {
        return grouping.sender();
    }
}
