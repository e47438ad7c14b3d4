package io.streamwright.topology;

import java.util.List;

/**
 * A timestamped key-value store that can list its keys by timestamp, so that a table with a time to live can find its
 * expired rows. The index is transactional. Used only on the task's worker thread.
 */
public interface RowsByTime<K> {

    /**
     * Returns up to {@code maxKeys} keys whose timestamps are at most {@code timeMs}, oldest first. The cost is
     * proportional to the number of keys returned. Rows without a timestamp are left out.
     *
     * @param timeMs in ms since the epoch; may be negative
     */
    List<K> keysNotAfter(long timeMs, int maxKeys);
}
