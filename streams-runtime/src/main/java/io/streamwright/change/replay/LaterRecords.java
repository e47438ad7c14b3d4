package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.hash.HashCode;
import io.streamwright.change.input.RetainedInput;
import io.streamwright.control.GrownInput;
import io.streamwright.control.Origin;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.topology.SinkTopic;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Bytes;

/**
 * Finds out whether skipped records are still the last ones of their keys. That is certain only while the topic has the record
 * itself, since compaction removes it before any later tombstone. Another partition, to which a rescale may have moved the key, must have
 * kept all of its tombstones since.
 *
 * <p>Blocks. Confined to one thread.
 */
public final class LaterRecords {
    private final EngineLog log;
    private final Map<HashCode, ReplayState> objections = new HashMap<>();

    /** Read only if a topic has several partitions. */
    private final Supplier<List<GrownInput>> rescales;

    private LaterRecords(EngineLog log, String applicationId) {
        this.log = log;
        this.rescales = Suppliers.memoize(() -> new DeploymentTopic(log, applicationId)
                .readIfAllowed().events().grownInputs().stream()
                        .filter(grown -> isOfPresentTopic(grown, log.topics()))
                        .toList());
    }

    /** Returns the ids of the records that must not become rows, each with the reason. */
    public static Map<HashCode, ReplayState> objectionsTo(
            Collection<Replay> replays, EngineLog log, String applicationId) {
        var search = new LaterRecords(log, applicationId);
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
            List<Replay> concerned = replays.stream()
                    .filter(replay -> replay.source().equals(partition) || mayHaveMoved(replay))
                    .toList();
            if (!concerned.isEmpty()) {
                search(partition, concerned);
            }
        }
    }

    /** Such a key may have been in any partition since. After two rescales, it can be back in its first. */
    private boolean mayHaveMoved(Replay replay) {
        TopicPartition source = replay.source();
        return !source.equals(replay.input())
                || rescalesBefore(source, Long.MAX_VALUE)
                                - rescalesBefore(source, replay.record().offset())
                        > 1;
    }

    private void search(TopicPartition partition, List<Replay> replays) {
        long fromOffset = replays.stream()
                .mapToLong(replay -> firstOffset(replay, partition))
                .min()
                .orElseThrow();
        long endOffset =
                requireNonNull(log.topics().stableOffsets(Set.of(partition)).get(partition));
        Map<HashCode, Boolean> hasSameValue = new HashMap<>();
        scan(partition, fromOffset, endOffset, replays, (record, replay) -> {
            if (isLater(record, partition, replay)) {
                objections.put(replay.id(), ReplayState.SUPERSEDED);
            } else if (record.offset() == replay.record().offset()) {
                // A record that has waited in a store has the value that it had there.
                hasSameValue.put(
                        replay.id(),
                        !replay.holder().isEmpty()
                                || Arrays.equals(record.value(), replay.record().value()));
            }
        });

        // Older records of a key go first. So those that outlast it are newer, as when a rescale has restarted the
        // offsets. But the last one may be the record itself, to which a mirror has given another offset.
        List<Replay> gone = replays.stream()
                .filter(replay ->
                        replay.source().equals(partition) && replay.holder().isEmpty())
                .filter(replay -> !hasSameValue.containsKey(replay.id()) && !objections.containsKey(replay.id()))
                .toList();
        if (!gone.isEmpty()) {
            scan(
                    partition,
                    0,
                    endOffset,
                    gone,
                    (record, replay) -> objections.compute(
                            replay.id(),
                            (_, _) -> Arrays.equals(
                                            record.value(), replay.record().value())
                                    ? null
                                    : ReplayState.SUPERSEDED));
        }

        long startOffset =
                requireNonNull(log.topics().startOffsets(Set.of(partition)).get(partition));
        Map<Long, Boolean> lacksTombstonesFrom = new HashMap<>();
        for (Replay replay : replays) {
            boolean isMissing = replay.source().equals(partition)
                    ? !hasSameValue.getOrDefault(replay.id(), false)
                    : lacksTombstonesFrom.computeIfAbsent(
                            endAtNextRescale(replay, partition),
                            offset -> RetainedInput.at(log, partition, offset).mayLackTombstones());
            if ((isMissing || startOffset > firstOffset(replay, partition)) && !replay.acceptsUnordered()) {
                objections.putIfAbsent(replay.id(), ReplayState.UNORDERED);
            }
        }
    }

    /** Visits the records that are about the same row as a replay. */
    private void scan(
            TopicPartition partition,
            long fromOffset,
            long endOffset,
            List<Replay> replays,
            BiConsumer<LogRecord, Replay> visitor) {
        ListMultimap<Bytes, Replay> byKey = Multimaps.index(
                replays, replay -> Bytes.wrap(requireNonNull(replay.record().key())));
        CommittedScan.scan(log, partition, fromOffset, endOffset, record -> {
            byte[] key = record.key();
            for (Replay replay : key == null ? List.<Replay>of() : byKey.get(Bytes.wrap(key))) {
                if (SinkTopic.sinkIn(record.headers())
                        .equals(SinkTopic.sinkIn(replay.record().headers()))) {
                    visitor.accept(record, replay);
                }
            }
            return true;
        });
    }

    private static long firstOffset(Replay replay, TopicPartition partition) {
        return replay.source().equals(partition) ? replay.record().offset() : 0;
    }

    /** Returns the end of a partition at the first rescale after a record; 0 if that is unknown. */
    private long endAtNextRescale(Replay replay, TopicPartition partition) {
        return rescales.get().stream()
                .filter(grown -> grown.topic().equals(partition.topic()))
                .mapToLong(grown -> Iterables.get(grown.endOffsets(), partition.partition(), 0L))
                .sorted()
                .skip(rescalesBefore(replay.source(), replay.record().offset()))
                .findFirst()
                .orElse(0);
    }

    private boolean isLater(LogRecord record, TopicPartition partition, Replay replay) {
        if (replay.source().equals(partition)) {
            return replay.record().offset() >= 0
                    && record.offset() > replay.record().offset();
        }
        // A key can return to a partition that has its older records.
        long laterRescales = rescalesBefore(partition, record.offset())
                - rescalesBefore(replay.source(), replay.record().offset());
        if (laterRescales != 0 && replay.record().offset() >= 0) {
            return laterRescales > 0;
        }
        return replay.input().equals(partition)
                || record.timestamp() >= replay.record().timestamp();
    }

    private static boolean isOfPresentTopic(GrownInput grown, LogAdmin topics) {
        return topics.names().contains(grown.topic())
                && Origin.mayBeSame(
                        grown.topicId(),
                        Origin.textOf(
                                topics.topicIds(Set.of(grown.topic())).getOrDefault(grown.topic(), Uuid.ZERO_UUID)));
    }

    private long rescalesBefore(TopicPartition partition, long offset) {
        return rescales.get().stream()
                .filter(grown -> grown.topic().equals(partition.topic())
                        && Iterables.get(grown.endOffsets(), partition.partition(), 0L) <= offset)
                .count();
    }
}
