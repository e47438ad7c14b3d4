package io.streamwright.task.time;

import static io.streamwright.task.time.InputProgress.following;
import static io.streamwright.task.time.Watermark.UNKNOWN;

import com.google.common.math.LongMath;
import io.streamwright.task.input.SavedTimes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Combines what the writers of one repartition topic have committed.
 *
 * <p>The topic's time is that of its slowest writer. A writer is <em>silent</em> if it has written nothing for the idle
 * time, and has committed the input that existed before. It then counts as having reached the time that the leading writer
 * had before that silence, but at most the time of its own input, unless that is idle. A writer that is down, restoring
 * or failing has unread input, and so holds time back.
 *
 * @param complete the latest reading whose source records have all been processed into the topic
 * @param pursued the reading that the writers must consume next to make {@code pursuedCut} the complete one. Busy writers
 *     never reach the current end offsets.
 * @param writersWithUnreadInput the number of writers that have not committed all of their input
 * @param advancedAtMs when the topic's time last changed, by a monotonic clock
 * @param failure why the offsets of a topic upstream cannot be read
 * @param lagging the slowest writer that has been behind its input for a while
 * @param silent the slowest writer, if it has no unread input and has held time for a while
 */
record TopicProgress(
        InputProgress input,
        Reading complete,
        Reading pursued,
        Reading pursuedCut,
        long writersWithUnreadInput,
        long advancedAtMs,
        Optional<String> failure,
        Optional<TimeStatus.Writer> lagging,
        Optional<TimeStatus.Writer> silent) {
    static final TopicProgress NONE = new TopicProgress(
            InputProgress.NONE,
            Reading.NONE,
            Reading.NONE,
            Reading.NONE,
            0,
            Long.MIN_VALUE,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    /** How long a writer must have held time to be named as the reason for waiting. */
    private static final long NOTICEABLE_MS = 1_000;

    /**
     * Returns the topic's progress after a new reading.
     *
     * @param earlier the latest reading that is at least the idle time older
     * @param upstream the new progress of the repartition topics that its writers read
     */
    TopicProgress next(
            String topic, WatermarkLayout layout, Reading now, Reading earlier, Map<String, TopicProgress> upstream) {
        List<Writer> writers = layout.writers(topic).stream()
                .map(writer -> Writer.of(writer, layout, now, earlier, upstream))
                .toList();
        InputProgress combined = combine(writers, layout.partitions(topic), now, earlier);
        Set<TopicPartition> inputs = layout.writerInputs(topic);
        List<TopicProgress> sources = inputs.stream()
                .map(TopicPartition::topic)
                .distinct()
                .filter(upstream::containsKey)
                .map(upstream::get)
                .toList();
        if (inputs.stream().anyMatch(partition -> now.grownTopics().contains(partition.topic()))) {
            return NONE; // a writer is missing
        }
        Reading cut = sources.stream()
                .map(TopicProgress::complete)
                .min(Comparator.comparingLong(Reading::number))
                .orElse(now);
        boolean hasAll = inputs.stream().allMatch(partition -> now.hasConsumed(partition, now));
        boolean hasPursued = inputs.stream().allMatch(partition -> now.hasConsumed(partition, pursued));
        boolean isReachable = pursued.endOffsets().keySet().containsAll(inputs);
        boolean startsOver = hasAll || hasPursued || !isReachable;
        Reading newComplete = hasAll ? cut : hasPursued ? pursuedCut : complete;

        long newAdvancedAtMs = combined.timeMs() == input.timeMs() && advancedAtMs != Long.MIN_VALUE
                ? advancedAtMs
                : now.monotonicMs();
        // The committed offsets of a task that keeps up trail its input by up to two commits.
        long laggingAfterMs = LongMath.saturatedAdd(
                NOTICEABLE_MS, LongMath.saturatedMultiply(2, layout.settings().commitIntervalMs()));
        boolean lags = LongMath.saturatedSubtract(now.monotonicMs(), newComplete.monotonicMs()) > laggingAfterMs;
        boolean sourcesLag = sources.stream().anyMatch(source -> source.lagging.isPresent());
        boolean stands = now.monotonicMs() - newAdvancedAtMs > NOTICEABLE_MS;
        return new TopicProgress(
                combined,
                newComplete,
                startsOver ? now : pursued,
                startsOver ? cut : pursuedCut,
                writers.stream().filter(writer -> writer.lag(now) > 0).count(),
                newAdvancedAtMs,
                Stream.concat(
                                now.failures().entrySet().stream()
                                        .filter(failed -> inputs.stream()
                                                .map(TopicPartition::topic)
                                                .anyMatch(failed.getKey()::equals))
                                        .map(failed -> "topic " + failed.getKey() + ": " + failed.getValue()),
                                sources.stream().flatMap(source -> source.failure.stream()))
                        .findFirst(),
                slowest(writers, writer -> lags && (sourcesLag || writer.lag(now) > 0), now),
                slowest(writers, writer -> stands && !writer.isSilent && writer.lag(now) == 0, now));
    }

    private static InputProgress combine(
            List<Writer> writers, Set<TopicPartition> partitions, Reading now, Reading earlier) {
        long delayMs = highest(writers, writer -> writer.now.delayMs, 0);
        long earlierLeaderMs = highest(writers, writer -> writer.earlier.leaderMs(delayMs, earlier), UNKNOWN);
        long timeMs = lowest(writers, writer -> following(writer.now.timeMs, writer.limitMs, earlierLeaderMs));
        boolean idle = writers.stream().allMatch(writer -> writer.idleAt.isPresent())
                && partitions.stream().allMatch(partition -> now.hasConsumed(partition, now));
        return new InputProgress(
                timeMs,
                Math.min(timeMs, highest(writers, writer -> writer.now.knownMs, UNKNOWN)),
                lowest(writers, writer -> Math.max(writer.now.timeMs, writer.limitMs)),
                highest(writers, writer -> now.plausible(writer.now.newestMs), UNKNOWN),
                highest(writers, writer -> writer.now.leaderMs(delayMs, now), UNKNOWN),
                earlierLeaderMs,
                delayMs,
                idle
                        ? OptionalLong.of(
                                partitions.stream().mapToLong(now::endOffset).sum()
                                        + writers.stream()
                                                .mapToLong(writer -> writer.idleAt.getAsLong())
                                                .sum())
                        : OptionalLong.empty());
    }

    private static long highest(List<Writer> writers, ToLongFunction<Writer> value, long atLeast) {
        return writers.stream().mapToLong(value).reduce(atLeast, Math::max);
    }

    private static long lowest(List<Writer> writers, ToLongFunction<Writer> value) {
        return writers.stream().mapToLong(value).min().orElse(UNKNOWN);
    }

    private static Optional<TimeStatus.Writer> slowest(List<Writer> writers, Predicate<Writer> eligible, Reading now) {
        return writers.stream()
                .filter(eligible)
                .min(Comparator.comparingLong(writer -> writer.now.timeMs))
                .map(writer -> {
                    TopicPartition input = Collections.max(writer.spec.inputs(), Comparator.comparingLong(now::lag));
                    return new TimeStatus.Writer(
                            writer.spec.task(), writer.spec.topic(), writer.now.timeMs, input, now.lag(input));
                });
    }

    /**
     * One writer in two readings.
     *
     * @param limitMs the time up to which it may be assumed to follow the leader
     * @param idleAt see {@link InputProgress#idleAt}
     */
    private record Writer(
            WatermarkLayout.Writer spec,
            Committed now,
            Committed earlier,
            boolean isSilent,
            long limitMs,
            OptionalLong idleAt) {

        static Writer of(
                WatermarkLayout.Writer spec,
                WatermarkLayout layout,
                Reading now,
                Reading earlier,
                Map<String, TopicProgress> upstream) {
            Committed current = Committed.of(spec, now);
            Committed before = Committed.of(spec, earlier);
            boolean isSilent = current.hasWrittenNothingSince(before)
                    && !current.paused
                    && spec.inputs().stream()
                            .allMatch(input -> now.endOffsets().containsKey(input) && now.hasConsumed(input, earlier));
            boolean idle = isSilent;
            long idleAt = 0;
            for (TopicPartition input : spec.inputs()) {
                TopicProgress topic = upstream.get(input.topic());
                OptionalLong inputIdleAt = topic == null
                        ? InputProgress.ofSource(input, now, earlier).idleAt()
                        : topic.input.idleAt();
                Reading.Position position = now.position(input);
                // A task that waits for an input may have results to emit when that becomes idle.
                boolean mustConfirm = layout.hasWatermark(input.topic()) && !position.isForeign();
                long confirmed = position.time()
                        .saved()
                        .get(
                                InputProgress.idleKey(input.topic()),
                                mustConfirm ? SavedTimes.NONE : inputIdleAt.orElse(0));
                idle &= inputIdleAt.isPresent() && inputIdleAt.getAsLong() == confirmed;
                idleAt += confirmed;
            }
            long limitMs = idle ? Long.MAX_VALUE : isSilent ? current.limitMs : UNKNOWN;
            return new Writer(
                    spec, current, before, isSilent, limitMs, idle ? OptionalLong.of(idleAt) : OptionalLong.empty());
        }

        long lag(Reading reading) {
            return spec.inputs().stream().mapToLong(reading::lag).sum();
        }
    }

    /**
     * A writer's {@link OutputProgress} in one reading. Kafka Streams and the first release commit none, and their partition
     * time stands in for it.
     *
     * @param records a number that changes whenever it may have written
     * @param latest see {@link OutputProgress#latest}
     * @param knownMs the highest time that it is known to have written or emitted up to
     */
    private record Committed(
            long records,
            long latest,
            long timeMs,
            long newestMs,
            long knownMs,
            long limitMs,
            long delayMs,
            boolean paused) {

        static Committed of(WatermarkLayout.Writer writer, Reading reading) {
            List<SavedTimes> all = new ArrayList<>();
            long partitionTimeMs = UNKNOWN;
            long offsetSum = 0;
            for (TopicPartition input : writer.inputs()) {
                Reading.Position position = reading.position(input);
                all.add(position.time().saved());
                partitionTimeMs = Math.max(partitionTimeMs, position.time().partitionTime());
                offsetSum += position.offset();
            }
            var output = new OutputProgress(writer.topic());
            SavedTimes saved = SavedTimes.union(all);
            long latest = OutputProgress.latest(saved);
            if (!output.load(saved, partitionTimeMs) && partitionTimeMs != UNKNOWN) {
                // Progress that another version of the topology has packed is unknown, but may be behind its input.
                long timeMs = latest == SavedTimes.NONE ? partitionTimeMs : UNKNOWN;
                return new Committed(offsetSum, SavedTimes.NONE, timeMs, timeMs, UNKNOWN, timeMs, 0, false);
            }
            return new Committed(
                    output.records(),
                    latest,
                    output.timeMs(),
                    output.newestMs(),
                    Math.max(output.timeMs(), output.newestMs()),
                    output.limitMs(),
                    output.delayMs(),
                    OperatorClocks.isPaused(saved));
        }

        boolean hasWrittenNothingSince(Committed before) {
            return records == before.records || (records <= before.latest && before.latest <= latest);
        }

        /**
         * Its time may still wait for idle tasks further upstream. Its timestamps do not, so with those the idle times of
         * successive repartitions run together instead of adding up.
         */
        long leaderMs(long topicDelayMs, Reading reading) {
            return Math.max(reading.plausible(timeMs), reading.plausible(newestMs) - topicDelayMs);
        }
    }
}
