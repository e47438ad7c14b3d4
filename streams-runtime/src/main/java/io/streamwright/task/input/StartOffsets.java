package io.streamwright.task.input;

import static io.streamwright.log.client.PartitionLookups.resultOf;

import io.streamwright.AutoOffsetReset;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses the start offset of input partitions that have no committed offset.
 *
 * <p>Confined to the task's thread.
 */
public final class StartOffsets {
    private final PartitionLookups lookups;
    private final Map<TopicPartition, AutoOffsetReset> resets;
    private final Consumer<TopicPartition> requireNeverCommitted;
    private final Clock clock;
    private final Map<TopicPartition, CompletableFuture<Long>> chosen = new HashMap<>();

    /**
     * Creates an instance that looks up offsets on demand.
     *
     * @param requireNeverCommitted throws if a partition's committed offset was lost
     * @param clock the time source for duration-based resets
     */
    public StartOffsets(
            PartitionLookups lookups,
            Map<TopicPartition, AutoOffsetReset> resets,
            Consumer<TopicPartition> requireNeverCommitted,
            Clock clock) {
        this.requireNeverCommitted = requireNeverCommitted;
        this.lookups = lookups;
        this.clock = clock;
        this.resets = Map.copyOf(resets);
    }

    /** Starts the lookups for the partitions, and returns a future after whose completion {@link #of} does not block. */
    CompletableFuture<?> prepare(Collection<TopicPartition> partitions) {
        chosen.values().removeIf(CompletableFuture::isCompletedExceptionally);
        return CompletableFuture.allOf(partitions.stream()
                .map(partition -> chosen.computeIfAbsent(partition, this::choose))
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Returns the first offset to read under the source's reset policy, which defaults to earliest. The result is
     * cached, so that a rollback before the first commit returns to the same offset.
     */
    public long of(TopicPartition partition) {
        requireNeverCommitted.accept(partition);
        return resultOf(chosen.computeIfAbsent(partition, this::choose));
    }

    /** Applies the reset policy again, after the chosen or committed offset has gone out of range. */
    CompletableFuture<Long> again(TopicPartition partition) {
        CompletableFuture<Long> offset = choose(partition);
        chosen.put(partition, offset);
        return offset;
    }

    private CompletableFuture<Long> choose(TopicPartition partition) {
        return switch (strategy(partition)) {
            case EARLIEST -> lookups.offset(partition, OffsetQuery.START);
            case LATEST -> lookups.offset(partition, OffsetQuery.STABLE);
            case BY_DURATION -> lookups.offsetNotOlderThan(partition, age(partition), clock);
            case NONE ->
                CompletableFuture.failedFuture(new StreamsException(
                        "no offset of " + partition
                                + " is committed and its source asks for none to be chosen (AutoOffsetReset.none()); commit one or choose"
                                + " earliest() or latest()",
                        new NoOffsetForPartitionException(partition)));
        };
    }

    private Duration age(TopicPartition partition) {
        return Optional.ofNullable(resets.get(partition))
                .flatMap(AutoOffsetReset::duration)
                .orElseThrow();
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

    /** Looks up a description of a partition's available offset range, for error messages. */
    CompletableFuture<String> held(TopicPartition partition) {
        return lookups.offset(partition, OffsetQuery.START)
                .thenCombine(
                        lookups.offset(partition, OffsetQuery.STABLE),
                        (start, end) -> "offsets from " + start + " to " + end);
    }
}
