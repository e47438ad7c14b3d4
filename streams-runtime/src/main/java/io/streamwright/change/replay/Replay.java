package io.streamwright.change.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.hash.HashCode;
import io.streamwright.control.Builds;
import io.streamwright.control.EditMarks;
import io.streamwright.dsl.operator.foreignkey.Subscription;
import io.streamwright.dsl.operator.foreignkey.SubscriptionSerde;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.task.input.RecordBytes;
import io.streamwright.topology.Derivation;
import java.util.Base64;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * A skipped record that waits for its task.
 *
 * @param id is derived from its dead letter
 * @param source the partition that it was read from; any input of its task if the record has no offset
 * @param target the number of the partition that has its key now, which differs after a rescale
 * @param record has its original offset
 * @param holder the store from which it had been taken when it failed; empty for an input record
 * @param aggregations the stores that an update of a regrouped table was meant for, as {@link Builds} lists them; otherwise empty
 * @param acceptsUnordered whether it may become a row although newer rows cannot be ruled out
 * @param lastEdit the number of the last {@linkplain EditMarks edit} before it failed
 */
public record Replay(
        HashCode id,
        TopicPartition source,
        int target,
        LogRecord record,
        String holder,
        String aggregations,
        boolean acceptsUnordered,
        long lastEdit) {
    // The names are stored.
    static final String DERIVATION = "__streamwright.derivation";
    static final String CALLS = "__streamwright.calls";
    static final String CALL = "__streamwright.call";

    /** Returns whether it is an update that the table in its holder has emitted. */
    public boolean isUpdate() {
        return !holder.isEmpty() && !aggregations.isEmpty();
    }

    /** Returns the input of the task that takes it. */
    public TopicPartition input() {
        return new TopicPartition(source.topic(), target);
    }

    /** Returns a copy that names another input of its task. */
    public Replay from(String topic) {
        var input = new TopicPartition(topic, source.partition());
        return new Replay(id, input, target, record, holder, aggregations, acceptsUnordered, lastEdit);
    }

    public Replay movedTo(int partition) {
        return new Replay(id, source, partition, record, holder, aggregations, acceptsUnordered, lastEdit);
    }

    /** Returns a copy of a foreign-key subscription whose left row has moved to the partition of its key. */
    public Replay withSubscriberIn(ToIntFunction<byte[]> partition) {
        var serde = new SubscriptionSerde();
        Subscription old = requireNonNull(serde.deserializer().deserialize(source.topic(), record.value()));
        byte[] value = serde.serializer()
                .serialize(
                        source.topic(),
                        old.moved(_ -> partition.applyAsInt(old.primaryKey().get())));
        return with(new LogRecord(record.offset(), record.timestamp(), record.key(), value, record.headers()));
    }

    public Replay with(LogRecord other) {
        return new Replay(id, source, target, other, holder, aggregations, acceptsUnordered, lastEdit);
    }

    /** Returns a copy whose record says where its work has failed, in headers that its task removes. */
    public Replay continuing(Derivation failed, DeadLetterHeaders deadLetter) {
        Header[] headers = new RecordHeaders(record.headers())
                .add(DERIVATION, failed.toText().getBytes(UTF_8))
                .add(CALLS, deadLetter.text(DeadLetterHeaders.CALLS).getBytes(UTF_8))
                .add(CALL, deadLetter.text(DeadLetterHeaders.CALL).getBytes(UTF_8))
                .toArray();
        return with(new LogRecord(record.offset(), record.timestamp(), record.key(), record.value(), headers));
    }

    /** Returns {@link DeadLetterHeaders#CALLS}. */
    Optional<String> calls() {
        return textOf(CALLS);
    }

    /** Returns what the last of those has saved, if the replay continues from there. */
    Optional<byte[]> calledRecord() {
        return textOf(CALL).map(Base64.getDecoder()::decode);
    }

    private Optional<String> textOf(String name) {
        return Optional.ofNullable(new RecordHeaders(record.headers()).lastHeader(name))
                .map(header -> new String(header.value(), UTF_8))
                .filter(text -> !text.isEmpty());
    }

    Optional<Derivation> derivation() {
        return textOf(DERIVATION).map(Derivation::parse);
    }

    public long sizeBytes() {
        return RecordBytes.payload(record.key(), record.value(), record.headers());
    }
}
