package io.streamwright.task.time;

import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.loop.Clock;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.time.Reading.Position;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes {@link Reading}s from the log. A partition that cannot be read is left out, and delays no other.
 *
 * <p>Guarded by the lock of the {@link UpstreamMonitor}.
 */
final class OffsetReader {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetReader.class);

    /** The most that one wait between readings counts as silence. It is a little more than the longest planned wait. */
    private static final long MAX_SILENCE_MS = 600;

    /** The duration from which a reading is slow, and how long one partition's result may trail the first. */
    private static final long SLOW_MS = 1_000;

    private final LogAdmin topics;
    private final String group;
    private final Clock clock;
    private final AddedPartitions addedPartitions;

    /** Requests that outlasted their reading. Their partitions are not asked again until they have ended. */
    private final Map<TopicPartition, CompletableFuture<Long>> outstanding = new HashMap<>();

    /** Why the last request for a topic failed. Each such topic is asked separately, so that it cannot fail the others. */
    private Map<String, String> failures = Map.of();

    private Reading last = Reading.NONE;
    private boolean lastFailed = true;

    private long outages;

    OffsetReader(LogAdmin topics, String group, Clock clock, Runnable requestRebalance) {
        this.topics = topics;
        this.group = group;
        this.clock = clock;
        this.addedPartitions = new AddedPartitions(topics, requestRebalance);
    }

    /**
     * Reads the offsets of the given partitions.
     *
     * @throws KafkaException if the group's offsets cannot be read
     */
    Reading read(WatermarkLayout layout, Set<TopicPartition> partitions, boolean ignoresSilence) {
        long startMs = clock.monotonicMs();
        long waitedMs = last.waitedMs()
                + (lastFailed || ignoresSilence ? 0 : Math.min(MAX_SILENCE_MS, startMs - last.monotonicMs()));
        long wallClockMs = clock.nowMs();
        outages += lastFailed ? 1 : 0;
        lastFailed = true;

        Map<String, String> newFailures = new HashMap<>();
        Map<TopicPartition, Position> positions = new HashMap<>();
        topics.lastCommittedOffsets(group, partitions)
                .forEach((partition, committed) -> positions.put(
                        partition, new Position(committed.offset(), layout.decode(committed.metadata()))));
        layout.markFilling(positions);
        Map<TopicPartition, Long> ends = offsets(partitions, OffsetQuery.END, newFailures);
        var uncommitted =
                Sets.difference(Maps.filterValues(ends, end -> end > 0).keySet(), positions.keySet());
        offsets(Set.copyOf(uncommitted), OffsetQuery.START, newFailures)
                .forEach((partition, start) -> positions.put(partition, new Position(start, CommittedTime.NONE)));
        Maps.filterKeys(newFailures, topic -> !failures.containsKey(topic))
                .forEach((_, cause) -> LOG.warn("event time waits for the offsets of {}", cause));
        failures = newFailures;
        Set<String> grown = addedPartitions.check(
                Maps.filterKeys(layout.sourcePartitionCounts, topic -> !failures.containsKey(topic)),
                Maps.transformValues(positions, position -> position.time().partitionTime()),
                startMs);

        long endMs = clock.monotonicMs();
        outages += endMs - startMs > SLOW_MS ? 1 : 0;
        last = new Reading(last.number() + 1, endMs, waitedMs, outages, wallClockMs, positions, ends, failures, grown);
        lastFailed = false;
        return last;
    }

    private Map<TopicPartition, Long> offsets(
            Set<TopicPartition> partitions, OffsetQuery query, Map<String, String> newFailures) {
        outstanding.values().removeIf(CompletableFuture::isDone);
        Map<TopicPartition, CompletableFuture<Long>> results = new HashMap<>();
        Set<TopicPartition> asked = Sets.difference(partitions, outstanding.keySet());
        Multimaps.index(asked, partition -> failures.containsKey(partition.topic()) ? partition.topic() : "")
                .asMap()
                .values()
                .forEach(together -> results.putAll(PartitionLookups.request(topics, together, query)));
        awaitMost(results.values());

        Map<TopicPartition, Long> offsets = new HashMap<>();
        results.forEach((partition, result) -> {
            if (!result.isDone()) {
                outstanding.put(partition, result);
                return;
            }
            try {
                offsets.put(partition, result.join());
            } catch (CompletionException e) {
                newFailures.put(partition.topic(), "topic " + partition.topic() + ": " + e.getCause());
            }
        });
        for (TopicPartition late : outstanding.keySet()) {
            newFailures.putIfAbsent(late.topic(), "topic " + late.topic() + ": no response for " + late);
        }
        return offsets;
    }

    /** Waits for the first result, and at most {@link #SLOW_MS} longer for the others. */
    private static void awaitMost(Collection<CompletableFuture<Long>> results) {
        if (results.stream().allMatch(CompletableFuture::isDone)) {
            return;
        }
        CompletableFuture<?>[] all = results.toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.anyOf(all).handle((_, _) -> true).get();
            CompletableFuture.allOf(all)
                    .handle((_, _) -> true)
                    .completeOnTimeout(false, SLOW_MS, TimeUnit.MILLISECONDS)
                    .get();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the caller reads each failure from its own result", e);
        }
    }
}
