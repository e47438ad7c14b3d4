package io.streamwright.transaction.committer;

import static io.streamwright.transaction.committer.BufferBudget.MAX_CHUNK_BYTES;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Ints;
import io.streamwright.log.GroupCommitSupport.RecordCheck;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.client.ChunkSpool;
import io.streamwright.transaction.Offer;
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

    /** Follows the last record of a chunk, if there is room for another. Partitions are numbered from 1. */
    private static final int END_OF_CHUNK = 0;

    /** The number of the partition, and the timestamp. */
    private static final int PREFIX_BYTES = Integer.BYTES + Long.BYTES;

    private static final int FIXED_RECORD_BYTES = PREFIX_BYTES + RecordFields.MIN_BYTES;

    private final BufferBudget budget;
    private final Function<TopicPartition, RecordCheck> checks;
    private final OfferedTopics offeredTopics;
    private final ChunkSpool chunks = new ChunkSpool();
    private final Map<TopicPartition, Destination> destinations = new HashMap<>();
    private final List<TopicPartition> partitions = new ArrayList<>();

    private final List<BufferedOffer> offers = new ArrayList<>();
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private int endedChunks;
    private int offeredRecords;
    private long heapBytes;
    private boolean full;

    RecordBuffer(BufferBudget budget, Function<TopicPartition, RecordCheck> checks, OfferedTopics offeredTopics) {
        this.offeredTopics = offeredTopics;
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
            destination = new Destination(partitions.size(), check, offerFor(partition, timestamp));
            destinations.put(partition, destination);
        }
        int bytes = PREFIX_BYTES + RecordFields.sizeOf(key, value, headers);
        if (chunk.remaining() < bytes) {
            startChunk(bytes);
        }
        chunk.putInt(destination.number());
        if (destination.offer != null && !isLarge()) {
            destination.offer.add(endedChunks, chunk.position());
            offeredRecords++;
        }
        RecordFields.put(chunk.putLong(timestamp), key, value, headers);
    }

    private @Nullable BufferedOffer offerFor(TopicPartition partition, long timestamp) {
        if (!offeredTopics.includes(partition)) {
            return null;
        }
        var offer = new BufferedOffer(partition, timestamp);
        offers.add(offer);
        return offer;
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
                endedChunks++;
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
        offers.removeIf(offer -> !seal(offer));
    }

    private boolean seal(BufferedOffer offer) {
        Long writtenOffset = offeredTopics.writtenOffset(offer.partition());
        if (writtenOffset == null || isLarge()) {
            return false;
        }
        offer.seal(chunks.onHeap(), writtenOffset);
        return true;
    }

    /** Returns what local readers may take from the sealed buffer. */
    List<BufferedOffer> offers() {
        return offers;
    }

    /** Returns the number of records for the {@link OfferedTopics}. */
    int offeredRecords() {
        return offeredRecords;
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
     *
     * @param taken how many records to leave out at the start of each offer
     */
    static long writeTo(
            List<RecordBuffer> buffers,
            Map<Offer, Integer> taken,
            TransactionalWriter writer,
            Predicate<TopicPartition> selected) {
        Queue<Unwritten> earliestFirst = new PriorityQueue<>(
                Comparator.comparingLong(Unwritten::timestamp).thenComparingInt(Unwritten::rank));
        List<int[]> toLeaveOut =
                buffers.stream().map(buffer -> buffer.leaveOut(taken)).toList();
        long written = 0;
        try {
            for (int rank = 0; rank < buffers.size(); rank++) {
                queueNext(rank, buffers.get(rank).chunks.read(), earliestFirst);
            }
            for (Unwritten next = earliestFirst.poll(); next != null; next = earliestFirst.poll()) {
                written += buffers.get(next.rank).write(next.chunk, toLeaveOut.get(next.rank), writer, selected);
                queueNext(next.rank, next.rest, earliestFirst);
            }
        } catch (IOException e) {
            throw new KafkaException("the buffered output of a large transaction cannot be read: " + e, e);
        }
        return written;
    }

    /** Returns how many records are not written, by the number of their partition. */
    private int[] leaveOut(Map<Offer, Integer> taken) {
        int[] counts = new int[partitions.size() + 1];
        for (BufferedOffer offer : offers) {
            int count = taken.getOrDefault(offer, 0);
            counts[requireNonNull(destinations.get(offer.partition())).number] = count;
            offer.sentWithout(count);
        }
        return counts;
    }

    private static void queueNext(int rank, ChunkSpool.Reader chunks, Queue<Unwritten> queue) throws IOException {
        byte[] chunk = chunks.next();
        if (chunk != null) {
            queue.add(new Unwritten(rank, ByteBuffer.wrap(chunk), chunks));
        }
    }

    private int write(ByteBuffer in, int[] toLeaveOut, TransactionalWriter writer, Predicate<TopicPartition> selected) {
        int written = 0;
        while (in.remaining() >= FIXED_RECORD_BYTES) {
            int number = in.getInt();
            if (number == END_OF_CHUNK) {
                break;
            }
            TopicPartition partition = partitions.get(number - 1);
            long timestamp = in.getLong();
            if (toLeaveOut[number]-- > 0 || !selected.test(partition)) {
                RecordFields.skipAll(in);
            } else {
                writer.append(
                        partition, timestamp, RecordFields.bytes(in), RecordFields.bytes(in), RecordFields.headers(in));
                written++;
            }
        }
        return written;
    }

    /** Returns the buffer's memory to the budget and deletes its file. A committer that still reads the file fails. */
    void release() {
        offers.forEach(BufferedOffer::withdraw);
        budget.release(heapBytes);
        heapBytes = 0;
        chunks.close();
    }

    /** Releases the buffer of a transaction that has committed. No committer reads it again, so its chunks are reused. */
    void recycle() {
        release();
        chunks.onHeap().forEach(budget.spareChunks()::recycle);
    }

    /** The next chunk of the buffer with the index {@code rank}, and those after it. */
    private record Unwritten(int rank, ByteBuffer chunk, ChunkSpool.Reader rest) {
        long timestamp() {
            return chunk.getLong(Integer.BYTES);
        }
    }

    private record Destination(
            int number, RecordCheck check, @Nullable BufferedOffer offer) {}
}
