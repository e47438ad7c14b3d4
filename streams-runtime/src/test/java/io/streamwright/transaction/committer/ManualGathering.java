package io.streamwright.transaction.committer;

/** A {@link Gathering} whose bundles a test starts, sends and ends in place of the committers. */
public final class ManualGathering {
    private final Gathering gathering = new Gathering(this, () -> {});

    public Gathering.Attendee attend(Runnable wake) {
        return gathering.attend(wake);
    }

    public void start() {
        gathering.start(0);
    }

    public boolean awaitsWorkers() {
        return gathering.endMs() != Long.MIN_VALUE;
    }

    public void send() {
        gathering.sent(0);
    }

    public void end(long nowMs) {
        gathering.ended(nowMs);
    }
}
