package io.streamwright.benchmarks.data;

import com.google.common.primitives.Longs;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** {@link Payloads}, each of which has a row in a table of 100,000. */
public record LookedUpPayloads(Payloads payloads) implements Dataset {
    private static final int ROWS = 100_000;

    /** Returns the key of a payload's row. */
    public static long rowOf(byte[] key) {
        return Draws.below(ROWS, Longs.fromByteArray(key));
    }

    @Override
    public void generate(Sink first, Sink second) {
        for (long row = 0; row < ROWS; row++) {
            second.write(Longs.toByteArray(row), Longs.toByteArray(row), START_MS);
        }
        payloads.generate(first, second);
    }

    @Override
    public long steps() {
        return payloads.steps();
    }

    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        return payloads.check(output);
    }
}
