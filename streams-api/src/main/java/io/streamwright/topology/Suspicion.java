package io.streamwright.topology;

import java.util.concurrent.TimeUnit;

/**
 * Tells a bad record from an outage, for one record that fails with a {@linkplain NetworkFailures failure of the network}.
 *
 * <p><b>Rule: the failure is retriable until other records succeed while this one keeps failing.</b> Such another record is a
 * <em>control</em>, and a <em>round</em> is a control that passes the same code between two attempts of the suspect. The record is at
 * fault after {@link #ROUNDS} rounds, of which the last is at least 30 s after its first failure: a control may owe its success to a
 * cache, so a shorter outage must cost no record even then. An exception that the user has classified raises no suspicion.
 *
 * <p>Confined to one thread.
 */
public final class Suspicion {
    /** One round is no proof, since a service can fail just after the control has passed. */
    public static final int ROUNDS = 2;

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final long sinceNanos;
    private int rounds;

    /** Starts at a record's first failure. */
    public Suspicion(long nowNanos) {
        this.sinceNanos = nowNanos;
    }

    /** Returns whether only rounds are missing. */
    public boolean isOverdue(long nowNanos) {
        return nowNanos - sinceNanos >= PATIENCE_NANOS;
    }

    /**
     * Notes another failure, and returns whether the record is at fault.
     *
     * @param hasControlPassed whether one did so between the record's previous failure and this attempt
     */
    public boolean failedAgain(long nowNanos, boolean hasControlPassed) {
        return hasControlPassed && ++rounds >= ROUNDS && isOverdue(nowNanos);
    }
}
