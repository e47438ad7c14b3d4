package io.streamwright.topology;

import com.google.common.base.Splitter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Tells one unit of a task's work, such as an input record, the result of a call or a timer, from all others. No two
 * committed units have the same input partition, input offset and derivation.
 *
 * <p><b>Rule: an idempotency key belongs to its record, so a replay continues the derivation of the work that failed.</b> The
 * dead letter has the nonce, so each call that is made again with the same record gets the same key. It also has the keys of the
 * calls on the way to the failure, which those keep even if their records have changed.
 *
 * @param nonce a random number; 0 if the work derives from a record of a source topic, whose offset identifies it
 * @param path a hash of the calls and timers between the input and the work. Unlike the nonce, it is the same after a rollback.
 * @param replay tells the work of a replay from the earlier work on its record; 0 outside a replay
 * @param keys the idempotency keys that calls have been given, by a hash of each call. Most work never needs them
 */
public record Derivation(long nonce, long path, long replay, Supplier<Map<Long, String>> keys) {
    public Derivation(long nonce, long path) {
        this(nonce, path, 0, Map::of);
    }

    /** Returns whether the work is the processing of a source topic's record. */
    public boolean isDirect() {
        return nonce == 0 && path == 0;
    }

    public Derivation withPath(long newPath) {
        return new Derivation(nonce, newPath, replay, keys);
    }

    public Derivation inReplay(long newReplay) {
        return new Derivation(nonce, path, newReplay, keys);
    }

    /** Returns a copy that also has the idempotency key of a call. */
    public Derivation withKey(long call, Supplier<String> key) {
        return new Derivation(nonce, path, replay, () -> {
            Map<Long, String> all = new LinkedHashMap<>(keys.get());
            all.put(call, key.get());
            return all;
        });
    }

    /** Returns the stored form: the nonce, the path, the replay, and each key after its call, with blanks between. */
    public String toText() {
        return nonce + " " + path + " " + replay
                + keys.get().entrySet().stream()
                        .map(key -> " " + key.getKey() + " " + key.getValue())
                        .collect(Collectors.joining());
    }

    /**
     * Reads the stored form.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static Derivation parse(String text) {
        List<String> fields = Splitter.on(' ').splitToList(text);
        if (fields.size() < 3 || fields.size() % 2 == 0) {
            throw new IllegalArgumentException("malformed derivation: " + text);
        }
        Map<Long, String> keys = new LinkedHashMap<>();
        for (int index = 3; index < fields.size(); index += 2) {
            keys.put(Long.parseLong(fields.get(index)), fields.get(index + 1));
        }
        return new Derivation(
                Long.parseLong(fields.get(0)),
                Long.parseLong(fields.get(1)),
                Long.parseLong(fields.get(2)),
                () -> keys);
    }
}
