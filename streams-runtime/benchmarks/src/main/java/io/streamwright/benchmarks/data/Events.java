package io.streamwright.benchmarks.data;

import static com.google.common.base.Verify.verify;

import com.google.common.primitives.Longs;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Two streams, each with one record per millisecond over 10,000 keys. A value is its record's index; a step is one joined pair. */
public record Events(int records, int partitions) implements Dataset {
    public static final Duration WINDOW = Duration.ofSeconds(5);
    public static final Duration GRACE = Duration.ofMinutes(1);
    private static final int KEYS = 10_000;

    /** The user function. */
    public static long join(long left, long right) {
        Probe.step();
        return pair(left, right);
    }

    private static long pair(long left, long right) {
        return (left << Integer.SIZE) | right;
    }

    private static int left(long pair) {
        return (int) (pair >>> Integer.SIZE);
    }

    private static int right(long pair) {
        return (int) pair;
    }

    private static int leftKey(int index) {
        return Draws.below(KEYS, index);
    }

    private static int rightKey(int index) {
        return Draws.below(KEYS, ~index);
    }

    @Override
    public void generate(Sink first, Sink second) {
        for (int index = 0; index < records / 2; index++) {
            first.write(Longs.toByteArray(leftKey(index)), Longs.toByteArray(index), START_MS + index);
            second.write(Longs.toByteArray(rightKey(index)), Longs.toByteArray(index), START_MS + index);
        }
    }

    @Override
    public long steps() {
        long[] count = {0};
        forEachPair(pair -> count[0]++);
        return count[0];
    }

    @Override
    public long stepsToFillState() {
        return WINDOW.multipliedBy(2).plus(GRACE).toMillis();
    }

    private void forEachPair(LongConsumer action) {
        // The right records of each key form a linked list, newest first.
        int[] newest = new int[KEYS];
        Arrays.fill(newest, -1);
        int[] previous = new int[records / 2];
        long windowMs = WINDOW.toMillis();
        int linked = 0;
        for (int left = 0; left < previous.length; left++) {
            for (; linked < previous.length && linked <= left + windowMs; linked++) {
                previous[linked] = newest[rightKey(linked)];
                newest[rightKey(linked)] = linked;
            }
            for (int right = newest[leftKey(left)]; right >= Math.max(0, left - windowMs); right = previous[right]) {
                action.accept(pair(left, right));
            }
        }
    }

    /** Compares order-independent 64-bit checksums of the pairs. */
    @Override
    public long check(Iterable<ConsumerRecord<byte[], byte[]>> output) {
        int[] leftEnds = new int[partitions];
        int[] rightEnds = new int[partitions];
        long[] checksums = new long[partitions];
        long count = 0;
        for (ConsumerRecord<byte[], byte[]> record : output) {
            long pair = Longs.fromByteArray(record.value());
            int partition = record.partition();
            verify(Longs.fromByteArray(record.key()) == leftKey(left(pair)), "wrong key at offset %s", record.offset());
            leftEnds[partition] = Math.max(leftEnds[partition], left(pair) + 1);
            rightEnds[partition] = Math.max(rightEnds[partition], right(pair) + 1);
            checksums[partition] += Draws.at(pair);
            count++;
        }
        forEachPair(pair -> {
            int partition = Draws.partitionOf(leftKey(left(pair)), partitions);
            if (left(pair) < leftEnds[partition] && right(pair) < rightEnds[partition]) {
                checksums[partition] -= Draws.at(pair);
            }
        });
        verify(Arrays.stream(checksums).allMatch(sum -> sum == 0), "joined pairs are missing, repeated or wrong");
        return count;
    }
}
