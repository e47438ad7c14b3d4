package io.streamwright.savepoint;

import io.streamwright.control.Partitioning;
import io.streamwright.rows.RegistryPrefix;
import io.streamwright.rows.StoredSerde;
import io.streamwright.topology.HeldData;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Bytes;

/**
 * Tells whether a store's keys have the same bytes in the topic that partitions them. They may not if the id of their schema depends on
 * the topic, or if the store's serde writes them differently than their producers did. Confined to one thread.
 */
final class KeySample {
    static final int MAX_KEYS = 100;

    private final StoreImage image;
    private final int windowBytes;
    private final boolean isFromProducers;

    /** The first ones, without their windows. */
    private final Set<Bytes> keys = new HashSet<>();

    private final Set<Bytes> prefixes = new HashSet<>();
    private final int storedKeys;
    private boolean mayBeRewritten;

    enum Verdict {
        SAME_BYTES,
        OTHER_BYTES,
        UNKNOWN
    }

    KeySample(StoreImage image) {
        this.image = image;
        this.windowBytes = Math.max(
                image.description().serdes().windowBytes(HeldData.WHOLE),
                image.description()
                        .partitioning()
                        .map(Partitioning::windowBytes)
                        .orElse(0));
        this.isFromProducers = image.mayHaveKeysOfProducers();
        List<String> types = image.keyTypes();
        boolean isPlain = types.stream().allMatch(StoreImage::isPlain);
        image.forEachKey((key, _) -> add(Partitioning.withoutWindow(key, windowBytes), isPlain));
        this.storedKeys = keys.size();
        this.mayBeRewritten = storedKeys > 0 && types.stream().anyMatch(KeySample::mayRewrite);
    }

    /** Adds a key that is not stored yet, without its windows. */
    void addNew(byte[] key, StoredSerde<?> serde) {
        mayBeRewritten = mayRewrite(StoredSerde.typeOf(serde.serde()));
        add(key, serde.isPure());
    }

    private void add(byte[] key, boolean isPlain) {
        if (keys.size() < MAX_KEYS) {
            keys.add(Bytes.wrap(key));
            prefixes.add(RegistryPrefix.of(isPlain ? Bytes.EMPTY : key));
        }
    }

    /** Returns whether a serde, given by its {@linkplain StoredSerde#typeOf type}, may read a key from other bytes than it writes. */
    private static boolean mayRewrite(String type) {
        return type.isEmpty() || type.equals("UUID");
    }

    /** Keys share the id of their schema, so several keys that all begin differently have none. */
    boolean mayHaveSchemaIds() {
        return !keys.isEmpty()
                && !prefixes.contains(Bytes.wrap(Bytes.EMPTY))
                && prefixes.size() < Math.max(2, keys.size());
    }

    /**
     * Judges by the serde, then by the partitions of the rows, and last by the input.
     *
     * @param partitions those of the topic
     * @param isInPlace whether the hash of a row's key gives its partition
     * @param input returns the latest keys in the topic; none if they are not at hand
     */
    Verdict compare(int partitions, BiPredicate<byte[], Integer> isInPlace, Supplier<Set<Bytes>> input) {
        if (!mayHaveSchemaIds() && !(isFromProducers && mayBeRewritten)) {
            return Verdict.SAME_BYTES;
        }
        if (!image.allKeysMatch(isInPlace)) {
            return Verdict.OTHER_BYTES;
        }
        return RegistryPrefix.provesSameBytes(storedKeys, partitions) || accountsFor(input.get())
                ? Verdict.SAME_BYTES
                : Verdict.UNKNOWN;
    }

    /**
     * A key of the input that is not stored may have been filtered out, or be a second way to write a stored one. So each must be
     * stored, or have the id of one that is.
     */
    private boolean accountsFor(Set<Bytes> input) {
        Set<Bytes> stored = new HashSet<>();
        image.forEachKey((key, _) -> {
            for (byte[] form : List.of(key, Partitioning.withoutWindow(key, windowBytes))) {
                if (input.contains(Bytes.wrap(form))) {
                    stored.add(Bytes.wrap(form));
                }
            }
        });
        return !stored.isEmpty() && (mayHaveSchemaIds() ? idsOf(stored).equals(idsOf(input)) : stored.equals(input));
    }

    private static Set<Bytes> idsOf(Set<Bytes> keys) {
        return keys.stream().map(key -> RegistryPrefix.of(key.get())).collect(Collectors.toSet());
    }
}
