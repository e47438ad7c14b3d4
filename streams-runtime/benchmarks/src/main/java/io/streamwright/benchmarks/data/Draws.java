package io.streamwright.benchmarks.data;

import com.google.common.primitives.Longs;
import io.streamwright.log.client.KeyPartitioner;
import java.util.SplittableRandom;

/** Random numbers addressed by record index, so that a check can recompute any input record. */
public final class Draws {
    private Draws() {}

    public static long at(long index) {
        return new SplittableRandom(index).nextLong();
    }

    public static int below(int bound, long index) {
        return Math.floorMod(at(index), bound);
    }

    public static int partitionOf(long key, int partitions) {
        return KeyPartitioner.partition(Longs.toByteArray(key), partitions);
    }
}
