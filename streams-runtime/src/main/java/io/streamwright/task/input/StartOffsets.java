package io.streamwright.task.input;

import io.streamwright.AutoOffsetReset;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogTopics;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses the start offset of input partitions that have no committed offset.
 *
 * <p>Confined to the task's thread.
 */
public final class StartOffsets {
    private final LogTopics topics;
    private final Map<TopicPartition, AutoOffsetReset> resets;
    private final Consumer<TopicPartition> requireNeverCommitted;
    private final Clock clock;
    private final Map<TopicPartition, Long> chosen = new HashMap<>();

    /**
     * Creates an instance that looks up offsets on demand.
     *
     * @param requireNeverCommitted throws if a partition's committed offset was lost
     * @param clock the time source for duration-based resets
     */
    public StartOffsets(
            LogTopics topics,
            Map<TopicPartition, AutoOffsetReset> resets,
            Consumer<TopicPartition> requireNeverCommitted,
            Clock clock) {
        this.requireNeverCommitted = requireNeverCommitted;
        this.topics = topics;
        this.clock = clock;
        this.resets = Map.copyOf(resets);
    }

    /**
     * Returns the first offset to read under the source's reset policy, which defaults to earliest. The result is
     * cached, so that a rollback before the first commit returns to the same offset.
     */
    public long of(TopicPartition partition) {
        requireNeverCommitted.accept(partition);
        return chosen.computeIfAbsent(partition, this::choose);
    }

    /** Applies the reset policy again, after the chosen or committed offset has gone out of range. */
    public long again(TopicPartition partition) {
        chosen.remove(partition);
        return chosen.computeIfAbsent(partition, this::choose);
    }

    private long choose(TopicPartition partition) {
        return switch (strategy(partition)) {
            case EARLIEST -> bound(topics.startOffsets(List.of(partition)), partition);
            case LATEST -> bound(topics.stableOffsets(List.of(partition)), partition);
            case BY_DURATION -> bound(notOlderThan(age(partition), partition), partition);
            case NONE ->
                throw new StreamsException("no offset of " + partition
                        + " is committed and its source asks for none to be chosen (AutoOffsetReset.none()); commit one or choose"
                        + " earliest() or latest()");
        };
    }

    private Duration age(TopicPartition partition) {
        return Optional.ofNullable(resets.get(partition))
                .flatMap(AutoOffsetReset::duration)
                .orElseThrow();
    }

    private Map<TopicPartition, Long> notOlderThan(Duration age, TopicPartition partition) {
        return topics.offsetsAt(List.of(partition), Math.max(0, clock.nowMs() - age.toMillis()));
    }

    private AutoOffsetReset.Strategy strategy(TopicPartition partition) {
        AutoOffsetReset reset = resets.get(partition);
        return reset == null ? AutoOffsetReset.Strategy.EARLIEST : reset.strategy();
    }

    /** Returns whether the start offset depends on when the application starts. */
    public boolean isMoving(TopicPartition partition) {
        return EnumSet.of(AutoOffsetReset.Strategy.LATEST, AutoOffsetReset.Strategy.BY_DURATION)
                .contains(strategy(partition));
    }

    /** Returns whether the partition has an explicit reset policy other than none. */
    public boolean isChosen(TopicPartition partition) {
        return resets.containsKey(partition) && strategy(partition) != AutoOffsetReset.Strategy.NONE;
    }

    /** Describes a partition's available offset range, for error messages. */
    public String held(TopicPartition partition) {
        return "offsets from " + bound(topics.startOffsets(List.of(partition)), partition) + " to "
                + bound(topics.stableOffsets(List.of(partition)), partition);
    }

    private static long bound(Map<TopicPartition, Long> offsets, TopicPartition partition) {
        Long offset = offsets.get(partition);
        if (offset == null) {
            throw new IllegalStateException("the log did not say where " + partition + " begins");
        }
        return offset;
    }
}
