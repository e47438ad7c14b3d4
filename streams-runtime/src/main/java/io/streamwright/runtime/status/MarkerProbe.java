package io.streamwright.runtime.status;

import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the log in the background which partitions are blocked by skipped markers.
 *
 * <p>Thread-safe: one thread starts the requests, of which one runs at a time.
 */
final class MarkerProbe {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerProbe.class);
    private static final long INTERVAL_MS = 2_000;
    private static final int MAX_NAMED = 3;

    // Volatile: written by the running request.
    private volatile List<String> findings = List.of();
    private volatile long dueMs = Long.MIN_VALUE;

    /** Returns the causes and remedies for the first blocked partitions, if there are any. */
    Optional<String> finding() {
        return findings.stream().limit(MAX_NAMED).reduce((one, other) -> one + "; " + other);
    }

    void startIfDue(EngineLog log, Clock clock) {
        if (log.hasSharedGroups() && clock.monotonicMs() >= dueMs) {
            dueMs = Long.MAX_VALUE;
            log.blockingCalls().execute(() -> lookUp(log, clock));
        }
    }

    private void lookUp(EngineLog log, Clock clock) {
        try {
            List<String> found =
                    log.topics().skippedMarkers().values().stream().sorted().toList();
            found.stream().filter(finding -> !findings.contains(finding)).forEach(LOG::warn);
            findings = found;
        } catch (RuntimeException e) {
            LOG.debug("cannot look for skipped markers", e);
        } finally {
            dueMs = clock.monotonicMs() + INTERVAL_MS;
        }
    }
}
