package io.streamwright.topology;

import io.streamwright.kstream.Window;
import java.util.List;

/** A window store whose operator may put writes off until the commit. Used only on the task's worker thread. */
public interface DeferredWindows<K> {
    /**
     * Makes queries treat windows as written by the open transaction. Throws if the store cannot serialize the key.
     *
     * @param windows an immutable list
     */
    void announceWrites(K key, List<Window> windows);

    /** Notes that all announced windows were written. */
    void endAnnouncements();
}
