package io.streamwright.harness.chaos;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * One step of a chaos run.
 *
 * @param number its place among the faults of its kind, from 1
 * @param count the number of faults of its kind
 */
record Fault(Kind kind, long number, long count) {

    /** Returns the given number of faults of each kind, with every kind spread evenly over the run. */
    static List<Fault> schedule(Map<Kind, Long> counts) {
        return counts.entrySet().stream()
                .flatMap(kind -> LongStream.rangeClosed(1, kind.getValue())
                        .mapToObj(number -> new Fault(kind.getKey(), number, kind.getValue())))
                .sorted(Comparator.comparingDouble((Fault fault) -> fault.number / (fault.count + 1.0))
                        .thenComparing(Fault::kind))
                .toList();
    }

    /** Returns its place as text, such as "2 of 5". */
    String which() {
        return number + " of " + count;
    }

    enum Kind {
        KILL,
        BROKER_RESTART,
        PAUSE,
        BROKER_PAUSE,
        DATABASE,
        /** A kill after which the ledger stays down, so that the others take over its tasks. */
        FAILOVER,
        /** Upgrades one ledger. */
        REPLACEMENT
    }
}
