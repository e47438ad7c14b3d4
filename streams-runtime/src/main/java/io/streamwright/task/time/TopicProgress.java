package io.streamwright.task.time;

import static io.streamwright.task.time.InputProgress.following;
import static io.streamwright.task.time.Watermark.UNKNOWN;
import static java.util.Optional.empty;

import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import io.streamwright.task.input.SavedTimes;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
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
 * @param pending once the writers have consumed this reading, {@code nextComplete} is complete. Busy writers never reach
 *     the current end offsets.
 * @param advancedAtMs when the topic's time last changed, by a monotonic clock
 * @param failure why the offsets of a topic upstream cannot be read
 * @param lagging the slowest writer that has been behind its input for a while
 * @param silent the slowest writer, if it has no unread input and has held time for a while
 */
record TopicProgress(
        InputProgress input,
        Reading complete,
        Reading pending,
        Reading nextComplete,
        long writersWithUnreadInput,
        long advancedAtMs,
        Optional<String> failure,
        Optional<TimeStatus.Writer> lagging,
        Optional<TimeStatus.Writer> silent) {
    static final TopicProgress NONE = new TopicProgress(
            InputProgress.NONE, Reading.NONE, Reading.NONE, Reading.NONE, 0, 0, empty(), empty(), empty());

    /** How long a writer must have held time to be named as the reason for waiting. */
    private static final long NOTICEABLE_MS = 1_000;

    /**
     * Returns the topic's progress after a new reading.
     *
     * @param earlier the latest reading that is at least the idle time older
     * @param upstream the new progress of the repartition topics that its writers read
     */
    TopicProgress next(
            WatermarkLayout.Topic topic,
            WatermarkLayout layout,
            Reading now,
            Reading earlier,
            Map<String, TopicProgress> upstream) {
        Set<String> inputTopics =
                topic.inputs().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        if (!Collections.disjoint(inputTopics, now.grownTopics())) {
            return NONE; // a writer is missing
        }
        List<Writer> writers = topic.writers().stream()
                .map(writer -> Writer.of(writer, layout, now, earlier, upstream))
                .toList();
        InputProgress combined = combine(writers, topic.partitions(), now, earlier);

        Collection<TopicProgress> sources =
                Maps.filterKeys(upstream, inputTopics::contains).values();
        Reading sourcesComplete = sources.stream()
                .map(TopicProgress::complete)
                .min(Comparator.comparingLong(Reading::number))
                .orElse(now);
        boolean isBusy = writers.stream().anyMatch(writer -> OperatorClocks.isBusy(now.saved(writer.spec.inputs())));
        boolean hasAll = !isBusy && now.hasConsumed(topic.inputs(), now);
        boolean hasPending = !isBusy && now.hasConsumed(topic.inputs(), pending);
        boolean startsOver = hasAll || hasPending || !pending.covers(topic.inputs());
        Reading newComplete = hasAll ? sourcesComplete : hasPending ? nextComplete : complete;

        boolean hasAdvanced = combined.timeMs() != input.timeMs() || pending.number() == 0;
        boolean stands = !hasAdvanced && now.monotonicMs() - advancedAtMs > NOTICEABLE_MS;
        // The committed offsets of a task that keeps up trail its input by up to two commits.
        long behindMs = LongMath.saturatedSubtract(now.monotonicMs() - NOTICEABLE_MS, newComplete.monotonicMs());
        boolean lags = behindMs / 2 > layout.settings().commitIntervalMs() || newComplete.number() == 0;
        boolean sourcesLag = sources.stream().anyMatch(source -> source.lagging.isPresent());
        return new TopicProgress(
                combined,
                newComplete,
                startsOver ? now : pending,
                startsOver ? sourcesComplete : nextComplete,
                writers.stream().filter(writer -> writer.lag > 0).count(),
                hasAdvanced ? now.monotonicMs() : advancedAtMs,
                Stream.concat(
                                inputTopics.stream()
                                        .filter(now.failures()::containsKey)
                                        .map(name -> "topic " + name + ": "
                                                + now.failures().get(name)),
                                sources.stream().flatMap(source -> source.failure.stream()))
                        .findFirst(),
                slowest(writers, writer -> lags && (sourcesLag || writer.lag > 0), now),
                slowest(writers, writer -> stands && !writer.isSilent && writer.lag == 0, now));
    }

    private static InputProgress combine(
            List<Writer> writers, Set<TopicPartition> partitions, Reading now, Reading earlier) {
        long delayMs = Math.max(0, highest(writers, writer -> writer.now.delayMs()));
        long earlierLeaderMs = highest(writers, writer -> leaderMs(writer.earlier, delayMs, earlier));
        long timeMs = lowest(writers, writer -> following(writer.now.timeMs(), writer.limitMs, earlierLeaderMs));
        boolean idle =
                writers.stream().allMatch(writer -> writer.idleAt.isPresent()) && now.hasConsumed(partitions, now);
        LongStream endOffsets = LongStream.concat(
                partitions.stream().mapToLong(now::endOffset),
                writers.stream().flatMapToLong(writer -> writer.idleAt.stream()));
        return new InputProgress(
                timeMs,
                Math.min(timeMs, highest(writers, writer -> writer.reachedMs)),
                lowest(writers, writer -> Math.max(writer.now.timeMs(), writer.limitMs)),
                highest(writers, writer -> now.plausible(writer.now.newestMs())),
                highest(writers, writer -> leaderMs(writer.now, delayMs, now)),
                earlierLeaderMs,
                delayMs,
                idle ? OptionalLong.of(endOffsets.sum()) : OptionalLong.empty());
    }

    /**
     * A writer's time may still wait for idle tasks further upstream. Its timestamps do not, so with those the idle times of
     * successive repartitions run together instead of adding up.
     */
    private static long leaderMs(WriterProgress writer, long delayMs, Reading reading) {
        return Math.max(reading.plausible(writer.timeMs()), reading.plausible(writer.newestMs()) - delayMs);
    }

    private static long highest(List<Writer> writers, ToLongFunction<Writer> value) {
        return writers.stream().mapToLong(value).reduce(UNKNOWN, Math::max);
    }

    private static long lowest(List<Writer> writers, ToLongFunction<Writer> value) {
        return writers.stream().mapToLong(value).min().orElse(UNKNOWN);
    }

    private static Optional<TimeStatus.Writer> slowest(List<Writer> writers, Predicate<Writer> eligible, Reading now) {
        return writers.stream()
                .filter(eligible)
                .min(Comparator.comparingLong(writer -> writer.now.timeMs()))
                .map(writer -> {
                    TopicPartition input = Collections.max(writer.spec.inputs(), Comparator.comparingLong(now::lag));
                    return new TimeStatus.Writer(
                            writer.spec.task(), writer.spec.topic(), writer.now.timeMs(), input, now.lag(input));
                });
    }

    /**
     * One writer in two readings.
     *
     * @param reachedMs the highest time that it is known to have written or emitted up to
     * @param limitMs the time up to which it may be assumed to follow the leader
     * @param idleAt see {@link InputProgress#idleAt}
     */
    private record Writer(
            WatermarkLayout.Writer spec,
            WriterProgress now,
            WriterProgress earlier,
            long reachedMs,
            long lag,
            boolean isSilent,
            long limitMs,
            OptionalLong idleAt) {

        static Writer of(
                WatermarkLayout.Writer spec,
                WatermarkLayout layout,
                Reading now,
                Reading earlier,
                Map<String, TopicProgress> upstream) {
            Set<TopicPartition> inputs = spec.inputs();
            SavedTimes saved = now.saved(inputs);
            Optional<WriterProgress> committed = committed(spec, now);
            WriterProgress current = committed.orElseGet(() -> assumed(spec, now));
            WriterProgress before = committed(spec, earlier).orElseGet(() -> assumed(spec, earlier));
            long latest = earlier.saved(inputs).get(WriterProgress.LATEST);
            boolean hasWritten = current.records() != before.records()
                    && (current.records() > latest || latest > saved.get(WriterProgress.LATEST));
            boolean isSilent = !hasWritten
                    && !OperatorClocks.isPaused(saved)
                    && now.covers(inputs)
                    && now.hasConsumed(inputs, earlier);
            boolean idle = isSilent && !OperatorClocks.isBusy(saved);
            long idleAt = 0;
            for (TopicPartition input : inputs) {
                TopicProgress topic = upstream.get(input.topic());
                OptionalLong inputIdleAt =
                        (topic == null ? InputProgress.ofSource(input, now, earlier) : topic.input).idleAt();
                // A task that waits for an input may have results to emit when that becomes idle.
                boolean mustConfirm = layout.hasWatermark(input.topic())
                        && !now.position(input).isForeign();
                long confirmed = now.saved(Set.of(input))
                        .get(
                                InputProgress.idleKey(input.topic()),
                                mustConfirm ? SavedTimes.NONE : inputIdleAt.orElse(0));
                idle &= inputIdleAt.equals(OptionalLong.of(confirmed));
                idleAt += confirmed;
            }
            return new Writer(
                    spec,
                    current,
                    before,
                    committed.map(own -> Math.max(own.timeMs(), own.newestMs())).orElse(UNKNOWN),
                    now.lag(inputs),
                    isSilent,
                    idle ? Long.MAX_VALUE : isSilent ? current.limitMs() : UNKNOWN,
                    idle ? OptionalLong.of(idleAt) : OptionalLong.empty());
        }

        private static Optional<WriterProgress> committed(WatermarkLayout.Writer writer, Reading reading) {
            return WriterProgress.load(
                    writer.topic(), reading.saved(writer.inputs()), reading.partitionTimeMs(writer.inputs()));
        }

        /**
         * Kafka Streams and the first release commit no progress, and their partition time stands in for it. Progress that
         * another version of the topology has packed is unknown, but may be behind that time.
         */
        private static WriterProgress assumed(WatermarkLayout.Writer writer, Reading reading) {
            long partitionTimeMs = reading.partitionTimeMs(writer.inputs());
            boolean isPacked = reading.saved(writer.inputs()).get(WriterProgress.LATEST) != SavedTimes.NONE;
            long timeMs = isPacked ? UNKNOWN : partitionTimeMs;
            long offsets = writer.inputs().stream()
                    .mapToLong(input -> reading.position(input).offset())
                    .sum();
            return new WriterProgress(partitionTimeMs == UNKNOWN ? 0 : offsets, timeMs, timeMs, timeMs, 0);
        }
    }
}
