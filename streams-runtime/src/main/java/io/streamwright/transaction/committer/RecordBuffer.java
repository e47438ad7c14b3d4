package io.streamwright.transaction.committer;

import static io.streamwright.transaction.committer.BufferBudget.MAX_CHUNK_BYTES;

import io.streamwright.log.client.ChunkFile;
import io.streamwright.log.client.GroupCommitSupport.RecordCheck;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.processor.TaskId;
import io.streamwright.store.disk.WaitingWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * The serialized output and changelog records of one transaction of a task. They are copied into a few large chunks,
 * which cost the garbage collector little, and which continue in a file when the heap budget is used up. On a full disk, the task waits for space.
 *
 * <p>The task's thread appends, seals and releases. Once sealed, the content does not change, and committers read it,
 * one at a time.
 *
 * <p>A record is copied three times after it is serialized: into its task's buffer, into the arrays that
 * {@code KafkaProducer.send} takes, and into the producer's batch. The first copy is needed because a serializer may
 * reuse its array. The second lets the buffer consist of a few large chunks, which cost the garbage collector little. A
 * committer pauses briefly when it is far ahead of the acknowledgements ({@code SendWindow}), because the producer
 * holds several objects for each waiting record.
 */
class RecordBuffer {
    private static final int FIRST_CHUNK_BYTES = 512;

    /** Follows the last record of a chunk, if there is room for another. Partitions are numbered from 1. */
    private static final int END_OF_CHUNK = 0;

    /** The number of the partition, and the timestamp. */
    private static final int PREFIX_BYTES = Integer.BYTES + Long.BYTES;

    private static final int FIXED_RECORD_BYTES = PREFIX_BYTES + RecordFields.MIN_BYTES;

    private final TaskId task;
    private final BufferBudget budget;
    private final Function<TopicPartition, RecordCheck> checks;
    private final Map<TopicPartition, Integer> numbers = new HashMap<>();
    private final List<RecordCheck> checksByNumber = new ArrayList<>();

    /** The partitions that have records, in the order of their numbers. */
    final List<TopicPartition> partitions = new ArrayList<>();

    /** The ended chunks that are on the heap. */
    final List<byte[]> chunks = new ArrayList<>();

    /** The chunks after those; null while the heap budget lasts. */
    private @Nullable ChunkFile overflow;

    /** The number of records. */
    int count;

    /** Whether the buffer has used up its share of the budget. */
    boolean isFull;

    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long heapBytes;

    RecordBuffer(TaskId task, BufferBudget budget, Function<TopicPartition, RecordCheck> checks) {
        this.task = task;
        this.budget = budget;
        this.checks = checks;
    }

    /** Copies a record, or throws the reason why the log would reject it. Returns the position of its timestamp in its chunk. */
    int append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        Integer number = numbers.get(partition);
        RecordCheck check = number == null ? checks.apply(partition) : checksByNumber.get(number - 1);
        check.check(timestamp, key, value, headers);
        if (number == null) {
            partitions.add(partition);
            checksByNumber.add(check);
            number = partitions.size();
            numbers.put(partition, number);
        }
        int bytes = PREFIX_BYTES + RecordFields.maxSizeOf(key, value, headers);
        if (chunk.remaining() < bytes) {
            startChunk(bytes);
        }
        int position = chunk.putInt(number).position();
        RecordFields.put(chunk.putLong(timestamp), key, value, headers);
        count++;
        return position;
    }

    /**
     * Returns the step that undoes the next {@link #append}, unless that makes the buffer {@linkplain #isLarge large}. A chunk that
     * it drops counts against the budget until the buffer is released.
     */
    Runnable undoOfAppend(TopicPartition partition) {
        ByteBuffer oldChunk = chunk;
        int position = chunk.position();
        int endedChunks = chunks.size();
        int knownPartitions = partitions.size();
        int oldCount = count;
        return () -> {
            count = oldCount;
            chunk = oldChunk.position(position);
            chunks.subList(endedChunks, chunks.size()).clear();
            if (partitions.size() > knownPartitions) {
                partitions.remove(knownPartitions);
                checksByNumber.remove(knownPartitions);
                numbers.remove(partition);
            }
        };
    }

    private void startChunk(int minBytes) {
        int bytes = Math.max(minBytes, Math.clamp(2L * chunk.capacity(), FIRST_CHUNK_BYTES, MAX_CHUNK_BYTES));
        endChunk(heapBytes > MAX_CHUNK_BYTES && budget.mustOverflow(heapBytes));
        chunk = ByteBuffer.wrap(budget.spareChunks.allocate(bytes));
        if (overflow == null) {
            budget.grow(heapBytes, bytes);
            heapBytes += bytes;
        }
        isFull |= budget.isFull(heapBytes) || budget.takesTooLong(count);
    }

    private void endChunk(boolean overflows) {
        try {
            if (chunk.position() > 0) {
                if (chunk.remaining() >= FIXED_RECORD_BYTES) {
                    chunk.putInt(chunk.position(), END_OF_CHUNK);
                }
                ChunkFile file = overflow;
                if (file == null) {
                    chunks.add(chunk.array());
                } else {
                    diskWrite().run(() -> file.add(chunk.array()));
                }
            }
            if (overflows && overflow == null) {
                diskWrite().run(() -> overflow = createFile());
            }
        } catch (IOException e) {
            throw new KafkaException(
                    "the output of a large transaction cannot be buffered in " + budget.overflowDirectory() + ": " + e,
                    e);
        }
    }

    private WaitingWrite diskWrite() {
        return new WaitingWrite(budget.overflowDirectory().resolve(task.toString()));
    }

    ChunkFile createFile() throws IOException {
        return new ChunkFile(budget.overflowDirectory());
    }

    /** Ends the appending. */
    void seal() {
        endChunk(false);
    }

    /** Returns whether the records did not fit into the heap budget. */
    final boolean isLarge() {
        return overflow != null;
    }

    /** Starts reading the sealed records. {@code selected} is asked once for each, in their order. */
    final Unwritten read(Predicate<TopicPartition> selected) {
        return new Unwritten(selected);
    }

    /** Returns the buffer's memory to the budget and deletes its file. A committer that still reads the file fails. */
    void release() {
        budget.release(heapBytes);
        heapBytes = 0;
        if (overflow != null) {
            overflow.close();
        }
    }

    /** Releases the buffer of a transaction that has committed. No committer reads it again, so its chunks are reused. */
    final void recycle() {
        release();
        chunks.forEach(budget.spareChunks::recycle);
    }

    /** The chunks that a committer has yet to write. */
    final class Unwritten {
        private final Predicate<TopicPartition> selected;
        private int nextChunk;
        private ByteBuffer in = ByteBuffer.allocate(0);

        private Unwritten(Predicate<TopicPartition> selected) {
            this.selected = selected;
        }

        /** Moves to the next chunk, and returns whether there is one. */
        boolean advance() throws IOException {
            int inFile = nextChunk - chunks.size();
            if (inFile < 0) {
                in = ByteBuffer.wrap(chunks.get(nextChunk));
            } else if (overflow != null && inFile < overflow.count()) {
                in = ByteBuffer.wrap(overflow.read(inFile));
            } else {
                return false;
            }
            nextChunk++;
            return true;
        }

        long timestamp() {
            return in.getLong(Integer.BYTES);
        }

        int writeChunk(TransactionalWriter writer) {
            int written = 0;
            while (in.remaining() >= FIXED_RECORD_BYTES) {
                int number = in.getInt();
                if (number == END_OF_CHUNK) {
                    break;
                }
                TopicPartition partition = partitions.get(number - 1);
                long timestamp = in.getLong();
                if (selected.test(partition)) {
                    writer.append(
                            partition,
                            timestamp,
                            RecordFields.bytes(in),
                            RecordFields.bytes(in),
                            RecordFields.headers(in));
                    written++;
                } else {
                    RecordFields.skipAll(in);
                }
            }
            return written;
        }
    }
}
