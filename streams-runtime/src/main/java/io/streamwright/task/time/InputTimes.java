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
import java.util.stream.Stream;

/**
 * The times of all input partitions of a task, from which its source nodes and its stream time are derived.
 *
 * <p>Confined to the task's thread.
 */
final class InputTimes {
    private final Map<InputQueue, InputWatermark> byQueue = new LinkedHashMap<>();
    private final ListMultimap<String, InputWatermark> bySource = ArrayListMultimap.create();
    private final List<InputWatermark> all;
    private final List<InputWatermark> watermarked;
    private final boolean advancesWhenIdle;
    private final boolean hasOneWriter;

    /**
     * Restores the times from committed offset metadata.
     *
     * @param sources by input queue, the name of the node that reads it
     */
    InputTimes(TaskId task, Map<InputQueue, String> sources, WatermarkLayout layout, SavedTimes saved) {
        TimeSettings settings = layout.settings();
        this.advancesWhenIdle = settings.advancesWhenIdle()
                && (layout.flow(task).usesTime() || !layout.outputs(task).isEmpty());
        sources.forEach((queue, source) -> {
            boolean hasWriters = layout.hasWatermark(queue.partition().topic());
            IdleAdvance idle =
                    advancesWhenIdle && !hasWriters ? new IdleAdvance(queue, settings.idleAdvanceMs(), saved) : null;
            var input = new InputWatermark(queue, hasWriters, idle, saved);
            byQueue.put(queue, input);
            bySource.put(source, input);
        });
        this.all = List.copyOf(byQueue.values());
        this.watermarked = all.stream().filter(InputWatermark::hasWriters).toList();
        this.hasOneWriter = watermarked.stream()
                .map(input -> Objects.requireNonNull(
                        layout.topics().get(input.queue().partition().topic())))
                .allMatch(topic -> topic.writers().size() == 1);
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

    /** Returns the progress of those topics. */
    Stream<TopicProgress> topics() {
        return watermarked.stream().map(InputWatermark::topic);
    }

    boolean advancesWhenIdle() {
        return advancesWhenIdle;
    }

    void update(Progress progress) {
        all.forEach(input -> input.update(progress));
        long earlierLeaderMs = highest(InputWatermark::earlierLeaderMs);
        all.forEach(input -> input.follow(progress.reading(), earlierLeaderMs));
    }

    /** Applies the readings whose end offsets are consumed, and returns whether there were any. */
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
                .forEach((source, inputs) ->
                        clocks.node(source).setInput(Watermark.of(inputs, input -> input.watermark(advancesWhenIdle))));
    }

    /** Returns the lowest time of the inputs that have a watermark; empty if none has. */
    OptionalLong watermarkMs() {
        return watermarked.stream().mapToLong(InputWatermark::timeMs).min();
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

    /**
     * Returns whether no older record is expected behind one that is ahead of the watermark: it has the only writer, or it
     * is live. A live record arrives alone after the watermark has caught up, and only its own writer had unread input.
     */
    boolean isInOrder(boolean hasCaughtUp) {
        return hasOneWriter
                || (hasCaughtUp
                        && watermarked.stream()
                                .allMatch(input -> input.queue().size() == 0
                                        && input.topic().writersWithUnreadInput() <= 1));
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
}
