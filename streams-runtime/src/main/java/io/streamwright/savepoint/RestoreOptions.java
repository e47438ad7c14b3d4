package io.streamwright.savepoint;

import io.streamwright.reset.StartingPoint;
import java.util.Optional;

/** Says how a savepoint is restored. Immutable. */
public final class RestoreOptions {
    final Optional<StartingPoint> start;
    final boolean overwrites;
    final boolean isDryRun;
    final Optional<Rescaling> rescaling;
    final boolean acceptsReplayed;

    private RestoreOptions(
            Optional<StartingPoint> start,
            boolean overwrites,
            boolean isDryRun,
            Optional<Rescaling> rescaling,
            boolean acceptsReplayed) {
        this.start = start;
        this.overwrites = overwrites;
        this.isDryRun = isDryRun;
        this.rescaling = rescaling;
        this.acceptsReplayed = acceptsReplayed;
    }

    /** Returns options that refuse to replace existing state, and to guess where an input starts. */
    public static RestoreOptions defaults() {
        return new RestoreOptions(Optional.empty(), false, false, Optional.empty(), false);
    }

    /**
     * Returns a copy with a start for the inputs whose saved offsets do not apply, because they are other topics than the saved
     * ones or have lost those offsets. A shift is relative to the saved offsets, so 0 suits a copy that keeps offsets.
     */
    public RestoreOptions startingAt(StartingPoint point) {
        return new RestoreOptions(Optional.of(point), overwrites, isDryRun, rescaling, acceptsReplayed);
    }

    /** Returns a copy that deletes the state that the application has now. */
    public RestoreOptions overwriting() {
        return new RestoreOptions(start, true, isDryRun, rescaling, acceptsReplayed);
    }

    /** Returns a copy that divides the state among more partitions, in a temporary directory beside the savepoint. */
    public RestoreOptions rescaled(Rescaling to) {
        return new RestoreOptions(start, overwrites, isDryRun, Optional.of(to), acceptsReplayed);
    }

    /** Returns a copy that may read both the original and the copy of a replayed dead letter, which then counts twice. */
    public RestoreOptions acceptingReplayed() {
        return new RestoreOptions(start, overwrites, isDryRun, rescaling, true);
    }

    /** Returns a copy that makes the checks and reports the changes, but changes nothing. */
    public RestoreOptions dryRun() {
        return new RestoreOptions(start, overwrites, true, rescaling, acceptsReplayed);
    }
}
