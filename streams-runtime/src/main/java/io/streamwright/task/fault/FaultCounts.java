package io.streamwright.task.fault;

import java.util.HashMap;
import java.util.Map;

/**
 * A task's record errors by kind, omitting zero counts. A retried transaction counts its errors again.
 *
 * @param dropped errors after which the record was skipped
 */
public record FaultCounts(Map<FaultKind, Long> dropped) {
    public static final FaultCounts NONE = new FaultCounts(Map.of());

    public FaultCounts {
        dropped = Map.copyOf(dropped);
    }

    public long dropped(FaultKind kind) {
        return dropped.getOrDefault(kind, 0L);
    }

    /** Returns how many records of all kinds were dropped. */
    public long allDropped() {
        return dropped.values().stream().mapToLong(Long::longValue).sum();
    }

    FaultCounts plusDropped(FaultKind kind) {
        Map<FaultKind, Long> more = new HashMap<>(dropped);
        more.merge(kind, 1L, Long::sum);
        return new FaultCounts(more);
    }
}
