package io.streamwright.dsl.operator.streamjoin;

import com.google.common.math.LongMath;
import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.streamjoin.EarliestCloses.EarliestClose;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import java.util.Arrays;
import java.util.Objects;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the unmatched records of a left or outer stream-stream join until a match arrives or their window closes.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the keys
 * @param <V1> the values of the left stream
 * @param <V2> the values of the right stream
 */
final class PendingRecords<K, V1, V2> {

    /** Receives an unmatched record; the value of the opposite side is null. */
    interface Receiver<K, V1, V2> {
        void accept(K key, @Nullable V1 left, @Nullable V2 right, long timestamp);
    }

    private final KeyValueStore<Bytes, byte[]> store;
    private final EarliestClose earliestClose;
    private final JoinBounds bounds;
    private final OperatorClock clock;
    private final String serdeTopic;
    private final Serdes<K, V1, V2> serdes;

    /**
     * The store key at which emitting unmatched records resumes after a commit interrupted it, which saves scanning the
     * deleted entries. Valid only while stream time equals {@code pausedTimeMs}.
     */
    private @Nullable Bytes pausedAt;

    private long pausedTimeMs;

    private PendingRecords(
            KeyValueStore<Bytes, byte[]> store,
            EarliestClose earliestClose,
            JoinBounds bounds,
            OperatorClock clock,
            String serdeTopic,
            Serdes<K, V1, V2> serdes) {
        this.store = store;
        this.earliestClose = earliestClose;
        this.bounds = bounds;
        this.clock = clock;
        this.serdeTopic = serdeTopic;
        this.serdes = serdes;
    }

    static <K, V1, V2> PendingRecords<K, V1, V2> open(
            ProcessorContext<?, ?> context,
            PendingStore<K, V1, V2> described,
            JoinBounds bounds,
            OperatorClock clock,
            long observedMs) {
        KeyValueStore<Bytes, byte[]> store = context.getStateStore(described.name());
        EarliestClose earliestClose = described.closes().of(store);
        earliestClose.forget(observedMs); // an abort may have invalidated the bound
        String serdeTopic = context.applicationId() + "-" + described.name() + "-changelog";
        return new PendingRecords<>(store, earliestClose, bounds, clock, serdeTopic, Serdes.of(context, described));
    }

    OperatorClock clock() {
        return clock;
    }

    /** Returns a stream time by which all unmatched records are emitted, or {@link OperatorClock#NONE} if there are none. */
    long dueMs(long observedMs) {
        long newestMs = earliestClose.newestUnmatchedMs(observedMs);
        return Arrays.stream(JoinSide.values())
                .filter(side -> newestMs >= 0 && bounds.keeps(side))
                .mapToLong(side -> LongMath.saturatedAdd(bounds.closeMs(side, newestMs), 1))
                .max()
                .orElse(OperatorClock.NONE);
    }

    /** Stores a record that has no match yet. */
    void add(JoinSide side, K key, Object value, long timestamp) {
        Bytes stored = key(side, key, timestamp);
        byte[] bytes = serdes.values(side).serializer().serialize(serdeTopic, value);
        if (bytes != null) {
            byte[] earlier = store.get(stored);
            store.put(stored, PendingValues.with(earlier, side, bytes));
            if (earlier == null) {
                earliestClose.count(timestamp, 1);
            }
            earliestClose.lower(bounds.closeMs(side, timestamp));
        }
    }

    /** Removes all of a side's unmatched records with this key and timestamp. */
    void remove(JoinSide side, K key, long timestamp) {
        Bytes stored = key(side, key, timestamp);
        if (store.get(stored) != null) {
            store.put(stored, null);
            earliestClose.count(timestamp, -1);
        }
    }

    private Bytes key(JoinSide side, K key, long timestamp) {
        byte[] bytes = Objects.requireNonNull(
                serdes.keys.serializer().serialize(serdeTopic, key), "bytes of a key that is not null");
        return new PendingKey(timestamp, side, bytes).toBytes();
    }

    /**
     * Removes and emits the records whose windows have closed, in timestamp order, right before left on ties. Call it before a record
     * adds or removes any, so that its skip can undo that.
     */
    void takeClosed(OperatorNotes context, Receiver<K, V1, V2> receiver) {
        earliestClose.prepareUndo(context.undoLog());
        long streamTimeMs = clock.timeMs();
        if (!earliestClose.isBefore(streamTimeMs)) {
            return;
        }
        // Only the times that have closed since the last call: a scan costs as much as the transaction wrote in its
        // range.
        long fromMs = Long.MAX_VALUE;
        long toMs = Long.MIN_VALUE;
        for (JoinSide side : JoinSide.values()) {
            if (bounds.keeps(side)) {
                fromMs = Math.min(fromMs, bounds.firstOpenMs(side, earliestClose.closeMs()));
                toMs = Math.max(toMs, bounds.firstOpenMs(side, streamTimeMs));
            }
        }
        Bytes from = pausedAt != null && pausedTimeMs == streamTimeMs ? pausedAt : PendingKey.bound(fromMs);
        try (KeyValueIterator<Bytes, byte[]> entries = store.range(from, PendingKey.bound(toMs))) {
            while (entries.hasNext()) {
                KeyValue<Bytes, byte[]> entry = entries.next();
                PendingKey pending = PendingKey.of(entry.key);
                if (bounds.keeps(pending.side())
                        && bounds.closeMs(pending.side(), pending.timestamp()) < streamTimeMs) {
                    if (!clock.mayEmit()) {
                        context.noteEffect();
                        pausedAt = entry.key;
                        pausedTimeMs = streamTimeMs;
                        return;
                    }
                    store.put(entry.key, null);
                    earliestClose.count(pending.timestamp(), -1);
                    emit(pending, entry.value, context, receiver);
                }
            }
        }
        earliestClose.set(streamTimeMs);
    }

    private void emit(PendingKey pending, byte[] stored, OperatorNotes context, Receiver<K, V1, V2> receiver) {
        for (byte[] value : PendingValues.in(stored)) {
            context.emit(
                    () -> new HeldResult(pending.toBytes().get(), pending.key(), value, pending.timestamp()),
                    () -> read(pending, value, receiver));
        }
    }

    private void read(PendingKey pending, byte[] value, Receiver<K, V1, V2> receiver) {
        K key = serdes.keys.deserializer().deserialize(serdeTopic, pending.key());
        if (pending.side() == JoinSide.LEFT) {
            receiver.accept(key, serdes.left.deserializer().deserialize(serdeTopic, value), null, pending.timestamp());
        } else {
            receiver.accept(key, null, serdes.right.deserializer().deserialize(serdeTopic, value), pending.timestamp());
        }
    }

    /** The join's serdes, with defaults resolved. */
    private record Serdes<K, V1, V2>(Serde<K> keys, Serde<V1> left, Serde<V2> right) {

        @SuppressWarnings("unchecked") // the user must configure a default serde of the right type
        static <K, V1, V2> Serdes<K, V1, V2> of(ProcessorContext<?, ?> context, PendingStore<K, V1, V2> described) {
            Serde<K> keys = described.keys();
            Serde<V1> left = described.left();
            Serde<V2> right = described.right();
            return new Serdes<>(
                    keys != null ? keys : (Serde<K>) context.keySerde(),
                    left != null ? left : (Serde<V1>) context.valueSerde(),
                    right != null ? right : (Serde<V2>) context.valueSerde());
        }

        @SuppressWarnings("unchecked") // a value is given with its side
        Serde<Object> values(JoinSide side) {
            return (Serde<Object>) (side == JoinSide.LEFT ? left : right);
        }
    }
}
