package io.streamwright.savepoint;

import io.streamwright.reset.StartingPoint;
import java.util.Optional;

/** Says how a savepoint is restored. Immutable. */
public final class RestoreOptions {
    final Optional<StartingPoint> start;
    final boolean overwrites;
    final boolean isDryRun;

    private RestoreOptions(Optional<StartingPoint> start, boolean overwrites, boolean isDryRun) {
        this.start = start;
        this.overwrites = overwrites;
        this.isDryRun = isDryRun;
    }

    /** Returns options that refuse to replace existing state, and to guess where an input starts. */
    public static RestoreOptions defaults() {
        return new RestoreOptions(Optional.empty(), false, false);
    }

    /**
     * Returns a copy with a start for the inputs whose saved offsets do not apply, because they are other topics than the saved
     * ones or have lost those offsets. A shift is relative to the saved offsets, so 0 suits a copy that keeps offsets.
     */
    public RestoreOptions startingAt(StartingPoint point) {
        return new RestoreOptions(Optional.of(point), overwrites, isDryRun);
    }

    /** Returns a copy that deletes the state that the application has now. */
    public RestoreOptions overwriting() {
        return new RestoreOptions(start, true, isDryRun);
    }

    /** Returns a copy that makes the checks and reports the changes, but changes nothing. */
    public RestoreOptions dryRun() {
        return new RestoreOptions(start, overwrites, true);
    }
}
