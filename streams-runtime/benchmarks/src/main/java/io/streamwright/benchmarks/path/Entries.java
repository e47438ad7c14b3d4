package io.streamwright.benchmarks.path;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Notes the methods that instrumented classes enter.
 *
 * <p>While it records, one thread runs at a time: another waits until that one has entered no method for a moment. So the thread changes
 * where work is passed on, and not whenever two threads overlap.
 *
 * <p>Thread-safe.
 */
public final class Entries {
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final Set<String> IDLE = ConcurrentHashMap.newKeySet();

    private static volatile Mode mode = Mode.OFF;

    // Guarded by the class.
    private static final List<Entry> ENTRIES = new ArrayList<>();
    private static @Nullable Thread running;
    private static long lastEntryNanos;

    private Entries() {}

    /** Called at the start of every instrumented method. */
    public static void enter(String method) {
        if (mode == Mode.IDLE) {
            IDLE.add(method);
        } else if (mode == Mode.RECORDING && !IDLE.contains(method)) {
            while (!add(method)) {
                LockSupport.parkNanos(QUIET_NANOS / 10);
            }
        }
    }

    private static synchronized boolean add(String method) {
        Thread current = Thread.currentThread();
        if (!current.equals(running) && System.nanoTime() - lastEntryNanos < QUIET_NANOS) {
            return false;
        }
        running = current;
        lastEntryNanos = System.nanoTime();
        return ENTRIES.add(new Entry(method, current.getName()));
    }

    /** Notes from now on which methods run without input. Those are never recorded. */
    static void startIdle() {
        mode = Mode.IDLE;
    }

    static void startRecording() {
        mode = Mode.RECORDING;
    }

    /** Stops, and returns what was recorded since the last call. */
    static synchronized List<Entry> stop() {
        mode = Mode.OFF;
        List<Entry> recorded = List.copyOf(ENTRIES);
        ENTRIES.clear();
        return recorded;
    }

    /**
     * The start of a method.
     *
     * @param method the top-level class, {@code #}, and the rest of the method's name and signature
     */
    record Entry(String method, String thread) {}

    private enum Mode {
        OFF,
        IDLE,
        RECORDING
    }
}
