package io.streamwright.task.time;

import static io.streamwright.task.time.InputProgress.LIVE;
import static io.streamwright.task.time.InputProgress.NOTHING_HELD;
import static io.streamwright.task.time.Watermark.UNKNOWN;
import static io.streamwright.task.time.Watermark.following;
import static java.util.Optional.empty;

import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.streamwright.task.input.OffsetValues;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Combines what the tasks have committed that write one of the application's inputs.
 *
 * <p>The topic's time is that of its slowest writer. A writer is <em>silent</em> if it has written nothing for the idle
 * time, and has committed the input that existed before. It then counts as having reached the time that the leading writer
 * had before that silence, but at most the time of its own input, unless that is idle. A writer that is down, restoring
 * or failing has unread input, and so holds time back.
 *
 * <p>A writer that all of the topic's sources reach passes no held result, for the reason given in {@link Watermark}. If it may hold one
 * itself, the time of its input limits it even while that is idle. Otherwise it takes over that limit from the topics that it reads.
 *
 * @param complete the latest reading whose source records have all been processed into the topic
 * @param pending once the writers have processed this reading, {@code nextComplete} is complete. Under steady traffic they
 *     never reach the current end offsets.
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
                .map(writer -> Writer.of(writer, topic.fedByAll().contains(writer), layout, now, earlier, upstream))
                .toList();
        InputProgress combined = combine(writers, topic, layout, now, earlier);

        Collection<TopicProgress> sources =
                Maps.filterKeys(upstream, inputTopics::contains).values();
        Reading sourcesComplete = sources.stream()
                .map(TopicProgress::complete)
                .min(Comparator.comparingLong(Reading::number))
                .orElse(now);
        boolean hasAll = now.hasReached(topic.inputs(), now, Reading.Position::processedOffset);
        boolean hasPending = now.hasReached(topic.inputs(), pending, Reading.Position::processedOffset);
        boolean startsOver = hasAll || hasPending || !pending.covers(topic.inputs());
        Reading newComplete = hasAll ? sourcesComplete : hasPending ? nextComplete : complete;

        boolean hasAdvanced = combined.timeMs() != input.timeMs() || pending.number() == 0;
        boolean stands = !hasAdvanced && now.monotonicMs() - advancedAtMs > NOTICEABLE_MS;
        // The committed offsets of a task that keeps up trail its input by up to two commits.
        long behindMs = LongMath.saturatedSubtract(now.monotonicMs() - NOTICEABLE_MS, newComplete.monotonicMs());
        boolean lags = behindMs / 2 > layout.settings.commitIntervalMs();
        boolean sourcesLag = sources.stream().anyMatch(source -> source.lagging.isPresent());
        Stream<String> failures = Maps.filterKeys(now.failures(), inputTopics::contains).values().stream();
        return new TopicProgress(
                combined,
                newComplete,
                startsOver ? now : pending,
                startsOver ? sourcesComplete : nextComplete,
                writers.stream().filter(writer -> writer.lag > 0).count(),
                hasAdvanced ? now.monotonicMs() : advancedAtMs,
                Stream.concat(failures, sources.stream().flatMap(source -> source.failure.stream()))
                        .findFirst(),
                slowest(writers, writer -> lags && (sourcesLag || writer.lag > 0), now),
                slowest(writers, writer -> stands && !writer.isSilent && writer.lag == 0, now));
    }

    /** Returns the progress of one of the topic's partitions. */
    InputProgress inputOf(TopicPartition partition, WatermarkLayout layout, Reading now, Reading earlier) {
        return layout.isShared(partition.topic()) ? input.inSource(partition, now, earlier) : input;
    }

    private static InputProgress combine(
            List<Writer> writers, WatermarkLayout.Topic topic, WatermarkLayout layout, Reading now, Reading earlier) {
        // In a shared topic, each partition becomes idle by itself.
        Set<TopicPartition> partitions = topic.isShared() ? Set.of() : topic.partitions();
        var leaders = Leaders.of(topic, layout.settings, now);
        long delayMs = Math.max(0, highest(writers, writer -> writer.now.delayMs()));
        long earlierLeaderMs =
                highest(writers, writer -> leaders.timeMs(writer.spec, writer.earlier, delayMs, earlier));
        long timeMs = lowest(writers, writer -> writer.timeMs(earlierLeaderMs));
        boolean idle = writers.stream().allMatch(writer -> writer.idleAt != LIVE)
                && now.hasReached(partitions, now, Reading.Position::offset);
        long arrivals = partitions.stream().mapToLong(now::arrivals).sum();
        return new InputProgress(
                timeMs,
                Math.min(timeMs, highest(writers, Writer::floorMs)),
                lowest(writers, writer -> Math.max(writer.now.timeMs(), writer.limitMs())),
                lowest(writers, Writer::heldLimitMs),
                highest(writers, writer -> now.plausible(writer.now.newestMs())),
                highest(writers, writer -> leaders.timeMs(writer.spec, writer.now, delayMs, now)),
                earlierLeaderMs,
                delayMs,
                idle ? arrivals + writers.stream().mapToLong(Writer::idleAt).sum() : LIVE);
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

    /** One writer in two readings. {@link InputProgress} explains the floor, the held limit and {@code idleAt}. */
    private record Writer(
            WatermarkLayout.Writer spec,
            WriterProgress now,
            WriterProgress earlier,
            long floorMs,
            long heldLimitMs,
            long lag,
            boolean isSilent,
            long idleAt) {

        static Writer of(
                WatermarkLayout.Writer spec,
                boolean isFedByAll,
                WatermarkLayout layout,
                Reading now,
                Reading earlier,
                Map<String, TopicProgress> upstream) {
            Set<TopicPartition> inputs = spec.inputs();
            OffsetValues saved = now.saved(inputs);
            WriterProgress current = WriterProgress.of(spec, layout, now);
            WriterProgress before = WriterProgress.of(spec, layout, earlier);
            long lastNumber = earlier.saved(inputs).get(WriterProgress.LAST_NUMBER);
            boolean hasWritten = current.number() != before.number()
                    && (current.number() > lastNumber || lastNumber > saved.get(WriterProgress.LAST_NUMBER));
            boolean isSilent = !hasWritten
                    && saved.get(OperatorClocks.PAUSED) == OffsetValues.NONE
                    && now.covers(inputs)
                    && now.hasReached(inputs, earlier, Reading.Position::offset);
            long idleAt = isSilent && saved.get(Reading.PROCESSED) == OffsetValues.NONE ? 0 : LIVE;
            for (TopicPartition input : inputs) {
                TopicProgress topic = upstream.get(input.topic());
                long inputIdleAt = (topic == null
                                ? InputProgress.ofSource(input, now, earlier)
                                : topic.inputOf(input, layout, now, earlier))
                        .idleAt();
                // A task that waits for an input may have results to emit when that becomes idle.
                boolean waits = layout.hasWatermark(input.topic())
                        && !now.position(input).mayLackMarker();
                long passedAt =
                        now.saved(Set.of(input)).get(InputProgress.idleKey(input.topic()), waits ? LIVE : inputIdleAt);
                idleAt = idleAt == LIVE || passedAt == LIVE || passedAt != inputIdleAt ? LIVE : idleAt + passedAt;
            }
            long floorMs = WriterProgress.load(spec.topic(), saved, UNKNOWN)
                    .map(own -> Math.max(own.timeMs(), own.newestMs()))
                    .orElse(UNKNOWN);
            boolean mayHoldResults = layout.timed(spec.task()).heldTopics().contains(spec.topic())
                    && inputs.stream()
                            .anyMatch(input -> now.position(input).time().partitionTime() != UNKNOWN);
            long heldMs = mayHoldResults ? UNKNOWN : heldUpstreamMs(inputs, upstream);
            long heldLimitMs = isFedByAll ? Longs.max(current.timeMs(), current.limitMs(), heldMs) : NOTHING_HELD;
            return new Writer(spec, current, before, floorMs, heldLimitMs, now.lag(inputs), isSilent, idleAt);
        }

        private static long heldUpstreamMs(Set<TopicPartition> inputs, Map<String, TopicProgress> upstream) {
            return inputs.stream()
                    .map(input -> upstream.get(input.topic()))
                    .filter(Objects::nonNull)
                    .mapToLong(topic -> topic.input.heldLimitMs())
                    .reduce(NOTHING_HELD, Math::min);
        }

        /** Returns the time up to which it follows the leader. */
        long limitMs() {
            return idleAt != LIVE ? Long.MAX_VALUE : isSilent ? now.limitMs() : UNKNOWN;
        }

        long timeMs(long leaderMs) {
            return following(now.timeMs(), Math.min(limitMs(), heldLimitMs), leaderMs);
        }
    }
}
