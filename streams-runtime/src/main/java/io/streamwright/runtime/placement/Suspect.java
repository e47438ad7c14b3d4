package io.streamwright.runtime.placement;

import com.google.common.hash.Hashing;
import io.streamwright.task.input.OffsetValues;
import java.util.Optional;

/**
 * A table's record whose key belongs in another partition. The names under which it is saved, and its hashes, are a stored format.
 *
 * @param proper the partition in which the join looks for the key
 * @param givenKey the hash of the record's key
 * @param ownKey the hash of that key as the application writes it
 */
record Suspect(long offset, int proper, long givenKey, long ownKey) {
    static long hashOf(byte[] key) {
        return Hashing.farmHashFingerprint64().hashBytes(key).asLong();
    }

    void save(String topic, OffsetValues saved) {
        saved.put(name(topic, "offset"), offset);
        saved.put(name(topic, "proper"), proper);
        saved.put(name(topic, "given"), givenKey);
        saved.put(name(topic, "own"), ownKey);
    }

    static Optional<Suspect> savedIn(String topic, OffsetValues saved) {
        long offset = saved.get(name(topic, "offset"));
        return offset == OffsetValues.NONE
                ? Optional.empty()
                : Optional.of(new Suspect(
                        offset,
                        (int) saved.get(name(topic, "proper")),
                        saved.get(name(topic, "given")),
                        saved.get(name(topic, "own"))));
    }

    private static String name(String topic, String field) {
        return "misplaced/" + topic + "/" + field;
    }
}
