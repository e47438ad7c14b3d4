package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.primitives.Longs;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.regroup.ChangeDeserializer;
import io.streamwright.dsl.operator.regroup.ChangeSerializer;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.processor.api.Record;
import io.streamwright.store.NoteStores;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.fault.FaultContext;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.TableOperator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Notes the records of its repartition topic that one aggregation has skipped.
 *
 * <p>Such a record does not name its row, and need not: the rows of a group that have the same value are interchangeable. So a note belongs to
 * a group and a value that it lacks, or else to the value that it has failed to subtract. It has what the group has instead, as an update with
 * only that old value, or is empty if the group has nothing. Equal rows have a note each, numbered from 1, and note 0 has their count (8).
 *
 * <p>Confined to the task's thread.
 */
final class UnappliedUpdates implements TransactionalState {
    private static final byte[] NOTHING = {};

    private final TableOperator aggregation;
    private final String source;
    private final SkipNotes notes;
    private final TaskAccess task;
    private final NodeCalls nodes;

    /** One record can fail in several branches. */
    private @Nullable LogRecord lastNoted;

    UnappliedUpdates(TableOperator aggregation, String source, SkipNotes notes, TaskAccess task) {
        this.aggregation = aggregation;
        this.source = source;
        this.notes = notes;
        this.task = task;
        this.nodes = task.nodes();
    }

    void connect() {
        nodes.intercept(aggregation.node(), this::take);
    }

    TableOperator aggregation() {
        return aggregation;
    }

    String source() {
        return source;
    }

    private void take(
            Record<@Nullable Object, @Nullable Object> update,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        LogRecord raw = nodes.input();
        boolean isReplay = task.context().isReplaying();
        if (isReplay
                ? new RecordHeaders(raw.headers()).lastHeader(DeadLetterHeaders.NOTED) == null
                : !notes.mayHaveAny()) {
            process.accept(update);
            return;
        }
        Optional<Slot> slot = split(raw)
                .flatMap(values -> isReplay ? Optional.of(slotOf(raw, values)) : slotOfOld(raw, values))
                .filter(found -> found.count() > 0);
        if (slot.isPresent()) {
            apply(update, slot.get(), process);
        } else if (!isReplay) { // otherwise a later update has made up for it
            process.accept(update);
        }
    }

    private void apply(
            Record<@Nullable Object, @Nullable Object> update,
            Slot slot,
            Consumer<Record<@Nullable Object, @Nullable Object>> process) {
        byte[] had = slot.last();
        Object value = ((Change<?>) requireNonNull(update.value())).newValue();
        List<FaultContext> failures = nodes.skipsIn(() -> nodes.runAs(aggregation.node(), update, () -> {
            Object old = had.length == 0 ? null : ((Change<?>) requireNonNull(nodes.readValue(source, had))).oldValue();
            if (value != null || old != null) {
                process.accept(update.withValue(new Change<>(value, old)));
            }
        }));
        if (failures.stream().noneMatch(at -> at.processorNodeId().equals(aggregation.node()))) {
            slot.removeLast();
        }
    }

    /** Notes that the aggregation has skipped a record of its topic for the first time. */
    @SuppressWarnings("ReferenceEquality") // the same fetched record
    void skipped(LogRecord raw) {
        if (raw == lastNoted) {
            return;
        }
        lastNoted = raw;
        split(raw).ifPresent(values -> {
            Optional<Slot> earlier = slotOfOld(raw, values).filter(slot -> slot.count() > 0);
            byte[] had = earlier.map(Slot::last).orElseGet(() -> asUpdate(values.oldValue()));
            earlier.ifPresent(Slot::removeLast);
            if (values.newValue() != null || had.length > 0) {
                slotOf(raw, values).add(had);
            }
        });
    }

    /** Returns nothing for a record that no grouping has written, and that no update can therefore retract. */
    private static Optional<Change<byte[]>> split(LogRecord raw) {
        try {
            return Optional.ofNullable(raw.key())
                    .map(_ -> new ChangeDeserializer<>("", new ByteArrayDeserializer())
                            .deserialize("", new RecordHeaders(), requireNonNullElse(raw.value(), NOTHING)));
        } catch (SerializationException _) {
            return Optional.empty();
        }
    }

    private static byte[] asUpdate(byte @Nullable [] old) {
        return old == null
                ? NOTHING
                : new ChangeSerializer<>("", new ByteArraySerializer())
                        .serialize("", new RecordHeaders(), new Change<>(null, old));
    }

    /** Returns the place for the note of a skipped update. */
    private Slot slotOf(LogRecord raw, Change<byte[]> values) {
        byte[] value = values.newValue();
        return new Slot(raw, value == null ? requireNonNull(values.oldValue()) : value, value == null);
    }

    /** Returns the place that has a note if the old value of an update was never added. */
    private Optional<Slot> slotOfOld(LogRecord raw, Change<byte[]> values) {
        return Optional.ofNullable(values.oldValue()).map(old -> new Slot(raw, old, false));
    }

    @Override
    public void rewound() {
        lastNoted = null;
    }

    /** The notes of one value in one group. */
    private final class Slot {
        private final byte[] group;
        private final byte[] value;
        private final boolean isRemoval;

        Slot(LogRecord raw, byte[] value, boolean isRemoval) {
            this.group = requireNonNull(raw.key());
            this.value = value;
            this.isRemoval = isRemoval;
        }

        long count() {
            byte[] count = notes.get(keyOf(0));
            return count == null ? 0 : Longs.fromByteArray(count);
        }

        byte[] last() {
            return requireNonNull(notes.get(keyOf(count())));
        }

        void add(byte[] note) {
            long count = count() + 1;
            notes.put(keyOf(count), note);
            notes.put(keyOf(0), Longs.toByteArray(count));
        }

        void removeLast() {
            long count = count();
            notes.put(keyOf(count), null);
            notes.put(keyOf(0), count == 1 ? null : Longs.toByteArray(count - 1));
        }

        private byte[] keyOf(long number) {
            return NoteStores.keyOf(
                    group,
                    notes.about(aggregation)
                            .putLong(number)
                            .putBoolean(isRemoval)
                            .putBytes(value)
                            .hash()
                            .asBytes(),
                    true);
        }
    }
}
