package io.streamwright.savepoint;

import com.google.common.collect.Streams;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Uuid;

/** An internal or input topic in a savepoint, under the name that it had. Only internal topics have records there. */
record SavedTopic(String name, Role role, Uuid id, Map<String, String> config, List<Partition> partitions) {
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
    record Partition(OffsetAndMetadata committed, long endOffset, RecordFile file) {}

    List<RecordFile> files() {
        return partitions.stream().map(Partition::file).toList();
    }

    long records() {
        return files().stream().mapToLong(RecordFile::records).sum();
    }

    SavedTopic withFiles(List<RecordFile> files) {
        return new SavedTopic(
                name,
                role,
                id,
                config,
                Streams.zip(
                                partitions.stream(),
                                files.stream(),
                                (old, file) -> new Partition(old.committed, old.endOffset, file))
                        .toList());
    }
}
