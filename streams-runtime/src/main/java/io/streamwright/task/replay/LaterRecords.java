package io.streamwright.task.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.hash.HashCode;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * Finds out whether skipped records are still the last ones of their keys. That is certain only while the topic has the record
 * itself, since compaction removes it before any later tombstone.
 *
 * <p>Blocks. Confined to one thread.
 */
public final class LaterRecords {
    private final LogClient log;
    private final Map<HashCode, ReplayState> objections = new HashMap<>();

    private LaterRecords(LogClient log) {
        this.log = log;
    }

    /** Returns the ids of the records that must not become rows, each with the reason.  */
    public static Map<HashCode, ReplayState> objectionsTo(Collection<Replay> replays, LogClient log) {
        var search = new LaterRecords(log);
        replays.stream()
                .filter(replay -> replay.record().key() != null)
                .collect(Collectors.groupingBy(replay -> replay.source().topic()))
                .forEach(search::searchTopic);
        return search.objections;
    }

    private void searchTopic(String topic, List<Replay> replays) {
        int partitions = log.topics().partitionCounts(Set.of(topic)).getOrDefault(topic, 0);
        for (int number = 0; number < partitions; number++) {
            var partition = new TopicPartition(topic, number);
            // A key that has moved may have been in any partition since.
            List<Replay> concerned = replays.stream()
                    .filter(replay -> replay.source().equals(partition)
                            || !replay.source().equals(replay.input()))
                    .toList();
            if (!concerned.isEmpty()) {
                search(partition, concerned);
            }
        }
    }

    private void search(TopicPartition partition, List<Replay> replays) {
        ListMultimap<Bytes, Replay> byKey = Multimaps.index(
                replays, replay -> Bytes.wrap(requireNonNull(replay.record().key())));
        long fromOffset = replays.stream()
                .mapToLong(replay -> firstOffset(replay, partition))
                .min()
                .orElseThrow();
        long endOffset =
                requireNonNull(log.topics().stableOffsets(Set.of(partition)).get(partition));
        Set<HashCode> found = new HashSet<>();
        CommittedScan.scan(log, partition, fromOffset, endOffset, record -> {
            byte[] key = record.key();
            for (Replay replay : key == null ? List.<Replay>of() : byKey.get(Bytes.wrap(key))) {
                if (isLater(record, partition, replay)) {
                    objections.put(replay.id(), ReplayState.SUPERSEDED);
                } else if (record.offset() == replay.record().offset()
                        && Arrays.equals(record.value(), replay.record().value())) {
                    found.add(replay.id());
                }
            }
            return true;
        });

        long startOffset =
                requireNonNull(log.topics().startOffsets(Set.of(partition)).get(partition));
        for (Replay replay : replays) {
            // Compaction also removes a tombstone that is the last record of its key.
            boolean isMissing = replay.source().equals(partition)
                    && !found.contains(replay.id())
                    && (replay.record().value() != null || replay.record().offset() >= endOffset);
            if ((isMissing || startOffset > firstOffset(replay, partition)) && !replay.acceptsUnordered()) {
                objections.putIfAbsent(replay.id(), ReplayState.UNORDERED);
            }
        }
    }

    private static long firstOffset(Replay replay, TopicPartition partition) {
        return replay.source().equals(partition) ? replay.record().offset() : 0;
    }

    private static boolean isLater(LogRecord record, TopicPartition partition, Replay replay) {
        if (replay.source().equals(partition)) {
            return replay.record().offset() >= 0
                    && record.offset() > replay.record().offset();
        }
        return replay.input().equals(partition)
                || record.timestamp() >= replay.record().timestamp();
    }
}
