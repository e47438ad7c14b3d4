package io.streamwright.change.deploy;

import com.google.common.collect.ImmutableList;
import io.streamwright.rows.KeyType;
import io.streamwright.rows.RegistryPrefix;
import io.streamwright.rows.WrittenKey;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;

/**
 * The schema ids with which a run has written the Avro or Protobuf keys of one store or topic. An id can change at any time, since a
 * generic key has the schema of its producer.
 *
 * <p>Thread-safe. {@link #contains} is all that a key with an unchanged id costs.
 */
final class KeyIds {
    /** Bytes that only look like an id can differ in every key. */
    static final int MAX_IDS = 64;

    /** Also the lock. */
    private final Map<Bytes, Claim> claims;

    // Volatile: tasks read it without the lock.
    private volatile List<byte[]> ids = List.of();

    KeyIds() {
        this(new LinkedHashMap<>());
    }

    private KeyIds(Map<Bytes, Claim> claims) {
        this.claims = claims;
    }

    /** Returns the ids for another copy of the store, whose rows are yet to be compared. The claims are shared. */
    KeyIds forAnotherCopy() {
        return new KeyIds(claims);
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

    /** Returns whether further ids are no longer compared. */
    boolean isFull() {
        return ids.size() >= MAX_IDS;
    }

    /** Returns the id, stored or of this run, that a key's id is likeliest to replace. Without proof of that, it adds the key's id. */
    Optional<FormerId> claim(
            WrittenKey key, byte[] bytes, Optional<FormerId> stored, Function<byte[], Optional<?>> reader) {
        synchronized (claims) {
            Stream<FormerId> claimed = claims.entrySet().stream()
                    .filter(known -> !known.getKey().equals(RegistryPrefix.of(bytes)))
                    .limit(MAX_IDS)
                    .map(known -> new FormerId(
                            known.getKey(),
                            key.replacesIdOf(
                                    known.getValue().type,
                                    () -> reader.apply(known.getValue().key.get()))));
            Optional<FormerId> former = FormerId.likeliest(Stream.concat(stored.stream(), claimed));
            if (former.filter(FormerId::isProven).isEmpty()) {
                add(key, bytes);
            }
            return former;
        }
    }

    void add(WrittenKey key, byte[] bytes) {
        synchronized (claims) {
            Bytes id = RegistryPrefix.of(bytes);
            claims.put(id, new Claim(key.type(), Bytes.wrap(bytes.clone())));
            ids = ImmutableList.<byte[]>builder().addAll(ids).add(id.get()).build();
        }
    }

    /** A key with one id. It is kept as bytes, because user code may reuse the object. */
    private record Claim(KeyType type, Bytes key) {}
}
