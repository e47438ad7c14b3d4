package io.streamwright.task.input;

import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Sets;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;

/**
 * What the tasks of an instance may do. Orders state effects, and not their causes.
 *
 * @param timeFloors the times that operators must reach while {@link Hold#EVENT_TIME} applies, by partition and by the name of their store
 * @param quietUntilMs until this monotonic time, {@link Hold#RECORDS} applies too, and open transactions commit at once
 * @param markId present if each task must confirm these orders in its offsets, and commit whenever it runs out of work
 * @param writesCopies whether output goes to copies of its topics, and none to sinks. That can end without a mark in the offsets
 */
public record Orders(
        InputLimits limits,
        Set<Hold> held,
        ImmutableTable<Integer, String, Long> timeFloors,
        long quietUntilMs,
        OptionalLong markId,
        boolean writesCopies) {
    public static final Orders NONE =
            new Orders(InputLimits.NONE, Set.of(), ImmutableTable.of(), Long.MIN_VALUE, OptionalLong.empty(), false);

    public Orders {
        held = Sets.immutableEnumSet(held);
    }

    public boolean holds(Hold hold) {
        return held.contains(hold);
    }

    public boolean isQuiet(long monotonicMs) {
        return monotonicMs < quietUntilMs;
    }

    /** Something that tasks can be ordered to hold back. */
    public enum Hold {
        /** Records, punctuations and all other processing. Tasks still open, restore and commit. */
        RECORDS,
        /** The effects of the wall clock: its punctuations and timers, and the advance of silent partitions. */
        WALL_CLOCK,
        /** Event time, which then advances only with records, where it follows them, and up to the floors. */
        EVENT_TIME,
        /** Replayed dead letters. */
        REPLAYS
    }

    /**
     * Publishes an instance's orders. Tasks fetch only the latest, since orders can change ten times a second and the workers'
     * mailboxes are bounded. Thread-safe.
     */
    public interface Source {
        /** Returns the same object until the orders change. */
        Orders latest();

        /** Returns a result that is done when the orders reflect all requests that were made before this call. */
        Future<?> refresh();
    }
}
