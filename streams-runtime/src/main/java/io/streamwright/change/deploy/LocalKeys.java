package io.streamwright.change.deploy;

import static com.google.common.primitives.Bytes.concat;
import static java.util.Objects.requireNonNull;

import io.streamwright.log.LogRecord;
import io.streamwright.rows.KeySchema;
import io.streamwright.rows.RegistryPrefix;
import io.streamwright.rows.StoredSerde;
import io.streamwright.rows.WrittenKey;
import io.streamwright.store.KeyWatch;
import io.streamwright.store.committed.KeyRange;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the keys of a store without a changelog of its own, such as a global table. Its source topic cannot stand for its rows, since
 * their keys are serialized again, so it reads the local copy.
 *
 * <p><b>Rule:</b> a key that is written or looked up has the only id under which the store has its schema. A key that brings no schema
 * must not be stored under another id, if its serde can read it. A restore is exempt, because the past of a topic may have rows that were
 * deleted since. Only the proof of a {@link WrittenKey} stops a task.
 *
 * <p>The store is read once for each new id, and for the first keys without a schema. Thread-safe: one lock,
 * which a known id does not take.
 */
final class LocalKeys implements KeyWatch {
    private static final Logger LOG = LoggerFactory.getLogger(LocalKeys.class);
    private static final int WATCHED_KEYS = 100;
    private static final int MAX_IDS = 32;
    private static final String REMEDY =
            "Give all of its keys and lookups one schema, and delete the rows with the other id."
                    + " If only the local state has those, delete that";

    private final KeyChange change;
    private final KeyIds ids;
    private final Optional<LocalRows> rows;
    private int keysLeft = WATCHED_KEYS;
    private boolean isLossy;
    private boolean hasWarned;

    LocalKeys(KeyChange change) {
        this(change, new KeyIds(), Optional.empty());
    }

    private LocalKeys(KeyChange change, KeyIds ids, Optional<LocalRows> rows) {
        this.change = change;
        this.ids = ids;
        this.rows = rows;
    }

    @Override
    public @Nullable KeyWatch over(LocalRows local) {
        return serdeOf(local).isPure() ? null : new LocalKeys(change, ids.forAnotherCopy(), Optional.of(local));
    }

    private static StoredSerde<?> serdeOf(LocalRows local) {
        return new StoredSerde<>(local.keys(), local.topic(), local.hasHeaders());
    }

    @Override
    public boolean observe(Object key, byte[] bytes, Serializer<?> serializer) {
        return ids.contains(bytes)
                || rows.filter(local -> local.isRestoring().getAsBoolean()).isPresent()
                || compare(key, bytes, serializer);
    }

    private synchronized boolean compare(Object key, byte[] bytes, Serializer<?> serializer) {
        Bytes id = RegistryPrefix.of(bytes);
        if (id.get().length == 0) {
            return --keysLeft > 0;
        }
        // Without rows no key is read, and so none is written again.
        var written = new WrittenKey(
                key,
                bytes,
                serializer,
                rows.map(LocalRows::topic).orElse(""),
                rows.map(LocalRows::hasHeaders).orElse(false),
                () -> isLossy);
        Optional<Object> readBack = read(bytes);
        isLossy |= readBack.filter(read -> !written.isSameAs(read)).isPresent();
        boolean hasSchema = KeySchema.withId(key, bytes).isPresent();
        Optional<FormerId> former = rows.flatMap(local -> storedId(
                local, written, id, hasSchema ? Bytes.EMPTY : RegistryPrefix.bodyOf(bytes), readBack.isPresent()));
        if (hasSchema) {
            former = ids.claim(written, bytes, former, this::read);
        }
        boolean isProven = former.filter(FormerId::isProven).isPresent();
        if (isProven) {
            change.report(KeyChange.ofId(id, former.orElseThrow().id()), REMEDY, "while the store has them");
        } else if (former.isPresent() && !hasWarned) {
            change.suspect(KeyChange.ofId(id, former.get().id()), REMEDY);
            hasWarned = true;
        }
        return !isProven && (hasSchema ? !ids.isFull() : --keysLeft > 0);
    }

    /** Compares a key with the first one that begins with some bytes behind each other id. */
    private Optional<FormerId> storedId(
            LocalRows local, WrittenKey written, Bytes id, byte[] start, boolean isReadable) {
        Set<Bytes> stored = idsIn(local);
        return FormerId.likeliest(stored.stream()
                .filter(other -> !other.equals(id))
                .flatMap(other ->
                        local.first().apply(KeyRange.ofPrefix(Bytes.wrap(concat(other.get(), start)))).stream()
                                .map(row -> read(local, row))
                                // A key that cannot be read, while one with a new id can, may be of any schema.
                                .filter(key -> key.isPresent() || (isReadable && !stored.contains(id)))
                                .map(key -> new FormerId(other, written.replacesIdOf(key)))));
    }

    /** Keys are ordered by their ids, so it takes one step for each. */
    private static Set<Bytes> idsIn(LocalRows local) {
        Set<Bytes> found = new TreeSet<>();
        KeyRange rest = KeyRange.ofPrefix(Bytes.wrap(new byte[1]));
        for (int step = 0; step < MAX_IDS; step++) {
            Optional<byte[]> key = local.first().apply(rest).flatMap(row -> Optional.ofNullable(row.key()));
            if (key.isEmpty()) {
                break;
            }
            Bytes id = RegistryPrefix.of(key.get());
            if (id.get().length == 0) {
                rest = rest.beyond(Bytes.wrap(key.get()), true);
            } else {
                found.add(id);
                rest = new KeyRange(KeyRange.ofPrefix(id).end(), rest.end());
            }
        }
        return found;
    }

    private Optional<Object> read(byte[] key) {
        return rows.flatMap(local -> read(local, new LogRecord(-1, -1, key, null, LogRecord.NO_HEADERS)));
    }

    private Optional<Object> read(LocalRows local, LogRecord row) {
        try {
            return Optional.ofNullable(serdeOf(local).read(requireNonNull(row.key()), row.headers()));
        } catch (RuntimeException e) {
            LOG.debug("a key of store {} cannot be read for comparison: {}", change.store(), e.toString());
            return Optional.empty();
        }
    }
}
