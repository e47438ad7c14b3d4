package io.streamwright.store;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.Record;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.WindowStoreSpec;
import io.streamwright.store.buffer.BufferedUpdate;
import io.streamwright.store.versioned.VersionedStore;
import io.streamwright.store.window.KeyForm;
import io.streamwright.store.window.SessionKey;
import io.streamwright.store.window.WindowKey;
import io.streamwright.topology.TableStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The format of the store in which the forwarded edits of another store wait for its task.
 *
 * <p>An edit is the changelog record that its row is to have. It is stored under that record's key, as the timestamp (8), the value and
 * the headers, the last two as {@link FieldBytes}. A {@linkplain #encodeFormer former row} adds an offset (8).
 */
public final class RowEdits {
    /** Stands for the offset of a tombstone that has expired, and that the task therefore never passes. */
    public static final long DELETED = Long.MAX_VALUE;

    private static final String SUFFIX = "-streamwright-edits";

    private RowEdits() {}

    /** Returns the name of the store that has the edits of another. */
    public static String storeOf(String edited) {
        return edited + SUFFIX;
    }

    /** Returns the store whose edits a store has; empty for any other store. */
    public static Optional<String> editedBy(String store) {
        return store.endsWith(SUFFIX)
                ? Optional.of(store.substring(0, store.length() - SUFFIX.length()))
                : Optional.empty();
    }

    public static String changelogOf(String applicationId, String edited) {
        return applicationId + "-" + storeOf(edited) + "-changelog";
    }

    public static TaskStore definitionFor(StoreBuilder<?> edited, String applicationId, int partition) {
        return TaskStore.beside(edited, storeOf(edited.name()), changelogOf(applicationId, edited.name()), partition);
    }

    /** Returns the changelog record that stores an edit. */
    public static LogRecord encode(LogRecord edit) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.writeLong(edit.timestamp());
        FieldBytes.write(out, edit.value());
        FieldBytes.write(out, edit.headers());
        return new LogRecord(-1, edit.timestamp(), edit.key(), out.toByteArray(), LogRecord.NO_HEADERS);
    }

    /**
     * Returns the changelog record for a former row: one that the operators behind a table have seen, and that its source topic may lack.
     *
     * @param untilOffset that of the source record that replaces it, or {@link #DELETED}
     */
    public static LogRecord encodeFormer(LogRecord row, long untilOffset, long nowMs) {
        byte[] edit = requireNonNull(encode(row).value());
        return new LogRecord(
                -1,
                nowMs,
                row.key(),
                ByteBuffer.allocate(edit.length + Long.BYTES)
                        .put(edit)
                        .putLong(untilOffset)
                        .array(),
                LogRecord.NO_HEADERS);
    }

    /** Returns the offset of a former row; empty for an edit. */
    public static OptionalLong formerUntil(byte[] stored) {
        ByteBuffer in = ByteBuffer.wrap(stored).position(Long.BYTES);
        FieldBytes.readBytes(in);
        FieldBytes.readHeaders(in);
        return in.hasRemaining() ? OptionalLong.of(in.getLong()) : OptionalLong.empty();
    }

    public static LogRecord decode(byte[] key, byte[] stored) {
        ByteBuffer in = ByteBuffer.wrap(stored);
        return new LogRecord(-1, in.getLong(), key, FieldBytes.readBytes(in), FieldBytes.readHeaders(in));
    }

    /** Returns whether the serialized key and value of a row are all that {@link #keyIn} and {@link #valueIn} need. */
    public static boolean hasPlainRows(StateStore table) {
        return table instanceof TypedStore<?, ?> store
                && !(store.spec() instanceof WindowStoreSpec<?, ?>)
                && !(store.spec() instanceof SessionStoreSpec<?, ?>)
                && !store.binding().serdes().layout().hasHeaders();
    }

    /** Returns the serialized value that a table with plain rows has for a key. */
    @SuppressWarnings("unchecked") // the view passes bytes through
    public static byte @Nullable [] currentValue(StateStore table, byte[] key) {
        return ((TableStore<byte[], byte[]>) ((TypedStore<?, ?>) table).serialized())
                .row(key)
                .value();
    }

    public static Object keyIn(StateStore table, byte[] key) {
        return ((TypedStore<?, ?>) table).binding().serdes().readKey(Bytes.wrap(key));
    }

    /** Deserializes the key of a changelog record, with its window. */
    @SuppressWarnings("unchecked") // the key comes from the store's own serde
    public static Object rowKeyIn(StateStore table, byte[] id) {
        return keyOf((TypedStore<Object, Object>) table, id, LogRecord.NO_HEADERS);
    }

    public static @Nullable Object valueIn(StateStore table, byte @Nullable [] value) {
        return value == null ? null : valueIn(table, value, 0, LogRecord.NO_HEADERS);
    }

    /** Deserializes the value of a changelog record. */
    public static @Nullable Object valueIn(StateStore table, byte[] value, long timestamp, Header[] headers) {
        StoreSerdes<?, ?> serdes = ((TypedStore<?, ?>) table).binding().serdes();
        return serdes.valueIn(serdes.layout().encode(value, timestamp, headers));
    }

    /** Deserializes the row that a suppression had last emitted, from the changelog record of an update that waits in its buffer. */
    public static @Nullable Object emittedIn(StateStore buffer, byte[] update) {
        byte[] prior = BufferedUpdate.of(update).prior();
        return prior == null
                ? null
                : ((TypedStore<?, ?>) buffer).binding().serdes().readValue(prior);
    }

    /** Deserializes an edit for its store. Returns nothing if it deletes a row that is gone already, or its window has expired. */
    @SuppressWarnings("unchecked") // the keys and values come from the store's own serdes
    public static Optional<Record<Object, @Nullable Object>> updateOf(StateStore edited, LogRecord edit) {
        var store = (TypedStore<Object, Object>) edited;
        StoreSerdes<Object, Object> serdes = store.binding().serdes();
        Object key = keyOf(store, requireNonNull(edit.key()), edit.headers());
        byte[] value = edit.value();
        if ((value == null || store instanceof TypedWindows<?, ?>)
                && !((TableStore<Object, Object>) store).row(key).exists()) {
            return Optional.empty();
        }
        return Optional.of(new Record<Object, @Nullable Object>(
                key,
                value == null ? null : serdes.valueIn(serdes.layout().encode(value, edit.timestamp(), edit.headers())),
                Math.max(
                        edit.timestamp(),
                        store instanceof VersionedStore<Object, Object> versions ? versions.latestFromMs(key) : 0)));
    }

    /** Deserializes the key of a changelog record, unless one of some stores with the same keys would serialize the result differently. */
    @SuppressWarnings("unchecked") // as above
    public static Optional<Object> exactKeyOf(List<StateStore> tables, byte[] id, Header[] headers) {
        return Optional.of(keyOf((TypedStore<Object, Object>) tables.getFirst(), id, headers))
                .filter(key -> tables.stream().allMatch(table -> hasId((TypedStore<Object, Object>) table, key, id)));
    }

    private static boolean hasId(TypedStore<Object, Object> store, Object key, byte[] id) {
        boolean hasWindow = store instanceof TypedWindows<?, ?>;
        int suffixBytes = !hasWindow
                ? 0
                : (store.spec() instanceof SessionStoreSpec<?, ?> ? KeyForm.SESSION : KeyForm.WINDOW).suffixBytes();
        byte[] again = store.binding().serdes().queriedKey(hasWindow ? ((Windowed<?>) key).key() : key);
        return Arrays.equals(again, Arrays.copyOf(id, id.length - suffixBytes));
    }

    private static Object keyOf(TypedStore<Object, Object> store, byte[] id, Header[] headers) {
        StoreSerdes<Object, Object> serdes = store.binding().serdes();
        Function<Integer, Object> keyBefore =
                suffixBytes -> serdes.readKey(Bytes.wrap(Arrays.copyOf(id, id.length - suffixBytes)), null, headers);
        Object key;
        if (store.spec() instanceof WindowStoreSpec<?, ?> windows) {
            key = new Windowed<>(
                    keyBefore.apply(KeyForm.WINDOW.suffixBytes()),
                    TimeWindow.ofSize(WindowKey.startOf(id), windows.supplier().windowSize()));
        } else if (store.spec() instanceof SessionStoreSpec<?, ?>) {
            key = new Windowed<>(
                    keyBefore.apply(KeyForm.SESSION.suffixBytes()),
                    new SessionWindow(SessionKey.startOf(id), SessionKey.endOf(id)));
        } else {
            key = keyBefore.apply(0);
        }
        return key;
    }
}
