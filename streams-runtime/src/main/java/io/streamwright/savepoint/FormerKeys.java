package io.streamwright.savepoint;

import com.google.common.hash.Hashing;
import io.streamwright.bytes.HeapShare;
import io.streamwright.rows.RegistryPrefix;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** Finds the stores and topics that still have keys which an edit has rewritten elsewhere. Confined to one thread. */
final class FormerKeys {
    /** Each takes about 60 bytes. */
    private static final long MAX_KEYS = HeapShare.FOLLOWED_KEYS.bytes() / 60;

    private final Map<String, Rewritten> byStore = new HashMap<>();

    /** The keys are hashes, without the ids of their schemas. */
    private record Rewritten(Set<String> placingTopics, boolean hadIds, Set<Long> keys) {}

    /** Notes the keys of a store that is about to get others. */
    void add(StoreImage image) {
        Set<Long> keys = new HashSet<>();
        image.forEachRow((row, _) -> {
            byte[] key = image.recordKeyOf(row);
            if (key != null && keys.size() < MAX_KEYS) {
                keys.add(hash(key));
            }
        });
        byStore.putIfAbsent(
                image.name(), new Rewritten(image.placingTopics(), new KeySample(image).mayHaveSchemaIds(), keys));
    }

    /** Returns whether the keys of a store or topic were rewritten. */
    boolean has(String name) {
        return byStore.containsKey(name);
    }

    /** A key counts as the same if it comes from the same topic, or has a schema in both places. */
    void requireNoneLeft(Path directory, Manifest manifest) {
        List<String> left = new ArrayList<>();
        for (String name : StoreImage.topicsIn(manifest).keySet()) {
            if (!byStore.isEmpty() && !byStore.containsKey(name) && hasAny(StoreImage.of(directory, manifest, name))) {
                left.add(name);
            }
        }
        if (!left.isEmpty()) {
            throw new SavepointException(left + " still have keys that were rewritten in " + byStore.keySet()
                    + ", so their rows would be missed or emitted twice. Call rekey for each;"
                    + " if its keys are to stay, pass the former serde and the same key");
        }
    }

    private boolean hasAny(StoreImage image) {
        Set<String> topics = image.kind().isTopic() ? Set.of(image.name()) : image.placingTopics();
        var found = new AtomicBoolean();
        image.forEachRow((row, _) -> {
            byte[] key = image.recordKeyOf(row);
            if (key != null && !found.get()) {
                found.set(byStore.values().stream()
                        .filter(other -> (other.hadIds && image.mayHaveSchemaId(row))
                                || !Collections.disjoint(other.placingTopics, topics))
                        .anyMatch(other -> other.keys.contains(hash(key))));
            }
        });
        return found.get();
    }

    private static long hash(byte[] key) {
        return Hashing.murmur3_128().hashBytes(RegistryPrefix.bodyOf(key)).asLong();
    }
}
