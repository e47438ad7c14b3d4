package io.streamwright.change.deploy;

import com.google.common.base.Throwables;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.loop.Clock;
import io.streamwright.topology.NetworkFailures;

/** Decides whether the failure of a deserializer may be that of a service. The stores of one start share it. Confined to one thread. */
final class Outage {
    static final long PATIENCE_MS = 10_000;
    private static final long BACKOFF_MS = 100;

    private final ErrorClassifier classifier;
    private final Clock clock;
    private boolean isSuspected;
    private long lastedMs;
    private long triedAtMs;

    Outage(ErrorClassifier classifier, Clock clock) {
        this.classifier = classifier;
        this.clock = clock;
    }

    /** Without a classifier of the user's, a registry that is down looks like a schema that does not fit. */
    boolean explains(Throwable error, boolean mayNeedServer) {
        boolean explains = (mayNeedServer && classifier.equals(ErrorClassifier.standard()))
                || NetworkFailures.isIn(error)
                || Throwables.getCausalChain(error).stream()
                        .anyMatch(cause -> classifier.ownCategory(cause).isPresent());
        isSuspected |= explains;
        return explains;
    }

    /** Returns whether a registry should get no further request, each of which could take a timeout. */
    boolean isSuspected() {
        return isSuspected;
    }

    /** Waits for the next attempt; false if the failure has lasted long enough to count. */
    boolean awaitRetry() {
        long nowMs = clock.monotonicMs();
        lastedMs += lastedMs == 0 ? BACKOFF_MS : Math.max(BACKOFF_MS, nowMs - triedAtMs);
        triedAtMs = nowMs;
        if (lastedMs > PATIENCE_MS) {
            return false;
        }
        clock.sleep(BACKOFF_MS);
        return true;
    }

    void ended() {
        lastedMs = 0;
    }
}
