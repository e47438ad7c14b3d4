package io.streamwright.transaction.committer;

import static io.streamwright.transaction.committer.BufferBudget.MAX_CHUNK_BYTES;

import com.google.common.primitives.Ints;
import io.streamwright.log.GroupCommitSupport.RecordCheck;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.ChunkSpool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * The serialized output and changelog records of one transaction of a task. They are copied into a few large chunks,
 * which cost the garbage collector little, and which continue in a file when the heap budget is used up.
 *
 * <p>The task's thread appends, seals and releases. Once sealed, the content does not change, and committers read it,
 * one at a time.
 */
final class RecordBuffer {
    private static final int FIRST_CHUNK_BYTES = 512;
    private static final int NULL = -1;

    /** Follows the last record of a chunk, if there is room for another. Partitions are numbered from 1. */
    private static final int END_OF_CHUNK = 0;

    private static final int FIXED_RECORD_BYTES = Long.BYTES + 4 * Integer.BYTES;

    private final BufferBudget budget;
    private final Function<TopicPartition, RecordCheck> checks;
    private final ChunkSpool chunks = new ChunkSpool();
    private final Map<TopicPartition, Destination> destinations = new HashMap<>();
    private final List<TopicPartition> partitions = new ArrayList<>();

    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long heapBytes;
    private boolean full;

    RecordBuffer(BufferBudget budget, Function<TopicPartition, RecordCheck> checks) {
        this.budget = budget;
        this.checks = checks;
    }

    /** Copies a record, or throws the reason why the log would reject it. */
    void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        Destination destination = destinations.get(partition);
        RecordCheck check = destination == null ? checks.apply(partition) : destination.check();
        check.check(timestamp, key, value, headers);
        if (destination == null) {
            partitions.add(partition);
            destination = new Destination(partitions.size(), check);
            destinations.put(partition, destination);
        }
        int bytes = FIXED_RECORD_BYTES + length(key) + length(value);
        for (Header header : headers) {
            bytes += 2 * Integer.BYTES + Character.BYTES * header.key().length() + length(header.value());
        }
        if (chunk.remaining() < bytes) {
            startChunk(bytes);
        }
        chunk.putInt(destination.number()).putLong(timestamp);
        put(key);
        put(value);
        chunk.putInt(headers.length);
        for (Header header : headers) {
            put(header.key());
            put(header.value());
        }
    }

    private static int length(byte @Nullable [] field) {
        return field == null ? 0 : field.length;
    }

    private void put(byte @Nullable [] field) {
        if (field == null) {
            chunk.putInt(NULL);
        } else {
            chunk.putInt(field.length).put(field);
        }
    }

    private void put(String text) {
        chunk.putInt(text.length());
        for (int index = 0; index < text.length(); index++) {
            chunk.putChar(text.charAt(index));
        }
    }

    private void startChunk(int minBytes) {
        int bytes = Math.max(minBytes, Ints.constrainToRange(2 * chunk.capacity(), FIRST_CHUNK_BYTES, MAX_CHUNK_BYTES));
        endChunk(heapBytes > MAX_CHUNK_BYTES && budget.mustOverflow(heapBytes));
        chunk = ByteBuffer.wrap(budget.spareChunks().allocate(bytes));
        if (!chunks.hasOverflowed()) {
            budget.grow(heapBytes, bytes);
            heapBytes += bytes;
        }
        full |= budget.isFull(heapBytes);
    }

    private void endChunk(boolean overflows) {
        try {
            if (chunk.position() > 0) {
                if (chunk.remaining() >= FIXED_RECORD_BYTES) {
                    chunk.putInt(chunk.position(), END_OF_CHUNK);
                }
                chunks.add(chunk.array());
            }
            if (overflows) {
                chunks.overflowInto(budget.overflowDirectory());
            }
        } catch (IOException e) {
            throw new KafkaException(
                    "the output of a large transaction cannot be buffered in " + budget.overflowDirectory() + ": " + e,
                    e);
        }
    }

    /** Ends the appending. */
    void seal() {
        endChunk(false);
    }

    boolean isEmpty() {
        return partitions.isEmpty();
    }

    boolean isFull() {
        return full;
    }

    /** Returns whether the records did not fit into the heap budget. */
    boolean isLarge() {
        return chunks.hasOverflowed();
    }

    List<TopicPartition> partitions() {
        return partitions;
    }

    /**
     * Appends the records of the selected partitions to a writer's transaction, and returns their number.
     *
     * <p>Each buffer keeps its order, and their chunks are merged by timestamp. One buffer after another would take the
     * reader of a repartition topic through the same span of time once for each task, so that it would have more windows
     * open, and write and emit the same keys in several transactions.
     */
    static long writeTo(List<RecordBuffer> buffers, TransactionalWriter writer, Predicate<TopicPartition> selected) {
        Queue<Unwritten> earliestFirst = new PriorityQueue<>(
                Comparator.comparingLong(Unwritten::timestamp).thenComparingInt(Unwritten::rank));
        long written = 0;
        try {
            for (int rank = 0; rank < buffers.size(); rank++) {
                queueNext(rank, buffers.get(rank).chunks.read(), earliestFirst);
            }
            for (Unwritten next = earliestFirst.poll(); next != null; next = earliestFirst.poll()) {
                written += buffers.get(next.rank).write(next.chunk, writer, selected);
                queueNext(next.rank, next.rest, earliestFirst);
            }
        } catch (IOException e) {
            throw new KafkaException("the buffered output of a large transaction cannot be read: " + e, e);
        }
        return written;
    }

    private static void queueNext(int rank, ChunkSpool.Reader chunks, Queue<Unwritten> queue) throws IOException {
        byte[] chunk = chunks.next();
        if (chunk != null) {
            queue.add(new Unwritten(rank, ByteBuffer.wrap(chunk), chunks));
        }
    }

    private int write(ByteBuffer in, TransactionalWriter writer, Predicate<TopicPartition> selected) {
        int written = 0;
        while (in.remaining() >= FIXED_RECORD_BYTES) {
            int number = in.getInt();
            if (number == END_OF_CHUNK) {
                break;
            }
            TopicPartition partition = partitions.get(number - 1);
            long timestamp = in.getLong();
            byte[] key = bytes(in);
            byte[] value = bytes(in);
            Header[] headers = headers(in);
            if (selected.test(partition)) {
                writer.append(partition, timestamp, key, value, headers);
                written++;
            }
        }
        return written;
    }

    private static byte @Nullable [] bytes(ByteBuffer in) {
        int length = in.getInt();
        if (length == NULL) {
            return null;
        }
        byte[] field = new byte[length];
        in.get(field);
        return field;
    }

    private static Header[] headers(ByteBuffer in) {
        int count = in.getInt();
        Header[] headers = count == 0 ? LogRecord.NO_HEADERS : new Header[count];
        for (int index = 0; index < count; index++) {
            char[] key = new char[in.getInt()];
            for (int at = 0; at < key.length; at++) {
                key[at] = in.getChar();
            }
            headers[index] = new RecordHeader(new String(key), bytes(in));
        }
        return headers;
    }

    /** Returns the buffer's memory to the budget and deletes its file. A committer that still reads the file fails. */
    void release() {
        budget.release(heapBytes);
        heapBytes = 0;
        chunks.close();
    }

    /** Releases the buffer of a transaction that has committed. No committer reads it again, so its chunks are reused. */
    void recycle() {
        chunks.onHeap().forEach(budget.spareChunks()::recycle);
        release();
    }

    /** The next chunk of the buffer with the index {@code rank}, and those after it. */
    private record Unwritten(int rank, ByteBuffer chunk, ChunkSpool.Reader rest) {
        long timestamp() {
            return chunk.getLong(Integer.BYTES);
        }
    }

    private record Destination(int number, RecordCheck check) {}
}
