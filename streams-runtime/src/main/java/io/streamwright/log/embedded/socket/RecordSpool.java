package io.streamwright.log.embedded.socket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.log.client.ChunkFile;
import io.streamwright.log.client.TransactionalWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * The records of one transaction, encoded as arguments of {@link Request#APPEND}. A large transaction overflows into a
 * temporary file. Not thread-safe.
 */
public final class RecordSpool implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int MAX_RECORD_BYTES = Request.MAX_BYTES - 2 * CHUNK_BYTES;
    private static final long MEMORY_BYTES = 16 << 20;

    private final List<byte[]> onHeap = new ArrayList<>();
    private @Nullable ChunkFile overflow;
    private Encoder chunk = new Encoder();
    private long sizeBytes;

    /**
     * Adds a record.
     *
     * @throws RecordTooLargeException if it does not fit into a request; nothing was added
     */
    public void add(
            TopicPartition partition, long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers)
            throws IOException {
        long bytes = length(key) + length(value);
        for (Header header : headers) {
            bytes += length(header.key().getBytes(UTF_8)) + length(header.value());
        }
        if (bytes > MAX_RECORD_BYTES) {
            throw new RecordTooLargeException("a record for partition " + partition + " has " + bytes
                    + " bytes; a process that does not own the log can write at most " + MAX_RECORD_BYTES);
        }
        if (chunk.sizeBytes() >= CHUNK_BYTES) {
            store(chunk.toBytes());
            chunk = new Encoder();
        }
        LogCodecs.PARTITION.write(chunk, partition);
        chunk.writeLong(timestamp);
        chunk.writeBytes(key);
        chunk.writeBytes(value);
        LogCodecs.HEADERS.write(chunk, headers);
    }

    private static long length(byte @Nullable [] field) {
        return (long) Integer.BYTES + (field == null ? 0 : field.length);
    }

    private void store(byte[] bytes) throws IOException {
        if (sizeBytes < MEMORY_BYTES) {
            onHeap.add(bytes);
            sizeBytes += bytes.length;
            return;
        }
        if (overflow == null) {
            overflow = new ChunkFile(Path.of(System.getProperty("java.io.tmpdir")));
        }
        overflow.add(bytes);
    }

    public boolean isEmpty() {
        return chunk.sizeBytes() == 0;
    }

    /**
     * Passes the buffered records to {@code consumer} in order, as one encoded byte array per append request. Can be
     * repeated, but no record may be added afterwards.
     */
    public void forEachChunk(Consumer<byte[]> consumer) throws IOException {
        onHeap.forEach(consumer);
        for (int index = 0; overflow != null && index < overflow.count(); index++) {
            consumer.accept(overflow.read(index));
        }
        consumer.accept(chunk.toBytes());
    }

    /** Decodes the records of one append request, {@code chunk}, and appends them to the writer's open transaction. */
    static void appendChunk(byte[] chunk, TransactionalWriter writer) {
        Decoder in = Decoder.ofRequest(chunk);
        while (in.hasRemaining()) {
            writer.append(
                    LogCodecs.PARTITION.read(in),
                    in.readLong(),
                    in.readNullableBytes(),
                    in.readNullableBytes(),
                    LogCodecs.HEADERS.read(in));
        }
    }

    @Override
    public void close() {
        if (overflow != null) {
            overflow.close();
        }
    }
}
