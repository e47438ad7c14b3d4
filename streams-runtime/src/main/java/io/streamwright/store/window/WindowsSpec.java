package io.streamwright.store.window;

import io.streamwright.state.spec.BuiltInSessionStore;
import io.streamwright.state.spec.BuiltInWindowStore;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.state.spec.StoreSpec;
import io.streamwright.state.spec.WindowStoreSpec;

/**
 * The settings common to window and session stores.
 *
 * @param segmentIntervalMs the length of a segment, the unit in which expired windows are deleted
 */
public record WindowsSpec(
        String store, KeyForm form, long retentionMs, long segmentIntervalMs, WindowLayout.Order order) {

    /** Returns the settings of a window store. */
    public static WindowsSpec of(BuiltInWindowStore supplier) {
        return new WindowsSpec(
                supplier.name(),
                KeyForm.WINDOW,
                supplier.retentionPeriod(),
                supplier.segmentIntervalMs(),
                order(supplier));
    }

    /** Returns the retention, segment length and sort order of a built-in or user-supplied window store. */
    public static WindowsSpec of(WindowStoreSpec<?, ?> spec) {
        return spec.builtIn().map(WindowsSpec::of).orElseGet(() -> supplied(spec, KeyForm.WINDOW));
    }

    /** Returns the retention, segment length and sort order of a built-in or user-supplied session store. */
    public static WindowsSpec of(SessionStoreSpec<?, ?> spec) {
        return spec.builtIn().map(WindowsSpec::of).orElseGet(() -> supplied(spec, KeyForm.SESSION));
    }

    /**
     * Returns the settings of a user-supplied store, with segments of half its retention. The supplier's own segment
     * interval is not used, because in-memory stores report a single millisecond.
     */
    private static WindowsSpec supplied(StoreSpec<?> spec, KeyForm form) {
        long retentionMs = spec.retentionMs().orElseThrow();
        return new WindowsSpec(spec.name(), form, retentionMs, Math.max(1, retentionMs / 2), WindowLayout.Order.BY_KEY);
    }

    private static WindowLayout.Order order(BuiltInWindowStore supplier) {
        if (!supplier.timeOrdered()) {
            return WindowLayout.Order.BY_KEY;
        }
        return supplier.keyOrdered() ? WindowLayout.Order.BY_TIME_AND_BY_KEY : WindowLayout.Order.BY_TIME;
    }

    /** Returns the settings of a session store. Sessions with the same end are ordered as in Kafka Streams. */
    public static WindowsSpec of(BuiltInSessionStore supplier) {
        WindowLayout.Order byTime = supplier.location() == StoreLocation.PERSISTENT
                ? WindowLayout.Order.BY_TIME_AND_START_AND_BY_KEY
                : WindowLayout.Order.BY_TIME_AND_BY_KEY;
        return new WindowsSpec(
                supplier.name(),
                KeyForm.SESSION,
                supplier.retentionPeriod(),
                supplier.segmentIntervalMs(),
                supplier.timeOrdered() ? byTime : WindowLayout.Order.BY_KEY);
    }
}
