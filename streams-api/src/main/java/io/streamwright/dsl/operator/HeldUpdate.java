package io.streamwright.dsl.operator;

import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.Prefetch;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.WriteOrderTable;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** A table's update, in serialized form, that is forwarded later than it was written. Confined to the task's thread. */
final class HeldUpdate<K, V> extends WriteOrderTable.Entry implements Supplier<HeldResult> {
    private StoredRow<K, V> before;
    private StoredRow<K, V> after;
    /** The key's window, if it has one: a serialized key does not hold the window's end. */
    private @Nullable Window window;

    private long timestamp;
    private boolean isForwarded;
    private @Nullable Headers headers;
    private @Nullable RecordMetadata origin;

    /** The update that is on its way downstream, if a processor there has written the row again. */
    private @Nullable HeldResult replaced;

    HeldUpdate(byte[] id, StoredRow<K, V> before) {
        super(id);
        this.before = before;
        this.after = before;
    }

    StoredRow<K, V> before() {
        return before;
    }

    StoredRow<K, V> after() {
        return after;
    }

    boolean isForwarded() {
        return isForwarded;
    }

    /** Returns false for an out-of-order update of a versioned table. */
    boolean isLatest() {
        return after.validToMs() == VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;
    }

    /** Sets the row that was written last. */
    void set(StoredRow<K, V> row, Record<K, ?> cause, long timeMs, OperatorNotes context) {
        after = row;
        window = cause.key() instanceof Windowed<?> windowed ? windowed.window() : null;
        timestamp = timeMs;
        headers = HeaderCopies.of(cause);
        origin = context.recordMetadata().orElse(null);
    }

    /** Returns the step that undoes the next {@link #set}. */
    Runnable undoOfSet() {
        StoredRow<K, V> oldRow = after;
        Window oldWindow = window;
        long oldTimestamp = timestamp;
        Headers oldHeaders = headers;
        RecordMetadata oldOrigin = origin;
        return () -> {
            after = oldRow;
            window = oldWindow;
            timestamp = oldTimestamp;
            headers = oldHeaders;
            origin = oldOrigin;
        };
    }

    /** Replaces the row by another form of the same value. */
    void stored(StoredRow<K, V> row) {
        after = row;
    }

    /** Starts the next update of a row whose last one was forwarded. */
    void reopen(StoredRow<K, V> forwarded) {
        replaced = get();
        isForwarded = false;
        before = forwarded;
    }

    /** Ends an update that downstream operators need not see. */
    void discard() {
        isForwarded = true;
    }

    /** Forwards the update as a unit of work of its own. */
    void forward(OperatorNotes context, boolean sendsOldValues) {
        // Marked first: a join that receives the update must look up the new row.
        isForwarded = true;
        replaced = null;
        context.emit(this, sendsOldValues, () -> {
            Change<V> change = new Change<>(after.value(), sendsOldValues ? before.value() : null, isLatest());
            context.forward(new Record<>(readKey(), change, timestamp, headers), Optional.ofNullable(origin));
        });
    }

    @SuppressWarnings("unchecked") // only a Windowed key has a window
    private K readKey() {
        K key = (after.exists() ? after : before).key();
        return window == null ? key : (K) new Windowed<>(((Windowed<?>) key).key(), window);
    }

    @Override
    public HeldResult get() {
        return replaced != null
                ? replaced
                : new HeldResult(
                        after.id(),
                        after.serializedKey(),
                        after.serializedValue(),
                        timestamp,
                        new RecordHeaders(headers).toArray(),
                        Optional.ofNullable(origin),
                        isLatest() ? Optional.of(new HeldResult.OldValue(before.serializedValue())) : Optional.empty());
    }

    @Override
    protected int prefetchForAction() {
        return Prefetch.array(after.id()) + after.prefetchValue();
    }
}
