package io.streamwright.benchmarks.data;

import static com.google.common.base.Verify.verify;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The number of results and the sum of their fingerprints, for more results than the heap can hold. Not thread-safe. */
public final class ResultDigest {
    private static final HashFunction HASH = Hashing.farmHashFingerprint64();

    /** The fingerprints of the results that can be updated, by those of their keys. */
    private final Map<Long, Long> latest = new HashMap<>();

    private long count;
    private long sum;

    /** Adds a result that is never updated. */
    public void add(byte[] key, byte @Nullable [] value) {
        count++;
        sum += fingerprint(key, value);
    }

    /** Replaces the result of a key; null deletes it. */
    public void update(byte[] key, byte @Nullable [] value) {
        long id = HASH.hashBytes(key).asLong();
        if (value == null) {
            latest.remove(id);
        } else {
            latest.put(id, fingerprint(key, value));
        }
    }

    private static long fingerprint(byte[] key, byte @Nullable [] value) {
        return HASH.hashBytes(value == null ? key : Bytes.concat(key, value)).asLong();
    }

    void verifyEqualTo(ResultDigest expected) {
        summary().verifyEqualTo(expected.summary());
    }

    public Summary summary() {
        return new Summary(count + latest.size(), latest.values().stream().reduce(sum, Long::sum));
    }

    /** The state of a digest, which another process can compare with its own. */
    public record Summary(long count, long sum) {
        public void verifyEqualTo(Summary expected) {
            verify(count == expected.count, "there are %s results instead of %s", count, expected.count);
            verify(sum == expected.sum, "some of the %s results are wrong", count);
        }
    }
}
