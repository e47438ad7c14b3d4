package io.streamwright.log.embedded.execution;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.protocol.FieldReader;
import io.streamwright.log.embedded.protocol.FieldWriter;
import io.streamwright.log.embedded.read.PartitionView;
import io.streamwright.log.embedded.read.PublishedTopic;
import io.streamwright.log.embedded.storage.PartitionKey;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import io.streamwright.log.embedded.topic.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * The stored metadata of a topic in the embedded log.
 *
 * @param id identifies the topic within this log
 * @param uuid identifies it among all logs; {@link Uuid#ZERO_UUID} if it was stored without one
 * @param spec name, partitions and settings
 * @param isConfirmed whether its retention and compaction settings are enforced; false if a release that ignored them
 *     stored them, until the user confirms them
 */
public record StoredTopic(int id, Uuid uuid, TopicSpec spec, boolean isConfirmed) {
    private static final int VERSION = 1;
    private static final int WITHOUT_UUID = 0;
    private static final int WITH_UUID = 1;
    private static final int CONFIRMED = 2;

    public StoredTopic {
        isConfirmed = isConfirmed || TopicSettings.deleting(spec).isEmpty();
    }

    public CleanupPolicy policy() {
        return isConfirmed ? CleanupPolicy.of(spec) : CleanupPolicy.KEEP_ALL;
    }

    public List<PartitionKey> partitions() {
        return IntStream.range(0, spec.partitions())
                .mapToObj(number -> new PartitionKey(id, spec.name(), number))
                .toList();
    }

    PublishedTopic published(List<PartitionView> views) {
        return new PublishedTopic(spec, uuid, policy(), isConfirmed ? Map.of() : TopicSettings.deleting(spec), views);
    }

    public byte[] encode() {
        FieldWriter out = new FieldWriter(VERSION, isConfirmed ? CONFIRMED : WITH_UUID)
                .writeInt(id)
                .writeLong(uuid.getMostSignificantBits())
                .writeLong(uuid.getLeastSignificantBits())
                .writeString(spec.name())
                .writeInt(spec.partitions())
                .writeInt(spec.config().size());
        new TreeMap<>(spec.config())
                .forEach((name, value) -> out.writeString(name).writeString(value));
        return out.toBytes();
    }

    public static StoredTopic decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes, "topic record", VERSION);
        if (in.kind() > CONFIRMED) {
            throw in.unknownKind();
        }
        int id = in.readInt();
        Uuid uuid = in.kind() != WITHOUT_UUID ? new Uuid(in.readLong(), in.readLong()) : Uuid.ZERO_UUID;
        String name = in.readString();
        int partitions = in.readInt();
        Map<String, String> config = new TreeMap<>();
        for (int rest = in.readCount(); rest > 0; rest--) {
            config.put(in.readString(), in.readString());
        }
        in.finish();
        return new StoredTopic(id, uuid, new TopicSpec(name, partitions, config), in.kind() == CONFIRMED);
    }
}
