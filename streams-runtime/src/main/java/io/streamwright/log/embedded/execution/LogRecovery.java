package io.streamwright.log.embedded.execution;

import com.google.common.primitives.Ints;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.coordinator.CoordinatorLimits;
import io.streamwright.log.embedded.coordinator.CoordinatorRecordCodec;
import io.streamwright.log.embedded.group.GroupRecord;
import io.streamwright.log.embedded.group.GroupRecordCodec;
import io.streamwright.log.embedded.partition.PartitionRecord;
import io.streamwright.log.embedded.partition.PartitionSnapshot;
import io.streamwright.log.embedded.partition.PartitionSnapshotCodec;
import io.streamwright.log.embedded.partition.PartitionState;
import io.streamwright.log.embedded.partition.PartitionUsage;
import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import io.streamwright.log.embedded.protocol.TransactionKey;
import io.streamwright.log.embedded.read.PartitionView;
import io.streamwright.log.embedded.read.PartitionVisibility;
import io.streamwright.log.embedded.read.PublishedTopics;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.log.embedded.storage.PartitionKey;
import io.streamwright.log.embedded.storage.StateTable;
import io.streamwright.log.embedded.storage.StorageWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Rebuilds the embedded log's in-memory state from storage, making its topics and partitions visible to clients.
 *
 * <p>Runs on the log's event loop at startup and after every failed write, so it must not depend on the order in which
 * the state was written.
 */
final class LogRecovery {
    private final LogStorage storage;
    private final PublishedTopics topics;
    private final Map<String, byte[]> snapshots = new HashMap<>();

    private LogRecovery(LogStorage storage, PublishedTopics topics) {
        this.storage = storage;
        this.topics = topics;
    }

    /**
     * Returns the recovered state.
     *
     * @throws org.apache.kafka.common.KafkaException if storage cannot be read
     * @throws IllegalStateException if the stored data is inconsistent
     */
    static LogState recover(LogStorage storage, PublishedTopics topics, CoordinatorLimits limits) {
        LogState state = new LogState(limits);
        LogRecovery recovery = new LogRecovery(storage, topics);
        storage.forEach(
                StateTable.TRANSACTIONS, (_, value) -> state.coordinator().apply(CoordinatorRecordCodec.decode(value)));
        storage.forEach(StateTable.GROUPS, (_, value) -> {
            GroupRecord record = GroupRecordCodec.decode(value);
            state.group(record.groupId()).apply(record);
        });
        storage.forEach(StateTable.PARTITIONS, recovery.snapshots::put);
        byte[] nextTopicId = recovery.snapshots.get(TopicOperations.NEXT_TOPIC_ID);
        state.reserveTopicIdsBelow(nextTopicId == null ? 0 : Ints.fromByteArray(nextTopicId));
        List<StoredTopic> stored = recovery.readTopics();
        Set<Uuid> ids = stored.stream().map(StoredTopic::uuid).collect(Collectors.toSet());
        topics.all().stream().filter(topic -> !ids.contains(topic.id())).forEach(topics::remove);
        stored.forEach(topic -> recovery.host(topic, state));
        return state;
    }

    /**
     * Reads all topics from storage. A topic that was stored without a UUID gets one, which is durable before any
     * client sees it.
     */
    private List<StoredTopic> readTopics() {
        List<StoredTopic> all = new ArrayList<>();
        StorageWrite upgrades = new StorageWrite();
        storage.forEach(StateTable.TOPICS, (name, value) -> {
            StoredTopic topic = StoredTopic.decode(value);
            if (topic.uuid().equals(Uuid.ZERO_UUID)) {
                topic = new StoredTopic(topic.id(), Uuid.randomUuid(), topic.spec(), topic.isConfirmed());
                upgrades.put(StateTable.TOPICS, name, topic.encode());
            }
            all.add(topic);
        });
        if (!upgrades.isEmpty()) {
            storage.write(upgrades, true);
        }
        return all;
    }

    private void host(StoredTopic topic, LogState state) {
        List<PartitionView> views = new ArrayList<>();
        for (PartitionKey key : topic.partitions()) {
            PartitionSnapshot snapshot = snapshotOf(key);
            PartitionState recovered = new PartitionState(new PartitionId(topic.id(), key.partition()), snapshot);
            PartitionView view = viewOf(key).orElseGet(() -> new PartitionView(key, PartitionVisibility.EMPTY));
            view.setDeleted(false); // the failed write may have been its deletion
            byte[] usage = snapshots.get(key.usageKey());
            HostedPartition partition = new HostedPartition(
                    recovered, view, usage == null ? PartitionUsage.estimate(snapshot) : PartitionUsage.decode(usage));
            storage.readBatches(key, recovered.endOffset(), batch -> {
                recovered.apply(recordOf(batch));
                partition.count(batch);
                return true;
            });
            partition.publish();
            state.add(partition);
            views.add(view);
        }
        state.put(topic);
        topics.add(topic.published(views));
    }

    private PartitionSnapshot snapshotOf(PartitionKey key) {
        byte[] snapshot = snapshots.get(key.snapshotKey());
        return snapshot == null ? PartitionSnapshot.EMPTY : PartitionSnapshotCodec.decode(snapshot);
    }

    /**
     * Returns the partition's view from before this recovery, if any. It is reused because readers and writers hold
     * references to it.
     */
    private Optional<PartitionView> viewOf(PartitionKey key) {
        return topics.describe(key.topic()).map(_ -> topics.view(new TopicPartition(key.topic(), key.partition())));
    }

    private static PartitionRecord recordOf(RecordBatch batch) {
        ProducerIdentity producer = new ProducerIdentity(batch.producerId(), batch.epoch());
        if (!batch.isControl()) {
            return new PartitionRecord.DataBatch(
                    batch.baseOffset(), batch.count(), producer, batch.baseSequence(), batch.appendedAtMs());
        }
        EndMarker marker = new EndMarker(
                new TransactionKey(batch.producerId(), batch.epoch()),
                batch.isCommit() ? TransactionEnd.COMMIT : TransactionEnd.ABORT,
                batch.coordinatorEpoch());
        return new PartitionRecord.ControlMarker(batch.baseOffset(), marker, batch.appendedAtMs());
    }
}
