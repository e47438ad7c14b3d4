package io.streamwright.change.deploy;

import com.google.common.collect.Sets;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How many windows of some records' keys were left out when their partitions were chosen. Equal keys meet in one task only if that number is equal.
 *
 * @param windows the highest number that is certain
 * @param windowBytes the length of those windows, and of any that another application's {@code to()} presumably has left out
 * @param hashes the exact numbers, for those of the records that this application has spread over partitions by the default hash
 */
record WindowPlacement(int windows, int windowBytes, Set<Hash> hashes) {
    static final WindowPlacement UNKNOWN = presumed(0);

    WindowPlacement {
        hashes = Set.copyOf(hashes);
    }

    /** Returns that of records which another application or a user's partitioner has placed. */
    static WindowPlacement presumed(int windowBytes) {
        return new WindowPlacement(0, windowBytes, Set.of());
    }

    /** Returns that of these records and others together. */
    WindowPlacement with(WindowPlacement other) {
        return new WindowPlacement(
                Math.max(windows, other.windows),
                Math.max(windowBytes, other.windowBytes),
                Sets.union(hashes, other.hashes));
    }

    /** Returns that of these records after their keys have got a further window. */
    WindowPlacement withWindow(int bytes) {
        return new WindowPlacement(
                windows + 1,
                windowBytes + bytes,
                hashes.stream()
                        .map(hash -> new Hash(hash.topic(), hash.windows() + 1))
                        .collect(Collectors.toSet()));
    }

    /** Returns the topics, before either side, whose hash includes a window that is left out for records of the other side. */
    Set<String> conflictsWith(WindowPlacement other) {
        return Sets.union(topicsLeavingOutFewer(other.windows), other.topicsLeavingOutFewer(windows));
    }

    private Set<String> topicsLeavingOutFewer(int limit) {
        return hashes.stream()
                .filter(hash -> hash.windows() < limit)
                .map(Hash::topic)
                .collect(Collectors.toSet());
    }

    /**
     * The hash by which a sink has placed records.
     *
     * @param topic its name without the application id
     * @param windows how many windows of the present keys it has left out
     */
    record Hash(String topic, int windows) {}
}
