package io.streamwright.reset.start;

import com.google.common.collect.Maps;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import io.streamwright.reset.StartingPoint;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Resolves a {@link StartingPoint} to offsets. */
public record Offsets(EngineLog log, String groupId) {
    /** Returns each partition's new offset, clamped between its start offset and its last stable offset. */
    public Map<TopicPartition, Long> of(StartingPoint point, Set<TopicPartition> partitions) {
        Map<TopicPartition, Long> starts = log.topics().startOffsets(partitions);
        Map<TopicPartition, Long> ends = log.topics().stableOffsets(partitions);
        Map<TopicPartition, Long> wanted = switch (point.kind()) {
            case EARLIEST -> starts;
            case LATEST -> ends;
            case OFFSET -> Maps.toMap(partitions, _ -> point.number());
            case TIME -> at(point.number(), partitions);
            case AGE -> at(Clock.system().nowMs() - point.number(), partitions);
            case SHIFT -> shifted(partitions, point.number());
        };
        return Maps.toMap(
                partitions,
                partition ->
                        Math.max(known(starts, partition), Math.min(known(ends, partition), known(wanted, partition))));
    }

    private static long known(Map<TopicPartition, Long> offsets, TopicPartition partition) {
        return Objects.requireNonNull(offsets.get(partition), () -> "the log gave no offset of " + partition);
    }

    private Map<TopicPartition, Long> shifted(Set<TopicPartition> partitions, long by) {
        Map<TopicPartition, OffsetAndMetadata> committed = log.topics().committedOffsets(groupId, partitions);
        Map<TopicPartition, Long> offsets = new HashMap<>(Maps.toMap(partitions, _ -> 0L));
        committed.forEach((partition, offset) -> offsets.put(partition, offset.offset() + by));
        return offsets;
    }

    private Map<TopicPartition, Long> at(long timeMs, Set<TopicPartition> partitions) {
        return log.topics().offsetsAt(partitions, Math.max(0, timeMs)); // no record is older
    }
}
