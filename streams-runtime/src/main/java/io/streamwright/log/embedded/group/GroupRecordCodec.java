package io.streamwright.log.embedded.group;

import io.streamwright.log.embedded.group.GroupRecord.CoordinatorSeen;
import io.streamwright.log.embedded.group.GroupRecord.GroupProducer;
import io.streamwright.log.embedded.group.GroupRecord.MembershipChanged;
import io.streamwright.log.embedded.group.GroupRecord.OffsetCommitted;
import io.streamwright.log.embedded.group.GroupRecord.OffsetRemoved;
import io.streamwright.log.embedded.group.GroupRecord.ProducerExpired;
import io.streamwright.log.embedded.group.GroupRecord.ProducerIdle;
import io.streamwright.log.embedded.group.GroupRecord.ProducerUpdated;
import io.streamwright.log.embedded.group.GroupRecord.WrittenOffset;
import io.streamwright.log.embedded.protocol.FieldReader;
import io.streamwright.log.embedded.protocol.FieldWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Encodes and decodes group records. */
public final class GroupRecordCodec {
    private static final int VERSION = 1;
    private static final String WHAT = "group record";

    private static final int MEMBERSHIP_CHANGED = 0;
    private static final int COORDINATOR_SEEN = 1;
    private static final int OFFSET_COMMITTED = 2;
    private static final int OFFSET_REMOVED = 3;
    private static final int PRODUCER_UPDATED = 4;
    private static final int PRODUCER_EXPIRED = 5;
    private static final int PRODUCER_IDLE = 6;

    private GroupRecordCodec() {}

    public static byte[] encode(GroupRecord record) {
        FieldWriter out = switch (record) {
            case MembershipChanged(var _, int generation, String memberId) ->
                begin(MEMBERSHIP_CHANGED, record).writeInt(generation).writeString(memberId == null ? "" : memberId);
            case CoordinatorSeen(var _, int epoch) ->
                begin(COORDINATOR_SEEN, record).writeInt(epoch);
            case OffsetCommitted(var _, TopicPartition partition, WrittenOffset offset) ->
                writeOffset(writePartition(begin(OFFSET_COMMITTED, record), partition), offset);
            case OffsetRemoved(var _, TopicPartition partition) ->
                writePartition(begin(OFFSET_REMOVED, record), partition);
            case ProducerUpdated(var _, GroupProducer producer) ->
                writeProducer(begin(PRODUCER_UPDATED, record), producer);
            case ProducerIdle(var _, long producerId, long epoch, long sinceMs) ->
                begin(PRODUCER_IDLE, record)
                        .writeLong(producerId)
                        .writeLong(epoch)
                        .writeLong(sinceMs);
            case ProducerExpired(var _, long producerId) ->
                begin(PRODUCER_EXPIRED, record).writeLong(producerId);
        };
        return out.toBytes();
    }

    private static FieldWriter begin(int kind, GroupRecord record) {
        return new FieldWriter(VERSION, kind).writeString(record.groupId());
    }

    private static FieldWriter writeProducer(FieldWriter out, GroupProducer producer) {
        out.writeLong(producer.producerId())
                .writeLong(producer.epoch())
                .writeBoolean(producer.isOpen())
                .writeInt(producer.nextSequence())
                .writeLong(producer.lastWriteMs())
                .writeInt(producer.pending().size());
        producer.pending().forEach((partition, offset) -> writeOffset(writePartition(out, partition), offset));
        return out;
    }

    private static FieldWriter writePartition(FieldWriter out, TopicPartition partition) {
        return out.writeString(partition.topic()).writeInt(partition.partition());
    }

    private static FieldWriter writeOffset(FieldWriter out, WrittenOffset written) {
        OffsetAndMetadata offset = written.offset();
        return out.writeLong(offset.offset())
                .writeLong(offset.leaderEpoch().orElse(-1))
                .writeString(offset.metadata())
                .writeLong(written.position());
    }

    /**
     * Decodes a record.
     *
     * @throws io.streamwright.log.embedded.protocol.UnreadableRecordException if it is malformed or has an unknown
     *     version
     */
    public static GroupRecord decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes, WHAT, VERSION);
        String groupId = in.readString();
        GroupRecord record = switch (in.kind()) {
            case MEMBERSHIP_CHANGED -> decodeMembership(groupId, in);
            case COORDINATOR_SEEN -> new CoordinatorSeen(groupId, in.readInt());
            case OFFSET_COMMITTED -> new OffsetCommitted(groupId, readPartition(in), readOffset(in));
            case OFFSET_REMOVED -> new OffsetRemoved(groupId, readPartition(in));
            case PRODUCER_UPDATED -> new ProducerUpdated(groupId, readProducer(in));
            case PRODUCER_IDLE -> new ProducerIdle(groupId, in.readLong(), in.readLong(), in.readLong());
            case PRODUCER_EXPIRED -> new ProducerExpired(groupId, in.readLong());
            default -> throw in.unknownKind();
        };
        in.finish();
        return record;
    }

    private static MembershipChanged decodeMembership(String groupId, FieldReader in) {
        int generation = in.readInt();
        String memberId = in.readString();
        return new MembershipChanged(groupId, generation, memberId.isEmpty() ? null : memberId);
    }

    private static GroupProducer readProducer(FieldReader in) {
        long producerId = in.readLong();
        long epoch = in.readLong();
        boolean isOpen = in.readBoolean();
        int nextSequence = in.readInt();
        long lastWriteMs = in.readLong();
        int count = in.readCount();
        Map<TopicPartition, WrittenOffset> pending = new HashMap<>();
        for (int i = 0; i < count; i++) {
            pending.put(readPartition(in), readOffset(in));
        }
        return new GroupProducer(producerId, epoch, isOpen, nextSequence, pending, lastWriteMs);
    }

    private static TopicPartition readPartition(FieldReader in) {
        return new TopicPartition(in.readString(), in.readInt());
    }

    private static WrittenOffset readOffset(FieldReader in) {
        long offset = in.readLong();
        long leaderEpoch = in.readLong();
        Optional<Integer> epoch = leaderEpoch < 0 ? Optional.empty() : Optional.of((int) leaderEpoch);
        String metadata = in.readString();
        return new WrittenOffset(new OffsetAndMetadata(offset, epoch, metadata), in.readLong());
    }
}
