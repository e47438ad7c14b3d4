package io.streamwright.dsl.operator.async;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.InputId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A record that waits for its call, as it is stored.
 *
 * <p>In bytes: the {@linkplain NumberedRows type} (1), the sequence (8), the ordinal (4), the timestamp (8) and the {@link
 * Content} with the serdes' headers; the input's topic (null if it has none), partition (4), offset (8) and timestamp (8);
 * where the input's content is (1), and that content if it is inline. The rows of the first release with calls end there.
 * Then come the derivation's nonce (8) and path (8), or its text if it has more than those, and the record's own headers if the serdes have changed them. A row that was
 * edited in a savepoint always has those headers, and ends with its original content.
 *
 * @param sequence the order of arrival among the pending records of the task
 * @param derivation that of the unit of work that made the record; null in a row of the first release
 * @param ordinal how many records the operator had received from that unit of work
 * @param serdeHeaders the headers as the serializers left them, which only the deserializers see
 * @param input what a dead letter holds; null if it is in {@link PendingInputs}
 * @param partition the stored one. It is that of the task that first had the record, or -1 if that task still has a record
 *     without an input
 * @param original the content before any edit, from which the idempotency key is derived
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PendingRow(
        long sequence,
        @Nullable Derivation derivation,
        int ordinal,
        long timestamp,
        Content content,
        Header[] serdeHeaders,
        InputId inputId,
        @Nullable Content input,
        int partition,
        Content original) {
    private static final byte INPUT_IS_THE_RECORD = 0;
    private static final byte INPUT_INLINE = 1;
    private static final byte INPUT_APART = 2;
    private static final int CONTENT_AT = 1 + Long.BYTES + Integer.BYTES + Long.BYTES;

    /** A smaller input costs less within each of its records than as a row of its own. */
    private static final int MAX_INLINE_INPUT_BYTES = 256;

    /** Returns whether {@link #encode} leaves the input to {@link PendingInputs}. */
    boolean keepsInputApart() {
        return inputPlace() == INPUT_APART;
    }

    private byte inputPlace() {
        if (input != null && input.isSameAs(original)) {
            return INPUT_IS_THE_RECORD;
        }
        return input != null && input.sizeBytes() <= MAX_INLINE_INPUT_BYTES ? INPUT_INLINE : INPUT_APART;
    }

    byte[] encode() {
        Derivation known = requireNonNull(derivation);
        byte place = inputPlace();
        ByteArrayDataOutput out = ByteStreams.newDataOutput(160 + content.sizeBytes());
        boolean hasKeys = known.replay() != 0 || !known.keys().get().isEmpty();
        out.writeByte(hasKeys ? NumberedRows.RECORD_WITH_KEYS : NumberedRows.RECORD);
        out.writeLong(sequence);
        out.writeInt(ordinal);
        out.writeLong(timestamp);
        content.withHeaders(serdeHeaders).write(out);
        writePosition(out, inputId);
        out.writeByte(place);
        if (place == INPUT_INLINE) {
            requireNonNull(input).write(out);
        }
        if (hasKeys) {
            FieldBytes.write(out, known.toText().getBytes(UTF_8));
        } else {
            out.writeLong(known.nonce());
            out.writeLong(known.path());
        }
        if (!Arrays.equals(content.headers(), serdeHeaders)) {
            FieldBytes.write(out, content.headers());
        }
        return out.toByteArray();
    }

    static void writePosition(ByteArrayDataOutput out, InputId input) {
        TopicPartition partition = input.partition();
        FieldBytes.write(out, partition == null ? null : partition.topic().getBytes(UTF_8));
        out.writeInt(partition == null ? -1 : partition.partition());
        out.writeLong(input.offset());
        out.writeLong(input.timestamp());
    }

    static PendingRow decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        byte type = in.get();
        if (type != NumberedRows.PLAIN_RECORD && type != NumberedRows.RECORD && type != NumberedRows.RECORD_WITH_KEYS) {
            throw new ProcessorStateException("a pending record has format " + type + ", which a later release wrote");
        }
        long sequence = in.getLong();
        int ordinal = in.getInt();
        long timestamp = in.getLong();
        Content serialized = Content.read(in);
        TopicPartition partition = readPartition(in);
        int number = in.getInt(in.position() - Integer.BYTES);
        long offset = in.getLong();
        long inputMs = in.getLong();
        byte place = in.get();
        Content inline = place == INPUT_INLINE ? Content.read(in) : null;
        Derivation derivation = in.hasRemaining() ? readDerivation(type, in) : null;
        Content own = in.hasRemaining() ? serialized.withHeaders(FieldBytes.readHeaders(in)) : serialized;
        var inputId = new InputId(partition, offset, inputMs, derivation == null ? 0 : inputNonceOf(derivation));
        Content original = in.hasRemaining() ? Content.read(in) : own;
        Content input = place == INPUT_IS_THE_RECORD ? original : inline;
        return new PendingRow(
                sequence, derivation, ordinal, timestamp, own, serialized.headers(), inputId, input, number, original);
    }

    private static Derivation readDerivation(byte type, ByteBuffer in) {
        return type == NumberedRows.RECORD_WITH_KEYS
                ? Derivation.parse(new String(requireNonNull(FieldBytes.readBytes(in)), UTF_8))
                : new Derivation(in.getLong(), in.getLong());
    }

    /** A replayed input has its own headers, and records of the original may still be pending. */
    static long inputNonceOf(Derivation derivation) {
        return derivation.nonce() ^ derivation.replay();
    }

    /** Returns a row with other serialized content. It keeps its input, and its idempotency key, which a service may have seen. */
    static byte[] edited(byte[] row, Content serialized) {
        PendingRow old = decode(row);

        ByteBuffer in = ByteBuffer.wrap(row).position(CONTENT_AT);
        if (Content.read(in).isSameAs(serialized)) {
            return row;
        }
        if (old.derivation == null) {
            throw new IllegalArgumentException("an earlier release stored this call. Let it end first");
        }
        int originAt = in.position();
        readPartition(in);
        if (in.position(in.position() + 2 * Long.BYTES).get() == INPUT_INLINE) {
            Content.read(in);
        }
        readDerivation(row[0], in);
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.write(row, 0, CONTENT_AT);
        serialized.write(out);
        out.write(row, originAt, in.position() - originAt);
        FieldBytes.write(out, old.content.headers());
        old.original.write(out);
        return out.toByteArray();
    }

    /** Returns a row for another task, in which it keeps its idempotency key. */
    static byte[] moved(byte[] row, long sequence, int formerPartition) {
        ByteBuffer bytes = ByteBuffer.wrap(row.clone()).putLong(1, sequence).position(CONTENT_AT);
        Content.read(bytes);
        FieldBytes.readBytes(bytes);
        return (bytes.getInt(bytes.position()) < 0 ? bytes.putInt(formerPartition) : bytes).array();
    }

    static @Nullable TopicPartition readPartition(ByteBuffer in) {
        byte[] topic = FieldBytes.readBytes(in);
        int number = in.getInt();
        return topic == null ? null : new TopicPartition(new String(topic, UTF_8), number);
    }

    /** Returns a value that is equal for this record after a rollback. Its sequence and nonce are not, unless it was committed. */
    Object identity() {
        long path = derivation == null ? sequence : derivation.path();
        return Arrays.asList(
                inputId.partition(), inputId.offset(), path, ordinal, timestamp, Bytes.wrap(content.key()));
    }

    /** Returns a hash of the record's origin and of all that its function sees, by which it finds its call after a rollback. */
    Object callId(boolean hasIdempotencyKey) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput(64 + content.sizeBytes());
        writePosition(out, inputId);
        out.writeLong(inputId.offset() < 0 ? timestamp : 0);
        out.writeLong(derivation == null ? sequence : derivation.path());
        out.writeInt(ordinal);
        out.writeLong(hasIdempotencyKey ? sequence : 0); // such a record is committed before its call
        content.withHeaders(serdeHeaders).write(out);
        return Hashing.murmur3_128().hashBytes(out.toByteArray());
    }

    /** Returns the stored form for a dead letter, which has the input itself. */
    byte[] withoutInput() {
        return new PendingRow(
                        0,
                        ownDerivation(),
                        ordinal,
                        timestamp,
                        content,
                        serdeHeaders,
                        inputId,
                        null,
                        partition,
                        content)
                .encode();
    }

    Derivation ownDerivation() {
        // The key of a row of the first release has no nonce, so a replay must have none either.
        return derivation != null ? derivation : new Derivation(0, sequence);
    }

    /** The path is part of the keys of later calls, so it must never change for the same store. */
    Derivation derivationOfResult(String store) {
        Derivation own = ownDerivation();
        Hasher path = Hashing.murmur3_128().newHasher().putLong(own.path()).putInt(ordinal);
        return own.withPath(path.putUnencodedChars(store).hash().asLong());
    }

    /** Returns the hash under which a derivation keeps this record's key. Unlike the path, it does not depend on generated names. */
    long placeOfKey(String operator) {
        return Hashing.murmur3_128()
                .newHasher()
                .putInt(ordinal)
                .putUnencodedChars(operator)
                .hash()
                .asLong();
    }

    /** Returns the key that the record had before its replay, if that is known, and otherwise a new one. */
    String idempotencyKey(String operator, TopicPartition changelog) {
        String kept = ownDerivation().keys().get().get(placeOfKey(operator));
        return kept != null ? kept : hash(changelog);
    }

    /** Returns a hash of the record and its origin. Services remember it, so it must never change for a stored row. */
    private String hash(TopicPartition changelog) {
        String scope = changelog.topic() + " " + (partition < 0 ? changelog.partition() : partition);
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        FieldBytes.write(out, (scope + " " + inputId.partition()).getBytes(UTF_8));
        out.writeLong(inputId.partition() == null ? timestamp : inputId.offset());
        out.writeInt(ordinal);
        FieldBytes.write(out, original.key());
        FieldBytes.write(out, original.value());
        if (derivation != null && !derivation.isDirect()) {
            out.writeLong(derivation.nonce());
            out.writeLong(derivation.path());
        }
        return Hashing.sha256().hashBytes(out.toByteArray()).toString().substring(0, 32);
    }
}
