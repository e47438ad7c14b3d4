package io.streamwright.savepoint;

import com.google.common.collect.Sets;
import io.streamwright.change.command.ReplayedCopies;
import io.streamwright.reset.StartingPoint;
import java.util.Optional;
import java.util.Set;

/** Says how a savepoint is restored. Immutable. */
public final class RestoreOptions {
    final Optional<StartingPoint> start;
    final boolean overwrites;
    final boolean isDryRun;
    final Optional<Rescaling> rescaling;
    final Set<String> accepted;
    final Set<String> intermediateTopics;

    private RestoreOptions(
            Optional<StartingPoint> start,
            boolean overwrites,
            boolean isDryRun,
            Optional<Rescaling> rescaling,
            Set<String> accepted,
            Set<String> intermediateTopics) {
        this.start = start;
        this.overwrites = overwrites;
        this.isDryRun = isDryRun;
        this.rescaling = rescaling;
        this.accepted = Set.copyOf(accepted);
        this.intermediateTopics = Set.copyOf(intermediateTopics);
    }

    /** Returns options that refuse to replace existing state, and to guess where an input starts. */
    public static RestoreOptions defaults() {
        return new RestoreOptions(Optional.empty(), false, false, Optional.empty(), Set.of(), Set.of());
    }

    /**
     * Returns a copy with a start for the inputs whose saved offsets do not apply, because they are other topics than the saved
     * ones or have lost those offsets. A shift is relative to the saved offsets, so 0 suits a copy that keeps offsets.
     */
    public RestoreOptions startingAt(StartingPoint point) {
        return new RestoreOptions(Optional.of(point), overwrites, isDryRun, rescaling, accepted, intermediateTopics);
    }

    /** Returns a copy that deletes the state that the application has now. */
    public RestoreOptions overwriting() {
        return new RestoreOptions(start, true, isDryRun, rescaling, accepted, intermediateTopics);
    }

    /** Returns a copy that divides the state among more partitions, in a temporary directory beside the savepoint. */
    public RestoreOptions rescaled(Rescaling to) {
        return new RestoreOptions(
                start, overwrites, isDryRun, Optional.of(to), Sets.union(accepted, to.accepted), intermediateTopics);
    }

    /** Returns a copy that may read both the original and the copy of a replayed dead letter, which then counts twice. */
    public RestoreOptions acceptingReplayed() {
        return accepting(ReplayedCopies.COUNTED_TWICE);
    }

    /** Returns a copy that accepts what a refusal has said, by the name that it gives for {@code --accept}. */
    public RestoreOptions accepting(String name) {
        return new RestoreOptions(
                start, overwrites, isDryRun, rescaling, Sets.union(accepted, Set.of(name)), intermediateTopics);
    }

    /**
     * Returns a copy that skips the later records of some topics, which the application reads and which only it writes. Records that
     * were unread at the savepoint are appended to them again.
     */
    public RestoreOptions withIntermediateTopics(Set<String> topics) {
        return new RestoreOptions(start, overwrites, isDryRun, rescaling, accepted, topics);
    }

    /** Returns a copy that makes the checks and reports the changes, but changes nothing. */
    public RestoreOptions dryRun() {
        return new RestoreOptions(start, overwrites, true, rescaling, accepted, intermediateTopics);
    }
}
