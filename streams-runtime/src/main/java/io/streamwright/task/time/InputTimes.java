package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * The times of all input partitions of a task, from which its source nodes and its stream time are derived.
 *
 * <p>Confined to the task's thread.
 */
final class InputTimes {
    private final Map<InputQueue, InputWatermark> byQueue = new LinkedHashMap<>();
    private final ListMultimap<String, InputWatermark> bySource = ArrayListMultimap.create();
    private final List<InputWatermark> all;
    private final boolean advancesWhenIdle;

    /**
     * Restores the times from committed offset metadata.
     *
     * @param sources by input partition, the name of the node that reads it
     */
    InputTimes(
            TaskId task,
            List<InputQueue> queues,
            Map<TopicPartition, String> sources,
            WatermarkLayout layout,
            SavedTimes saved) {
        TimeSettings settings = layout.settings();
        this.advancesWhenIdle = settings.advancesWhenIdle() && layout.needsTime(task);
        for (InputQueue queue : queues) {
            boolean hasWriters = layout.hasWatermark(queue.partition().topic());
            IdleAdvance idle =
                    advancesWhenIdle && !hasWriters ? new IdleAdvance(queue, settings.idleAdvanceMs(), saved) : null;
            var input = new InputWatermark(queue, hasWriters, idle, saved);
            byQueue.put(queue, input);
            bySource.put(Objects.requireNonNull(sources.get(queue.partition())), input);
        }
        this.all = List.copyOf(byQueue.values());
    }

    InputWatermark of(InputQueue queue) {
        return Objects.requireNonNull(byQueue.get(queue));
    }

    /** Returns the inputs that the named source nodes read. */
    List<InputWatermark> readBy(Set<String> sources) {
        return sources.stream().flatMap(source -> bySource.get(source).stream()).toList();
    }

    /** Returns the source nodes that read a repartition topic with a watermark. */
    Set<String> watermarkedSources() {
        return Set.copyOf(
                Multimaps.filterValues(bySource, InputWatermark::hasWriters).keySet());
    }

    boolean advancesWhenIdle() {
        return advancesWhenIdle;
    }

    void update(UpstreamSample sample) {
        all.forEach(input -> input.update(sample));
        long earlierLeaderMs = highest(InputWatermark::earlierLeaderMs);
        all.forEach(input -> input.follow(sample, earlierLeaderMs));
    }

    /** Applies the samples whose end offsets are consumed, and returns whether there were any. */
    boolean apply() {
        boolean found = false;
        for (InputWatermark input : all) {
            found |= input.apply();
        }
        return found;
    }

    /** Hands each source node the watermark of its partitions. */
    void feed(OperatorClocks clocks) {
        Multimaps.asMap(bySource)
                .forEach((source, inputs) -> clocks.node(source)
                        .setSource(
                                inputs.stream()
                                        .map(input -> input.watermark(advancesWhenIdle))
                                        .reduce(Watermark::and)
                                        .orElseThrow(),
                                inputs.stream()
                                        .mapToLong(InputWatermark::reachedMs)
                                        .reduce(UNKNOWN, Math::max)));
    }

    /** Returns the lowest time of the inputs that have a watermark; empty if none has. */
    OptionalLong watermarkMs() {
        return all.stream()
                .filter(InputWatermark::hasWriters)
                .mapToLong(InputWatermark::timeMs)
                .min();
    }

    /** Returns the task's stream time: it follows the records up to the watermark, and all inputs without records. */
    long streamTimeMs() {
        long slowestMs = all.stream().mapToLong(InputWatermark::timeMs).min().orElse(UNKNOWN);
        return Math.max(
                Math.min(partitionTimeMs(), watermarkMs().orElse(Long.MAX_VALUE)),
                Math.min(highest(InputWatermark::reachedMs), slowestMs));
    }

    /** Returns the highest partition time. */
    long partitionTimeMs() {
        return highest(input -> input.queue().partitionTime());
    }

    /** Returns whether none of the given inputs can advance without new records. */
    boolean areSettled(Collection<InputWatermark> inputs) {
        long leaderMs = highest(InputWatermark::leaderMs);
        return inputs.stream().allMatch(input -> input.isSettled(leaderMs));
    }

    private long highest(ToLongFunction<InputWatermark> time) {
        return all.stream().mapToLong(time).reduce(UNKNOWN, Math::max);
    }

    /** Returns a number that changes whenever the task has consumed an offset. */
    long offsetSum() {
        long sum = 0;
        for (InputWatermark input : all) { // no stream: every idle task calls this in each round
            sum += input.queue().consumedOffset();
        }
        return sum;
    }

    void saveAll(SavedTimes saved) {
        all.forEach(input -> input.save(saved));
    }
}
