package io.streamwright.transaction.committer;

/** A {@link Gathering} whose groups a test starts, sends and ends in place of the committers. */
public final class ManualGathering {
    private final Gathering gathering = new Gathering(this, 1, () -> {});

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
        gathering.sent();
    }

    public void end(long sentMs, long nowMs) {
        gathering.ended(sentMs, nowMs);
    }
}
