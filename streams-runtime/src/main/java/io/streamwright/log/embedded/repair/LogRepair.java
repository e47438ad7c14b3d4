package io.streamwright.log.embedded.repair;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.execution.StoredTopic;
import io.streamwright.log.embedded.group.GroupRecord;
import io.streamwright.log.embedded.group.GroupRecordCodec;
import io.streamwright.log.embedded.partition.PartitionSnapshot;
import io.streamwright.log.embedded.partition.PartitionSnapshotCodec;
import io.streamwright.log.embedded.storage.PartitionKey;
import io.streamwright.log.embedded.storage.Salvage;
import io.streamwright.log.embedded.storage.StateTable;
import io.streamwright.log.embedded.storage.StorageWrite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Writes the topics, committed records and committed offsets that are left of a log into a new one. Records keep their
 * offsets. Topics get new ids, so that no store continues from a position in the damaged log.
 */
public final class LogRepair {
    private static final Pattern SNAPSHOT_KEY = Pattern.compile("(\\d+)-(\\d+)");

    private final Salvage salvage;
    private final List<String> losses;
    private final Map<String, byte[]> snapshots;
    private final Map<TopicPartition, Long> endOffsets = new HashMap<>();
    private final StorageWrite metadata = new StorageWrite();

    private LogRepair(Salvage salvage, List<String> losses) {
        this.salvage = salvage;
        this.losses = losses;
        this.snapshots = salvage.table(StateTable.PARTITIONS);
    }

    /**
     * Copies the readable data of the damaged log in {@code directory} into a new log. The damaged log must not be
     * open, and is not changed.
     *
     * @param target a missing or empty directory for the new log
     * @throws org.apache.kafka.common.errors.InvalidConfigurationException if the directory is in use or has no log, or
     *     the target is not empty
     */
    public static RepairReport repair(Path directory, Path target) {
        List<String> losses = new ArrayList<>();
        return Salvage.run(directory, target, losses::add, salvage -> new LogRepair(salvage, losses).run());
    }

    private RepairReport run() {
        Collection<StoredTopic> topics = topics();
        long records = 0;
        for (StoredTopic topic : topics) {
            for (PartitionKey key : topic.partitions()) {
                byte[] snapshot = snapshots.get(key.snapshotKey());
                PartitionRepair partition = new PartitionRepair(
                        salvage,
                        key,
                        snapshot == null ? PartitionSnapshot.EMPTY : PartitionSnapshotCodec.decode(snapshot),
                        topic.policy(),
                        losses::add);
                records += partition.copy();
                endOffsets.put(key.topicPartition(), partition.endOffset());
            }
            metadata.put(
                    StateTable.TOPICS,
                    topic.spec().name(),
                    new StoredTopic(topic.id(), Uuid.randomUuid(), topic.spec(), topic.isConfirmed()).encode());
        }
        for (byte[] value : salvage.table(StateTable.GROUPS).values()) {
            if (GroupRecordCodec.decode(value) instanceof GroupRecord.OffsetCommitted offset) {
                metadata.put(StateTable.GROUPS, offset.key(), GroupRecordCodec.encode(withinLog(offset)));
            }
        }
        salvage.write(metadata);
        return new RepairReport(topics.size(), records, losses);
    }

    /**
     * Returns the topics of the damaged log. A topic whose metadata is lost is inferred from the stored state of its
     * partitions, and named {@code recovered-ID}.
     */
    private Collection<StoredTopic> topics() {
        Map<Integer, StoredTopic> byId = new TreeMap<>();
        salvage.table(StateTable.TOPICS).values().stream()
                .map(StoredTopic::decode)
                .forEach(topic -> byId.put(topic.id(), topic));
        Map<Integer, Integer> partitionCounts = new TreeMap<>();
        snapshots.keySet().stream()
                .map(SNAPSHOT_KEY::matcher)
                .filter(Matcher::matches)
                .forEach(key -> partitionCounts.merge(
                        Integer.valueOf(key.group(1)), Integer.parseInt(key.group(2)) + 1, Math::max));
        partitionCounts.keySet().removeAll(byId.keySet());
        partitionCounts.forEach((id, count) -> {
            String name = "recovered-" + id;
            losses.add("the name and settings of a topic are lost; its records are in " + name);
            byId.put(id, new StoredTopic(id, Uuid.ZERO_UUID, new TopicSpec(name, count, Map.of()), true));
        });
        return byId.values();
    }

    /**
     * Caps a committed offset at the repaired partition's end, since a larger one would skip the records written next.
     */
    private GroupRecord withinLog(GroupRecord.OffsetCommitted record) {
        OffsetAndMetadata offset = record.committed().offset();
        long endOffset = endOffsets.getOrDefault(record.partition(), Long.MAX_VALUE);
        if (offset.offset() <= endOffset) {
            return record;
        }
        losses.add("the offset of group " + record.groupId() + " in " + record.partition() + " was moved from "
                + offset.offset() + " to the end, " + endOffset);
        return new GroupRecord.OffsetCommitted(
                record.groupId(),
                record.partition(),
                new GroupRecord.WrittenOffset(
                        new OffsetAndMetadata(endOffset, offset.metadata()),
                        record.committed().position()));
    }
}
