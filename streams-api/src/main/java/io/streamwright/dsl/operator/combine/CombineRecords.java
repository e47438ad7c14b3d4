package io.streamwright.dsl.operator.combine;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.streamwright.bytes.HeapShare;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.HeaderCopies;
import io.streamwright.dsl.operator.Slice;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.Immutables;
import io.streamwright.topology.OperatorNotes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aggregates the records of a transaction by key and {@link Slice}, before they are written to a repartition topic.
 *
 * <p><b>Invariant: combining makes no record late.</b> A record is held only if no earlier one has closed one of its
 * windows, and partial aggregates are emitted in the order of their last records. A record that an earlier one may have made late is
 * passed on singly, after all that is held, so that it is dropped and reported as itself.
 *
 * <p>A record changes nothing here until all user code has accepted it, so an exception handler can skip it.
 *
 * <p>Confined to the task's thread.
 */
public final class CombineRecords<K extends @Nullable Object, V extends @Nullable Object>
        extends ContextualProcessor<K, V, K, V> implements EmitOnCommit {
    private static final Logger logger = LoggerFactory.getLogger(CombineRecords.class);
    private static final long MAX_HELD_BYTES = HeapShare.COMBINED_RECORDS.bytes();
    private static final int OVERHEAD_BYTES = 256;

    private final Combiner combiner;
    private final @Nullable TimeWindows windows;
    private final @Nullable Serde<?> givenKeys;
    private final CombinedValues values;
    private final HitRate hitRate = new HitRate();

    private @Nullable OperatorNotes notes;
    private @Nullable Formats formats;
    private Batch batch = new Batch();
    private long newestMs = -1;

    private CombineRecords(
            Combiner combiner, @Nullable TimeWindows windows, @Nullable Serde<?> keys, CombinedValues values) {
        this.combiner = combiner;
        this.windows = windows;
        this.givenKeys = keys;
        this.values = values;
    }

    /**
     * Returns the processor supplier.
     *
     * @param keys null for the configured default
     * @param values the serializer of the sink behind this processor
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> ProcessorSupplier<K, V, K, V> with(
            Combiner combiner, Optional<TimeWindows> windows, @Nullable Serde<?> keys, CombinedValues values) {
        return () -> new CombineRecords<>(combiner, windows.orElse(null), keys, values);
    }

    @Override
    public void init(ProcessorContext<K, V> context) {
        super.init(context);
        notes = OperatorNotes.of(context);
        String topic = values.topic(context.applicationId());
        Serde<?> keys = givenKeys != null ? givenKeys : context.keySerde();
        formats = new Formats(topic, CombinedValues.fixed(keys), values.partials(topic));
    }

    @Override
    public void process(Record<K, V> record) {
        Object key = record.key();
        if (key == null || (record.value() == null && windows == null)) {
            DroppedRecords.report(
                    logger, context(), "an aggregation's record needs a " + (key == null ? "key" : "value"));
            return;
        }
        newestMs = Math.max(newestMs, record.timestamp());
        if (hitRate.skipsNext() || !hold(key, record)) {
            emitPending();
            context().forward(record);
        } else if (batch.bytes >= MAX_HELD_BYTES) {
            emitPending();
        }
    }

    /** Adds a record to its partial aggregate. Returns false if it must be passed on singly. */
    private boolean hold(Object key, Record<K, V> record) {
        Slice slice = windows == null ? Slice.UNWINDOWED : Slice.of(record.timestamp(), windows);
        if (slice.closeMs() <= newestMs) {
            return false;
        }
        Formats format = requireNonNull(formats);
        Headers headers = requireNonNullElseGet(HeaderCopies.of(record), RecordHeaders::new);
        Headers keyHeaders = new RecordHeaders(headers); // the sink serializes the key again, and keeps what that adds
        byte[] keyBytes;
        try {
            keyBytes = format.keys.serializer().serialize(format.topic, keyHeaders, key);
        } catch (RuntimeException unserializable) {
            return false; // the sink fails likewise, and asks the production exception handler
        }
        if (keyBytes == null) {
            return false;
        }

        Held held = batch.partials.get(new Cell(keyBytes, slice.endMs()));
        Object aggregate = combiner.add(key, record.value(), held == null ? null : held.partial.aggregate());
        if (aggregate == null) {
            return false; // it deletes the stored aggregate too
        }
        // Measuring an immutable aggregate whenever its records have doubled follows its growth at little cost.
        boolean measure = held == null || Long.bitCount(held.records + 1) == 1;
        Partial partial = format.partials.hold(aggregate, headers, measure);
        if (held == null) {
            Object ownKey = Immutables.include(key)
                    ? key
                    : format.keys.deserializer().deserialize(format.topic, keyHeaders, keyBytes.clone());
            held = new Held(ownKey, partial);
            batch.partials.put(new Cell(keyBytes.clone(), slice.endMs()), held);
        }
        held.partial = partial;
        held.records++;
        held.timestamp = Math.max(held.timestamp, record.timestamp());
        if (partial.isSerialized()) {
            long bytes = OVERHEAD_BYTES + 2L * keyBytes.length + partial.sizeBytes();
            batch.bytes += bytes - held.bytes;
            held.bytes = bytes;
        }
        batch.records++;
        return true;
    }

    @Override
    public void emitPending() {
        if (batch.records == 0) {
            return;
        }
        Batch full = batch;
        batch = new Batch();
        hitRate.combined(full.records, full.partials.size());
        OperatorNotes task = requireNonNull(notes);
        full.partials.forEach((cell, held) -> task.emit(
                () -> new HeldResult(
                        Bytes.concat(cell.key, Longs.toByteArray(cell.sliceEndMs)), cell.key, null, held.timestamp),
                () -> task.forward(
                        new Record<>(held.key, held.partial, held.timestamp, held.partial.headers()),
                        Optional.empty())));
    }

    private record Formats(String topic, Serde<Object> keys, Partial.Format partials) {}

    /** The partial aggregates since the last emission, in the order of their last records. */
    private static final class Batch {
        private final Map<Cell, Held> partials = new LinkedHashMap<>(16, 0.75f, true);
        private long records;
        private long bytes;
    }

    @SuppressWarnings("ArrayRecordComponent") // compared by content, and never changed
    private record Cell(byte[] key, long sliceEndMs) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Cell that && sliceEndMs == that.sliceEndMs && Arrays.equals(key, that.key);
        }

        @Override
        public int hashCode() {
            return 31 * Arrays.hashCode(key) + Long.hashCode(sliceEndMs);
        }
    }

    private static final class Held {
        private final Object key;
        private Partial partial;
        private long records;
        private long timestamp;
        private long bytes;

        Held(Object key, Partial partial) {
            this.key = key;
            this.partial = partial;
        }
    }
}
