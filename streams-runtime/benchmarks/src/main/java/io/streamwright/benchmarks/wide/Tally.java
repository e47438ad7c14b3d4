package io.streamwright.benchmarks.wide;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.streamwright.benchmarks.data.ResultDigest;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Collects the results of a row, from an engine or from its model. Not thread-safe. */
public final class Tally {
    private final ResultDigest digest = new ResultDigest();
    private final boolean keepsLatest;

    Tally(boolean keepsLatest) {
        this.keepsLatest = keepsLatest;
    }

    public void put(long key, long value) {
        put(Longs.toByteArray(key), Longs.toByteArray(value), List.of());
    }

    public void put(byte[] key, byte @Nullable [] value, Iterable<Header> headers) {
        byte[] content = value;
        for (Header header : headers) {
            content =
                    content == null ? null : Bytes.concat(content, header.key().getBytes(UTF_8), header.value());
        }
        if (keepsLatest) {
            digest.update(key, content);
        } else {
            digest.add(key, content);
        }
    }

    public ResultDigest.Summary summary() {
        return digest.summary();
    }
}
