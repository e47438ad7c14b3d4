package io.streamwright.benchmarks.data;

import com.google.common.primitives.Longs;
import io.streamwright.log.client.KeyPartitioner;
import java.util.SplittableRandom;

/** Random numbers addressed by record index, so that a check can recompute any input record. */
final class Draws {
    private Draws() {}

    static long at(long index) {
        return new SplittableRandom(index).nextLong();
    }

    static int below(int bound, long index) {
        return Math.floorMod(at(index), bound);
    }

    static int partitionOf(long key, int partitions) {
        return KeyPartitioner.partition(Longs.toByteArray(key), partitions);
    }
}
