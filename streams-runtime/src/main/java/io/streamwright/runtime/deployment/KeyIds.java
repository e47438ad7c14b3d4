package io.streamwright.runtime.deployment;

import com.google.common.collect.ImmutableList;
import io.streamwright.rows.KeySchema;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.utils.Bytes;

/**
 * The schema ids with which a run has written the Avro or Protobuf keys of one store or topic. An id can change at any time, since a
 * generic key has the schema of its producer.
 *
 * <p>Thread-safe. {@link #contains} is all that a key with an unchanged id costs.
 */
final class KeyIds {
    /** Also the lock. */
    private final Map<Bytes, KeySchema> schemas;

    // Volatile: tasks read it without the lock.
    private volatile List<byte[]> ids = List.of();

    KeyIds() {
        this(new LinkedHashMap<>());
    }

    private KeyIds(Map<Bytes, KeySchema> schemas) {
        this.schemas = schemas;
    }

    /** Returns the ids for another copy of the store, whose rows are yet to be compared. The claims are shared. */
    KeyIds forAnotherCopy() {
        return new KeyIds(schemas);
    }

    /** Returns whether a key begins with one of the ids. */
    boolean contains(byte[] key) {
        for (byte[] id : ids) {
            if (key.length >= id.length && Arrays.equals(id, 0, id.length, key, 0, id.length)) {
                return true;
            }
        }
        return false;
    }

    /** Adds an id, unless the run has used another for a version of its schema. Returns that one. */
    Optional<Bytes> claim(Bytes id, KeySchema schema) {
        synchronized (schemas) {
            Optional<Bytes> former = schemas.entrySet().stream()
                    .filter(known ->
                            !known.getKey().equals(id) && known.getValue().isVersionOf(schema))
                    .map(Map.Entry::getKey)
                    .findFirst();
            if (former.isEmpty()) {
                add(id, schema);
            }
            return former;
        }
    }

    void add(Bytes id, KeySchema schema) {
        synchronized (schemas) {
            schemas.put(id, schema);
            ids = ImmutableList.<byte[]>builder().addAll(ids).add(id.get()).build();
        }
    }
}
