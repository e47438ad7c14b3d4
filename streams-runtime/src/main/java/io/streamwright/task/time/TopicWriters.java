package io.streamwright.task.time;

import static io.streamwright.task.time.UpstreamSample.NEVER;
import static io.streamwright.task.time.UpstreamSample.highestPlausible;

import com.google.common.math.LongMath;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.UpstreamSample.WriterState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * The writers of one repartition topic in one {@link UpstreamSample}, taken together. Every reading task needs these
 * values, so they are computed once: the work of a task does not grow with the number of writers. A time is -1 if no
 * writer has one.
 *
 * @param limitsMs the limit of each writer
 * @param slowest the writers that can determine a watermark: of those that are idle in the same way, the one with the
 *     lowest limit
 * @param maxTimestamp the highest plausible timestamp written
 * @param watermarkMs the highest plausible watermark
 * @param fastestMs the highest watermark, plausible or not
 * @param inputTimeMs the highest plausible timestamp read
 * @param heldBackMs the longest delay of the results that operators hold back
 * @param neverWritten whether all writers are caught up and none has had a record
 * @param tasksWithUnreadInput the number of tasks that have not committed all of their input
 * @param lagging the slowest writer that has been behind its input for a while
 * @param silent the slowest writer that has written nothing for a while, but is not idle yet
 */
record TopicWriters(
        List<Long> limitsMs,
        List<WriterState> slowest,
        long maxTimestamp,
        long watermarkMs,
        long fastestMs,
        long inputTimeMs,
        long heldBackMs,
        boolean neverWritten,
        long tasksWithUnreadInput,
        Optional<WriterState> lagging,
        Optional<WriterState> silent) {
    /** How long a writer must have been behind its input, or silent, to be named as the reason for waiting. */
    private static final long LAGGING_AFTER_MS = 1_000;

    private static final Comparator<WriterState> BY_LIMIT = Comparator.comparingLong(WriterState::limitMs);

    static final TopicWriters NONE = of(List.of(), 0, 0, 0);

    /**
     * Summarizes the writers' states.
     *
     * @param timeMs when they were read, by a monotonic clock
     */
    static TopicWriters of(List<WriterState> writers, long timeMs, long wallClockMs, long commitIntervalMs) {
        Map<Idleness, WriterState> slowest = new HashMap<>();
        writers.forEach(writer -> slowest.merge(Idleness.of(writer), writer, BinaryOperator.minBy(BY_LIMIT)));
        // The committed offsets of a task that keeps up trail its input by up to two commits.
        long laggingBeforeMs =
                LongMath.saturatedSubtract(timeMs - LAGGING_AFTER_MS, LongMath.saturatedMultiply(2, commitIntervalMs));
        return new TopicWriters(
                writers.stream().map(WriterState::limitMs).toList(),
                List.copyOf(slowest.values()),
                highestPlausible(writers, WriterState::maxTimestamp, wallClockMs),
                highestPlausible(writers, WriterState::watermarkMs, wallClockMs),
                writers.stream().mapToLong(WriterState::watermarkMs).max().orElse(SavedTimes.NONE),
                highestPlausible(writers, WriterState::inputTimeMs, wallClockMs),
                writers.stream().mapToLong(WriterState::heldBackMs).reduce(0, Math::max),
                writers.stream()
                        .allMatch(writer -> writer.limitMs() == SavedTimes.NONE
                                && writer.maxTimestamp() == SavedTimes.NONE
                                && writer.caughtUpAtMs() == timeMs),
                writers.stream()
                        .filter(writer -> writer.lag() > 0)
                        .map(WriterState::task)
                        .distinct()
                        .count(),
                slowestOf(writers, writer -> writer.caughtUpAtMs() < laggingBeforeMs),
                slowestOf(
                        writers,
                        writer -> writer.idleAtMs() == NEVER && writer.quietSinceMs() < timeMs - LAGGING_AFTER_MS));
    }

    private static Optional<WriterState> slowestOf(List<WriterState> writers, Predicate<WriterState> eligible) {
        return writers.stream().filter(eligible).min(BY_LIMIT);
    }

    /** Returns the writer with the lowest limit. */
    Optional<WriterState> slowestOfAll() {
        return slowest.stream().min(BY_LIMIT);
    }

    /**
     * Returns the event time that the leading writer has reached. Its watermark may still wait for idle tasks further
     * upstream. Its timestamps do not, so with those the idle times of successive repartitions run together instead of
     * adding up.
     */
    long leadingMs() {
        return Math.max(watermarkMs, LongMath.saturatedSubtract(maxTimestamp, heldBackMs));
    }

    /** All that {@link InputWatermark} takes from a writer to decide how far it counts as having come while silent. */
    private record Idleness(long idleAtMs, boolean hasRecentInput, long inputTimeMs) {
        static Idleness of(WriterState writer) {
            boolean followsInput = writer.idleAtMs() != NEVER && writer.hasRecentInput();
            return new Idleness(writer.idleAtMs(), followsInput, followsInput ? writer.inputTimeMs() : 0);
        }
    }
}
