package io.streamwright.dsl.operator.window;

import io.streamwright.processor.StateStore;
import io.streamwright.topology.StreamTimeKeeper;

/** Reads the stream time that a store has recorded. */
public final class StreamTime {
    private static final long NONE_MS = -1;

    private StreamTime() {}

    /**
     * Returns the stream time recorded by {@code store}, in epoch milliseconds; -1 if it has seen no record or does not
     * track stream time.
     */
    public static long in(StateStore store) {
        return store instanceof StreamTimeKeeper keeper ? keeper.streamTimeMs() : NONE_MS;
    }
}
