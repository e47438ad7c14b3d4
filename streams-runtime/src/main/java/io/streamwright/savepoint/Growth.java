package io.streamwright.savepoint;

import com.google.common.math.IntMath;
import java.util.List;
import java.util.stream.IntStream;

/** A number of partitions before and after a rescale. */
record Growth(int before, int after) {
    boolean grows() {
        return after > before;
    }

    /** Returns whether a hash modulo the number of partitions can put a key first into one partition and then into another. */
    boolean connects(int from, int to) {
        return to >= 0 && to < after && (from - to) % IntMath.gcd(before, after) == 0;
    }

    /** Returns the former partitions of a partition's keys. */
    List<Integer> sourcesOf(int partition) {
        return IntStream.range(0, before)
                .filter(source -> connects(source, partition))
                .boxed()
                .toList();
    }

    @Override
    public String toString() {
        return "from " + before + " to " + after + " partitions";
    }
}
