package io.streamwright.dsl.operator.async;

import io.streamwright.topology.Suspicion;
import java.util.List;

/**
 * Finds the controls for the {@link Suspicion}s of one operator's calls in one task. A control is a call that has started after the
 * suspect's last failure, and has succeeded before its next attempt.
 *
 * <p>An overloaded service accepts some calls and refuses others by chance. So when a suspect succeeds, all suspicions start over.
 *
 * <p>Confined to the task's thread.
 */
final class CallOutages {
    /** Numbers the starts and ends of calls. */
    private long events;

    private long startOfLastSuccess;
    private long lastAcquittal;

    void started(List<Attempts> batch) {
        events++;
        for (Attempts attempts : batch) {
            attempts.lastStart = events;
            attempts.hasControlPassed = startOfLastSuccess > attempts.lastFailure;
        }
    }

    void succeeded(Attempts attempts) {
        startOfLastSuccess = Math.max(startOfLastSuccess, attempts.lastStart);
        // A record of a batch that was halved may have failed only because of another one.
        if (attempts.suspicion != null && attempts.maxBatch == Integer.MAX_VALUE) {
            lastAcquittal = ++events;
        }
    }

    /** Notes a failure of the network, and returns whether the record, or one of its batch, is at fault. */
    boolean failed(Attempts attempts, long nowNanos) {
        Suspicion suspicion = attempts.lastFailure > lastAcquittal ? attempts.suspicion : null;
        attempts.lastFailure = ++events;
        if (suspicion == null) {
            attempts.suspicion = new Suspicion(nowNanos);
            return false;
        }
        return suspicion.failedAgain(nowNanos, attempts.hasControlPassed);
    }
}
