package io.streamwright.dsl.operator.async;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.dsl.operator.RowBytes;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.topology.RawInput;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A record that waits for its call, as it is stored.
 *
 * <p>In bytes: the version (1), the sequence (8), the ordinal (4), the timestamp (8), key, value and headers as {@link
 * RowBytes}; then the input's topic (null if it has none), partition (4), offset (8), timestamp (8), and whether its key,
 * value and headers differ (1), followed by them if they do.
 *
 * @param sequence the order of arrival among the pending records of the task
 * @param ordinal how many records before this one came from the same input record
 * @param input what a dead letter holds
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record PendingRow(
        long sequence,
        int ordinal,
        long timestamp,
        byte @Nullable [] key,
        byte @Nullable [] value,
        Header[] headers,
        RawInput input) {
    private static final byte VERSION = 0;

    byte[] encode() {
        ByteArrayDataOutput out = ByteStreams.newDataOutput(128 + (value == null ? 0 : value.length));
        out.writeByte(VERSION);
        out.writeLong(sequence);
        out.writeInt(ordinal);
        out.writeLong(timestamp);
        write(out, key, value, headers);
        TopicPartition partition = input.partition();
        RowBytes.write(out, partition == null ? null : partition.topic().getBytes(UTF_8));
        out.writeInt(partition == null ? -1 : partition.partition());
        out.writeLong(input.offset());
        out.writeLong(input.timestamp());
        boolean differs = !Arrays.equals(key, input.key())
                || !Arrays.equals(value, input.value())
                || !Arrays.equals(headers, input.headers());
        out.writeBoolean(differs);
        if (differs) {
            write(out, input.key(), input.value(), input.headers());
        }
        return out.toByteArray();
    }

    private static void write(
            ByteArrayDataOutput out, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        RowBytes.write(out, key);
        RowBytes.write(out, value);
        RowBytes.write(out, headers);
    }

    static PendingRow decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        byte version = in.get();
        if (version != VERSION) {
            throw new ProcessorStateException(
                    "a pending record has format " + version + ", which a later release wrote");
        }
        long sequence = in.getLong();
        int ordinal = in.getInt();
        long timestamp = in.getLong();
        byte[] key = RowBytes.readBytes(in);
        byte[] value = RowBytes.readBytes(in);
        Header[] headers = RowBytes.readHeaders(in);
        byte[] topic = RowBytes.readBytes(in);
        int number = in.getInt();
        TopicPartition partition = topic == null ? null : new TopicPartition(new String(topic, UTF_8), number);
        long offset = in.getLong();
        long inputMs = in.getLong();
        RawInput input = in.get() == 0
                ? new RawInput(partition, offset, inputMs, key, value, headers)
                : new RawInput(
                        partition,
                        offset,
                        inputMs,
                        RowBytes.readBytes(in),
                        RowBytes.readBytes(in),
                        RowBytes.readHeaders(in));
        return new PendingRow(sequence, ordinal, timestamp, key, value, headers, input);
    }

    /** Returns a value that is equal for this record after a rollback. The sequence is not, unless the row was committed. */
    Object identity() {
        return Arrays.asList(input.partition(), input.offset(), ordinal, timestamp, Bytes.wrap(key));
    }

    /** Returns a hash of the record and its place in the input. It leaves out what differs when the input is read again. */
    String idempotencyKey(String scope) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        RowBytes.write(out, (scope + " " + input.partition()).getBytes(UTF_8));
        out.writeLong(input.partition() == null ? timestamp : input.offset());
        out.writeInt(ordinal);
        RowBytes.write(out, key);
        RowBytes.write(out, value);
        return Hashing.sha256().hashBytes(out.toByteArray()).toString().substring(0, 32);
    }
}
