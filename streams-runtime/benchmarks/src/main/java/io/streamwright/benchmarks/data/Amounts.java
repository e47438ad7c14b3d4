package io.streamwright.benchmarks.data;

import static com.google.common.base.Verify.verify;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;
import io.streamwright.log.client.KeyPartitioner;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Positive amounts to be summed by key. The first records visit each key once; the rest draw keys uniformly.
 *
 * <p>The keys of {@link Pipeline#WIDE_SUM} are strings of 96 hex digits instead of longs. Only {@link Pipeline#SCATTERED} has
 * its first visits in key order, which loads its state with little compaction.
 */
public record Amounts(int records, int partitions, int keys, Pipeline pipeline) implements Dataset {
    public static final int ROW_BYTES = 1_000;

    private static final long PRIME = 2_654_435_761L;
    private static final int WIDE_KEY_BYTES = 96;

    /** The user function. */
    public static long add(long sum, long amount) {
        Probe.step();
        return sum + amount;
    }

    /** Adds to the sum at the start of a row. An empty row is first filled with random bytes, which no engine can compress. */
    public byte[] addToRow(long key, long amount, byte[] row) {
        byte[] next = Arrays.copyOf(row, pipeline == Pipeline.LARGE_ROWS ? 2 * ROW_BYTES : ROW_BYTES);
        long sum = Longs.fromByteArray(next) + amount;
        if (row.length == 0) {
            new SplittableRandom(key).nextBytes(next);
        }
        ByteBuffer.wrap(next).putLong(sum);
        return next;
    }

    @Override
    public void generate(Sink first, Sink second) {
        for (long index = 0; index < records; index++) {
            write(index, START_MS + index, first);
        }
    }

    /** Generates one record. */
    public void write(long index, long timestampMs, Sink sink) {
        sink.write(encode(key(index)), Longs.toByteArray(amount(index)), timestampMs);
    }

    int key(long index) {
        long stride = pipeline == Pipeline.SCATTERED ? 1 : PRIME;
        return index < keys ? (int) (index * stride % keys) : Draws.below(keys, index);
    }

    public static long amount(long index) {
        return 1L + Draws.below(1000, ~index);
    }

    private byte[] encode(int key) {
        if (pipeline != Pipeline.WIDE_SUM) {
            return Longs.toByteArray(key);
        }
        StringBuilder text =
                new StringBuilder(WIDE_KEY_BYTES).append(HexFormat.of().toHexDigits((long) key));
        while (text.length() < WIDE_KEY_BYTES) {
            text.append(HexFormat.of().toHexDigits(Draws.at((long) key * WIDE_KEY_BYTES + text.length())));
        }
        return text.toString().getBytes(UTF_8);
    }

    /** Returns the number of a serialized key. */
    public int decode(byte[] key) {
        return Math.toIntExact(
                pipeline == Pipeline.WIDE_SUM
                        ? HexFormat.fromHexDigitsToLong(new String(key, UTF_8), 0, 16)
                        : Longs.fromByteArray(key));
    }

    @Override
    public long steps() {
        return records;
    }

    @Override
    public long stepsToFillState() {
        return keys;
    }

    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        long[] sums = new long[keys];
        long[] totals = new long[partitions];
        for (ConsumerRecord<byte[], byte[]> record : output) {
            int key = decode(record.key());
            long sum = Longs.fromByteArray(record.value());
            verify(sum > sums[key], "the sum of key %s did not grow", key);
            totals[record.partition()] += sum - sums[key];
            sums[key] = sum;
        }
        // Amounts are positive, so the total of a partition determines its prefix.
        int[] partitionOf = partitionOfEachKey();
        long count = 0;
        for (long index = 0; index < records; index++) {
            int key = key(index);
            if (totals[partitionOf[key]] > 0) {
                totals[partitionOf[key]] -= amount(index);
                sums[key] -= amount(index);
                count++;
            }
        }
        for (int key = 0; key < keys; key++) {
            verify(sums[key] == 0, "the sum of key %s is off by %s", key, sums[key]);
        }
        return count;
    }

    int[] partitionOfEachKey() {
        return IntStream.range(0, keys)
                .map(key -> KeyPartitioner.partition(encode(key), partitions))
                .toArray();
    }
}
