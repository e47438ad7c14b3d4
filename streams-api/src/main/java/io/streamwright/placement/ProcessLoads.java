package io.streamwright.placement;

import io.streamwright.processor.assignment.KafkaStreamsState;
import io.streamwright.processor.assignment.ProcessId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tracks the load of each process, as tasks per worker thread. Not thread-safe. */
public final class ProcessLoads {
    private final SortedMap<ProcessId, Integer> threads = new TreeMap<>();
    private final Map<ProcessId, Integer> tasks = new TreeMap<>();

    /**
     * Creates a tracker in which no process has tasks yet. A process without stream threads is treated as having one.
     */
    public ProcessLoads(Map<ProcessId, KafkaStreamsState> processes) {
        processes.forEach((id, state) -> threads.put(id, Math.max(1, state.numProcessingThreads())));
    }

    /** Returns the ids of all processes, in ascending order. */
    public SortedSet<ProcessId> processes() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(threads.keySet()));
    }

    /** Adds {@code count}, which may be negative, to a process's task count. */
    public void add(ProcessId process, int count) {
        tasks.merge(process, count, Integer::sum);
    }

    int count(ProcessId process) {
        return tasks.getOrDefault(process, 0);
    }

    /**
     * Compares the tasks per thread that two processes would have with {@code moreOfFirst} and {@code moreOfSecond}
     * additional tasks. The result is negative if {@code first} would have fewer. Cross-multiplies to avoid rounding.
     */
    int compare(ProcessId first, int moreOfFirst, ProcessId second, int moreOfSecond) {
        return Long.compare(
                (long) (count(first) + moreOfFirst) * entryOf(threads, second),
                (long) (count(second) + moreOfSecond) * entryOf(threads, first));
    }

    /** Returns a comparator that orders processes by their load at the time of comparison, lowest first. */
    public Comparator<ProcessId> byLoad() {
        return (first, second) -> compare(first, 0, second, 0);
    }

    /** Returns the value of a process in a map that has one for each process of the application. */
    static <T> T entryOf(Map<ProcessId, T> values, ProcessId process) {
        T value = values.get(process);
        if (value == null) {
            throw new IllegalArgumentException("the application has no process " + process);
        }
        return value;
    }
}
