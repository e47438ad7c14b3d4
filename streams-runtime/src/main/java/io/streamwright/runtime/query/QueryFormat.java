package io.streamwright.runtime.query;

import static io.streamwright.bytes.FieldBytes.readList;
import static io.streamwright.bytes.FieldBytes.readRequired;
import static io.streamwright.bytes.FieldBytes.readText;
import static io.streamwright.bytes.FieldBytes.writeText;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.store.query.KeyEntry;
import io.streamwright.store.query.KeyRead;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.errors.SerializationException;

/**
 * Serializes the requests and responses of routed queries.
 *
 * <p>A message starts with the lowest version that can read it, and readers ignore appended fields. Numbers are
 * big-endian. Arrays and UTF-8 texts follow their length. Keys and values are as the store's serdes wrote them.
 */
final class QueryFormat {
    private static final short VERSION = 1;

    /** The optional last field of a request. */
    private static final byte FROM_TASK = 1;

    private QueryFormat() {}

    static byte[] write(KeyRequest request) {
        ByteArrayDataOutput out = begin();
        writeText(out, request.store());
        out.writeInt(request.partition());
        out.writeInt(request.partitions());
        out.writeLong(request.maxStalenessMs());
        writeText(out, request.read().kind().name());
        FieldBytes.write(out, request.read().key());
        out.writeLong(request.read().fromMs());
        out.writeLong(request.read().toMs());
        if (request.isFromTask()) {
            out.writeByte(FROM_TASK);
        }
        return out.toByteArray();
    }

    static byte[] write(KeyResponse response) {
        ByteArrayDataOutput out = begin();
        writeText(out, response.outcome().name());
        out.writeInt(response.entries().size());
        for (KeyEntry entry : response.entries()) {
            FieldBytes.write(out, entry.value());
            out.writeLong(entry.startMs());
            out.writeLong(entry.endMs());
        }
        writeText(out, response.reason());
        return out.toByteArray();
    }

    private static ByteArrayDataOutput begin() {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.writeShort(VERSION);
        return out;
    }

    static KeyRequest readRequest(byte[] message) {
        return read(
                message,
                in -> new KeyRequest(
                        readText(in),
                        in.getInt(),
                        in.getInt(),
                        in.getLong(),
                        new KeyRead(KeyRead.Kind.valueOf(readText(in)), readRequired(in), in.getLong(), in.getLong()),
                        in.hasRemaining() && in.get() == FROM_TASK));
    }

    static KeyResponse readResponse(byte[] message) {
        return read(message, in -> {
            var outcome = KeyResponse.Outcome.valueOf(readText(in));
            List<KeyEntry> entries =
                    readList(in, entry -> new KeyEntry(readRequired(entry), entry.getLong(), entry.getLong()));
            return new KeyResponse(outcome, entries, readText(in));
        });
    }

    private static <T> T read(byte[] message, Function<ByteBuffer, T> fields) {
        try {
            ByteBuffer in = ByteBuffer.wrap(message);
            short version = in.getShort();
            if (version != VERSION) {
                throw new SerializationException("a query message has version " + version + " instead of " + VERSION
                        + ": run the same release on all instances");
            }
            return fields.apply(in);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new SerializationException("a query message of " + message.length + " bytes is malformed", e);
        }
    }
}
