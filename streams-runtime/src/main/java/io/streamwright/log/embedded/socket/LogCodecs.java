package io.streamwright.log.embedded.socket;

import static io.streamwright.log.embedded.socket.Codec.INT;
import static io.streamwright.log.embedded.socket.Codec.LONG;
import static io.streamwright.log.embedded.socket.Codec.STRING;

import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.SoleMembership;
import io.streamwright.log.client.TransactionListing;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** The serializers for partitions, offsets, records and other types in the embedded log's socket protocol. */
final class LogCodecs {
    static final Codec<OptionalLong> OPTIONAL_LONG = LONG.list()
            .as(
                    value -> value.stream().boxed().toList(),
                    values -> values.stream().mapToLong(Long::longValue).findFirst());
    static final Codec<Map<String, String>> CONFIG = Codec.map(STRING, STRING);
    static final Codec<TopicPartition> PARTITION =
            Codec.of(STRING, TopicPartition::topic, INT, TopicPartition::partition, TopicPartition::new);
    static final Codec<Map<TopicPartition, Long>> OFFSETS = Codec.map(PARTITION, LONG);
    static final Codec<Map<TopicPartition, OffsetAndMetadata>> GROUP_OFFSETS = Codec.map(
            PARTITION,
            Codec.of(LONG, OffsetAndMetadata::offset, STRING, OffsetAndMetadata::metadata, OffsetAndMetadata::new));
    static final Codec<Map<String, Uuid>> IDS = Codec.map(
            STRING, Codec.of(LONG, Uuid::getMostSignificantBits, LONG, Uuid::getLeastSignificantBits, Uuid::new));
    static final Codec<ProducerIdentity> PRODUCER =
            Codec.of(LONG, ProducerIdentity::producerId, LONG, ProducerIdentity::epoch, ProducerIdentity::new);

    static final Codec<TopicSpec> TOPIC = new Codec<>(
            (out, topic) -> {
                out.writeString(topic.name());
                out.writeInt(topic.partitions());
                CONFIG.write(out, topic.config());
            },
            in -> new TopicSpec(in.readString(), in.readInt(), CONFIG.read(in)));

    static final Codec<WriterOptions> WRITER = new Codec<>(
            (out, options) -> {
                out.writeString(options.transactionalId());
                out.writeLong(TimeUnit.MILLISECONDS.convert(options.transactionTimeout()));
                out.writeLong(TimeUnit.MILLISECONDS.convert(options.openTimeout()));
            },
            in -> new WriterOptions(
                    in.readString(), Duration.ofMillis(in.readLong()), Duration.ofMillis(in.readLong())));

    static final Codec<GroupMembership> MEMBER = new Codec<>(
            (out, member) -> {
                out.writeString(member.groupId());
                out.writeString(member.memberId());
                out.writeInt(member.generation());
            },
            in -> new RemoteMember(in.readString(), in.readString(), in.readInt()));

    static final Codec<TransactionListing> TRANSACTION = new Codec<>(
            (out, listing) -> {
                out.writeString(listing.transactionalId());
                out.writeLong(listing.producerId());
                out.writeLong(listing.producerEpoch());
                out.writeString(listing.state());
                out.writeLong(listing.timeoutMs());
                OPTIONAL_LONG.write(out, listing.startTimeMs());
                PARTITION.set().write(out, listing.partitions());
            },
            in -> new TransactionListing(
                    in.readString(),
                    in.readLong(),
                    in.readLong(),
                    in.readString(),
                    in.readLong(),
                    OPTIONAL_LONG.read(in),
                    PARTITION.set().read(in)));

    private static final Codec<Header> HEADER = new Codec<>(
            (out, header) -> {
                out.writeString(header.key());
                out.writeBytes(header.value());
            },
            in -> new RecordHeader(in.readString(), in.readNullableBytes()));

    static final Codec<Header[]> HEADERS =
            HEADER.list().as(Arrays::asList, headers -> headers.toArray(LogRecord.NO_HEADERS));

    private static final Codec<LogRecord> RECORD = new Codec<>(
            (out, record) -> {
                out.writeLong(record.offset());
                out.writeLong(record.timestamp());
                out.writeBytes(record.key());
                out.writeBytes(record.value());
                HEADERS.write(out, record.headers());
            },
            in -> new LogRecord(
                    in.readLong(), in.readLong(), in.readNullableBytes(), in.readNullableBytes(), HEADERS.read(in)));

    static final Codec<FetchedRecords> FETCHED = new Codec<>(
            (out, fetched) -> {
                PARTITION.write(out, fetched.partition());
                RECORD.list().write(out, fetched.records());
                out.writeLong(fetched.nextOffset());
            },
            in -> new FetchedRecords(PARTITION.read(in), RECORD.list().read(in), in.readLong()));

    private LogCodecs() {}

    private record RemoteMember(String groupId, String memberId, int generation) implements SoleMembership {
        @Override
        public void close() {
            // The client holds the membership; this only identifies it.
        }
    }
}
