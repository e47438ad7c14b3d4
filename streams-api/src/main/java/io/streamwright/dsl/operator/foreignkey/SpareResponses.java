package io.streamwright.dsl.operator.foreignkey;

import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the responses to <em>spare</em> renewals, which are sent only in case a handler has skipped a subscription.
 *
 * <p><b>Rule: for each spare renewal, one response is left out that has the bytes and the result timestamp of the row's
 * previous one.</b> So no change of a result is lost, and forgetting anything only repeats one.
 *
 * <p>Confined to the task's thread.
 */
final class SpareResponses {
    private static final long UNKNOWN = 0;
    private static final int SLOTS = 1 << 13;
    private static final int MAX_ROWS = 1 << 16;
    private static final HashFunction HASH = Hashing.farmHashFingerprint64();

    /** The fingerprints of recent responses. A stale one from another partition can arrive after the current one. */
    private final long[] recent = new long[SLOTS];

    /** Bounded, because a renewal that does replace a skipped subscription repeats nothing. */
    private final Map<Bytes, Expected> expected = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(MAX_ROWS)
            .<Bytes, Expected>build()
            .asMap();

    private record Expected(@Nullable RowHash row, int repeats, long previous) {}

    /** Returns the fingerprint of a response. In its bytes, an empty foreign value looks like none. */
    static long fingerprint(Bytes key, byte @Nullable [] response, boolean hasValue, long resultMs) {
        return response == null
                ? UNKNOWN
                : 31 * HASH.hashBytes(key.get()).asLong()
                        + HASH.hashBytes(response).asLong()
                        + 2 * resultMs
                        + (hasValue ? 1 : 0);
    }

    /** Notes a spare renewal of a row. */
    void expect(Bytes key, @Nullable RowHash row) {
        keepOnly(key, row);
        expected.merge(
                key,
                new Expected(row, 1, recent[slotOf(key)]),
                (old, _) -> new Expected(row, old.repeats + 1, old.previous));
    }

    /** Forgets the renewals for other values of a row, whose responses will be stale. */
    void keepOnly(Bytes key, @Nullable RowHash row) {
        expected.computeIfPresent(key, (_, old) -> Objects.equals(old.row, row) ? old : null);
    }

    void forget(Bytes key) {
        expected.remove(key);
        recent[slotOf(key)] = UNKNOWN;
    }

    /** Takes a current response, and returns whether it is to be left out. */
    boolean isRepeat(Bytes key, @Nullable RowHash row, long fingerprint) {
        recent[slotOf(key)] = fingerprint;
        Expected old = expected.remove(key);
        if (old == null || !Objects.equals(old.row, row)) {
            return false;
        }
        boolean isRepeat = fingerprint != UNKNOWN && fingerprint == old.previous;
        int repeats = isRepeat ? old.repeats - 1 : old.repeats;
        if (repeats > 0) {
            expected.put(key, new Expected(row, repeats, fingerprint));
        }
        return isRepeat;
    }

    private static int slotOf(Bytes key) {
        return HASH.hashBytes(key.get()).asInt() & (SLOTS - 1);
    }
}
