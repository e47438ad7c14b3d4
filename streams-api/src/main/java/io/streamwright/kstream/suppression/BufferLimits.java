package io.streamwright.kstream.suppression;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.Suppressed;
import io.streamwright.settings.Strictness;
import java.util.Map;

/**
 * The configuration of a suppression buffer.
 *
 * @param maxRecords the maximum number of buffered keys
 * @param maxBytes the limit for the approximate size of the buffered updates
 * @param emitsEarly whether a full buffer emits its oldest updates instead of failing
 * @param loggingEnabled whether the buffer has a changelog
 * @param logConfig the changelog topic's configuration; empty if there is no changelog
 */
public record BufferLimits(
        long maxRecords, long maxBytes, boolean emitsEarly, boolean loggingEnabled, Map<String, String> logConfig) {
    public static final BufferLimits NONE = new BufferLimits(Long.MAX_VALUE, Long.MAX_VALUE, false, true, Map.of());

    /** Checks the limits and copies the settings. */
    public BufferLimits {
        if (maxRecords < 0 || maxBytes < 0) {
            Strictness.byDefault()
                    .reject(new IllegalArgumentException("buffer limits cannot be negative: maxRecords=" + maxRecords
                            + " maxBytes=" + maxBytes + "; use unbounded() for no limit"));
            maxRecords = Math.max(0, maxRecords);
            maxBytes = Math.max(0, maxBytes);
        }
        logConfig = Map.copyOf(logConfig);
    }

    public static BufferLimits of(Suppressed.BufferConfig<?> config) {
        return switch (config) {
            case StrictBuffer strict -> strict.limits();
            case EagerBuffer eager -> eager.limits();
            default ->
                throw new IllegalArgumentException(
                        "a buffer's configuration must come from the static methods of BufferConfig");
        };
    }

    BufferLimits withMaxRecords(long records) {
        return new BufferLimits(records, maxBytes, emitsEarly, loggingEnabled, logConfig);
    }

    BufferLimits withMaxBytes(long bytes) {
        return new BufferLimits(maxRecords, bytes, emitsEarly, loggingEnabled, logConfig);
    }

    public BufferLimits withNoBound() {
        return withMaxRecords(Long.MAX_VALUE).withMaxBytes(Long.MAX_VALUE);
    }

    public BufferLimits emittingEarly(boolean early) {
        return new BufferLimits(maxRecords, maxBytes, early, loggingEnabled, logConfig);
    }

    BufferLimits withoutChangelog() {
        return new BufferLimits(maxRecords, maxBytes, emitsEarly, false, Map.of());
    }

    BufferLimits withChangelog(Map<String, String> config) {
        return new BufferLimits(
                maxRecords, maxBytes, emitsEarly, true, requireNonNull(config, "config cannot be null"));
    }
}
