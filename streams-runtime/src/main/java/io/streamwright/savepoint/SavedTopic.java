package io.streamwright.savepoint;

import com.google.common.collect.Streams;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.topology.SinkDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** An internal or input topic in a savepoint, under the name that it had. Only internal topics have records there. */
record SavedTopic(String name, Role role, Uuid id, Map<String, String> config, List<Partition> partitions) {
    /** Stands for the id of a topic of which nothing shows that it is in the target log. No topic has it. */
    static final Uuid UNCONFIRMED = Uuid.ONE_UUID;

    SavedTopic {
        config = Map.copyOf(config);
        partitions = List.copyOf(partitions);
    }

    /** The names of the constants are stored. */
    enum Role {
        INPUT,
        CHANGELOG,
        REPARTITION
    }

    /**
     * One partition.
     *
     * @param committed where the application continues; the start of the partition if it has committed nothing
     */
    record Partition(OffsetAndMetadata committed, long endOffset, RecordFile file) {
        /** Returns one of a changelog, or one that is new. */
        static Partition of(RecordFile file) {
            return new Partition(new OffsetAndMetadata(0), 0, file);
        }
    }

    Optional<Partition> partition(int number) {
        return number < partitions.size() ? Optional.of(partitions.get(number)) : Optional.empty();
    }

    /** Returns where the application continues in a partition, which may be new. */
    long offsetOf(int number) {
        return partition(number).map(saved -> saved.committed().offset()).orElse(0L);
    }

    Map<TopicPartition, Long> offsets() {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        partitions.forEach(saved -> offsets.put(new TopicPartition(name, offsets.size()), saved.committed.offset()));
        return offsets;
    }

    boolean hasLag() {
        return partitions.stream().anyMatch(partition -> partition.endOffset > partition.committed.offset());
    }

    /** Reads the records of an input that the application had not read, from a log that still has them. */
    void forEachUnread(EngineLog log, int number, Consumer<LogRecord> visitor) {
        Partition saved = partitions.get(number);
        forEachInLog(log, number, saved.committed.offset(), saved.endOffset, visitor);
    }

    /** Visits the committed records that the log has in a range of a partition's offsets. */
    void forEachInLog(EngineLog log, int number, long startOffset, long endOffset, Consumer<LogRecord> visitor) {
        CommittedScan.scan(log, new TopicPartition(name, number), startOffset, endOffset, record -> {
            if (record.offset() < endOffset) {
                visitor.accept(record);
            }
            return true;
        });
    }

    SavedTopic withId(Uuid other) {
        return new SavedTopic(name, role, other, config, partitions);
    }

    boolean isOfSink() {
        return role == Role.REPARTITION && name.endsWith(SinkDefinition.TOPIC_SUFFIX);
    }

    /** Returns whether a log has the very topic that was saved. */
    boolean isIn(LogAdmin topics) {
        return topics.names().contains(name)
                && id.equals(topics.topicIds(Set.of(name)).getOrDefault(name, Uuid.ZERO_UUID));
    }

    SavedTopic withPartitions(List<Partition> others) {
        return new SavedTopic(name, role, id, config, others);
    }

    List<RecordFile> files() {
        return partitions.stream().map(Partition::file).toList();
    }

    long records() {
        return files().stream().mapToLong(RecordFile::records).sum();
    }

    String describeRecords() {
        return records() == 1 ? "1 record" : records() + " records";
    }

    SavedTopic withFiles(List<RecordFile> files) {
        return withPartitions(Streams.zip(
                        partitions.stream(),
                        files.stream(),
                        (old, file) -> new Partition(old.committed, old.endOffset, file))
                .toList());
    }
}
