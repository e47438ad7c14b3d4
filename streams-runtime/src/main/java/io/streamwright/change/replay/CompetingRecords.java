package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.HashCode;
import io.streamwright.change.input.RetainedInput;
import io.streamwright.change.replay.CopyPaths.Competitor;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.KeyPartitioner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a newer record may have a replayed record's key in a {@linkplain CopyPaths copy}, although it has another key, topic or partition.
 * Within the replayed record's partition, offsets say which is newer. Elsewhere timestamps do, as for a task that reads several inputs, and
 * an equal one counts as newer.
 *
 * <p>Confined to one thread.
 */
final class CompetingRecords {
    private final Map<String, Map<Integer, Newest>> ofAnyKey = new HashMap<>();

    /** Has only the keys of the replays. */
    private final Map<Bytes, Map<String, Map<Integer, Newest>>> byKey = new HashMap<>();

    /** The highest offset and timestamp among some records of a partition. */
    private record Newest(long offset, long timestamp) {
        Newest max(Newest other) {
            return new Newest(Math.max(offset, other.offset), Math.max(timestamp, other.timestamp));
        }

        boolean follows(Replay replay, TopicPartition partition) {
            return partition.equals(replay.source())
                    ? offset > replay.record().offset()
                    : timestamp >= replay.record().timestamp();
        }
    }

    /** Creates a summary of no records. */
    CompetingRecords(Collection<Replay> replays) {
        for (Replay replay : replays) {
            byte[] key = replay.record().key();
            if (key != null) {
                byKey.put(Bytes.wrap(key), new HashMap<>());
            }
        }
    }

    void add(TopicPartition partition, LogRecord record) {
        add(ofAnyKey, partition, record);
        Map<String, Map<Integer, Newest>> ofKey = ofKey(record.key());
        if (ofKey != null) {
            add(ofKey, partition, record);
        }
    }

    private static void add(Map<String, Map<Integer, Newest>> topics, TopicPartition partition, LogRecord record) {
        topics.computeIfAbsent(partition.topic(), _ -> new HashMap<>())
                .merge(partition.partition(), new Newest(record.offset(), record.timestamp()), Newest::max);
    }

    private @Nullable Map<String, Map<Integer, Newest>> ofKey(byte @Nullable [] key) {
        return key == null ? null : byKey.get(Bytes.wrap(key));
    }

    /** Returns whether one of the added records competes with a replay, and is newer. */
    boolean hasNewer(Replay replay, Set<Competitor> competitors) {
        return competitors.stream().anyMatch(competitor -> {
            Map<String, Map<Integer, Newest>> topics =
                    competitor.isOfAnyKey() ? ofAnyKey : ofKey(replay.record().key());
            return topics != null
                    && topics.getOrDefault(competitor.topic(), Map.of()).entrySet().stream()
                            .anyMatch(newest -> newest.getValue()
                                    .follows(replay, new TopicPartition(competitor.topic(), newest.getKey())));
        });
    }

    /**
     * Returns the ids of the replays for which the topics have a newer competing record, or may have lost one. Blocks.
     *
     * @param replays those that take the same way, in the order in which they will run. So one competes only with those after it
     */
    static Set<HashCode> search(List<Replay> replays, Set<Competitor> competitors, EngineLog log) {
        var found = new CompetingRecords(replays);
        Set<HashCode> outdated = new HashSet<>();
        for (Competitor competitor : competitors) {
            int partitions =
                    log.topics().partitionCounts(Set.of(competitor.topic())).getOrDefault(competitor.topic(), 0);
            if (competitor.equals(new Competitor(replays.getFirst().source().topic(), /* isOfAnyKey= */ false))) {
                found.readMovedKeys(replays, partitions, log);
                continue;
            }
            for (int number = 0; number < partitions && outdated.size() < replays.size(); number++) {
                found.read(new TopicPartition(competitor.topic(), number), competitor.isOfAnyKey(), replays, log)
                        .forEach(replay -> outdated.add(replay.id()));
            }
        }
        for (Replay replay : replays) {
            if (found.hasNewer(replay, competitors)) {
                outdated.add(replay.id());
            }
            found.add(replay.source(), replay.record());
        }
        return outdated;
    }

    /**
     * Adds the records of the partitions to which the replays' keys hash now, since a topic may have grown without a rescale.
     * {@link LaterRecords} searches their own partitions. Lost records raise no doubt here, as the producer may have another partitioner.
     */
    private void readMovedKeys(List<Replay> replays, int partitions, EngineLog log) {
        Map<TopicPartition, List<Replay>> moved = new HashMap<>();
        for (Replay replay : replays) {
            byte[] key = replay.record().key();
            if (key != null && partitions > 0) {
                var present = new TopicPartition(replay.source().topic(), KeyPartitioner.partition(key, partitions));
                if (!present.equals(replay.input())) {
                    moved.computeIfAbsent(present, _ -> new ArrayList<>()).add(replay);
                }
            }
        }
        moved.forEach((partition, own) -> read(partition, /* isOfAnyKey= */ false, own, log));
    }

    /** Adds the records of a partition that may be newer than a replay, and returns the replays for which it may have lost some. */
    private List<Replay> read(TopicPartition partition, boolean isOfAnyKey, List<Replay> replays, EngineLog log) {
        Set<TopicPartition> partitions = Set.of(partition);
        Map<Boolean, List<Replay>> byPlace = replays.stream()
                .collect(Collectors.partitioningBy(replay -> replay.source().equals(partition)));
        Set<Long> unseen = requireNonNull(byPlace.get(true)).stream()
                .map(replay -> replay.record().offset())
                .collect(Collectors.toCollection(HashSet::new));
        LongSummaryStatistics offsets =
                unseen.stream().mapToLong(Long::longValue).summaryStatistics();
        LongSummaryStatistics timestamps = requireNonNull(byPlace.get(false)).stream()
                .mapToLong(replay -> Math.max(0, replay.record().timestamp()))
                .summaryStatistics();
        long endOffset = requireNonNull(log.topics().stableOffsets(partitions).get(partition));
        long firstByTime = timestamps.getCount() == 0
                ? endOffset
                : Math.min(
                        endOffset,
                        requireNonNull(log.topics()
                                .offsetsAt(partitions, timestamps.getMin())
                                .get(partition)));
        long fromOffset = Math.max(0, Math.min(offsets.getMin(), firstByTime));

        boolean isRead = CommittedScan.scan(log, partition, fromOffset, endOffset, record -> {
            if (unseen.remove(record.offset())) {
                return true;
            }
            add(partition, record);
            return !isOfAnyKey || record.offset() < offsets.getMax() || record.timestamp() < timestamps.getMax();
        });
        if (!isRead
                || (CopyPaths.isCompacted(log.topics(), partition.topic())
                        && RetainedInput.at(log, partition, Math.max(0, fromOffset - 1))
                                .mayLackTombstones())) {
            return replays;
        }
        // Retention has deleted only older records if it has left one.
        boolean lacksStart = timestamps.getCount() > 0
                && requireNonNull(log.topics().startOffsets(partitions).get(partition)) > 0
                && CommittedScan.scan(log, partition, firstByTime, record -> record.offset() >= firstByTime);
        return replays.stream()
                .filter(replay -> replay.source().equals(partition)
                        ? unseen.contains(replay.record().offset())
                        : lacksStart)
                .toList();
    }
}
