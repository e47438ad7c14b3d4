package io.streamwright.topology;

import io.streamwright.kstream.Windowed;

/** The order in which a window or session store returns the rows of all keys in a time range. */
public interface WindowScanOrder<K> {
    /** Returns whether a scan reaches one row before another. Neither has to exist. */
    boolean scansBefore(Windowed<K> one, Windowed<K> other);
}
