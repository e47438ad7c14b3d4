package io.streamwright.log.embedded.execution;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.protocol.FieldReader;
import io.streamwright.log.embedded.protocol.FieldWriter;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * A topic as it is stored.
 *
 * @param id identifies the topic within this log
 * @param uuid identifies it among all logs; {@link Uuid#ZERO_UUID} in a record that was stored without one
 * @param spec name, partitions and settings
 */
record StoredTopic(int id, Uuid uuid, TopicSpec spec) {
    private static final int VERSION = 1;
    private static final int WITHOUT_UUID = 0;
    private static final int WITH_UUID = 1;

    byte[] encode() {
        FieldWriter out = new FieldWriter(VERSION, WITH_UUID)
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

    static StoredTopic decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes, "topic record", VERSION);
        if (in.kind() != WITH_UUID && in.kind() != WITHOUT_UUID) {
            throw in.unknownKind();
        }
        int id = in.readInt();
        Uuid uuid = in.kind() == WITH_UUID ? new Uuid(in.readLong(), in.readLong()) : Uuid.ZERO_UUID;
        String name = in.readString();
        int partitions = in.readInt();
        Map<String, String> config = new TreeMap<>();
        for (int rest = in.readCount(); rest > 0; rest--) {
            config.put(in.readString(), in.readString());
        }
        in.finish();
        return new StoredTopic(id, uuid, new TopicSpec(name, partitions, config));
    }
}
