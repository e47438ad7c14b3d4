package io.streamwright.transaction.committer;

import io.streamwright.log.client.TransactionalWriter;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.apache.kafka.common.KafkaException;

/**
 * The records of several buffers that a committer has yet to append.
 *
 * <p>Each buffer keeps its order, and their chunks are merged by timestamp. One buffer after another would take the reader of a
 * repartition topic through the same span of time once for each task, so that it would have more windows open, and write and emit the
 * same keys in several transactions.
 *
 * <p>Confined to the committer's thread.
 */
final class MergedRecords {
    private final Queue<Ranked> earliestFirst = new PriorityQueue<>(
            Comparator.comparingLong((Ranked next) -> next.buffer.timestamp()).thenComparingInt(Ranked::rank));

    MergedRecords(List<RecordBuffer.Unwritten> buffers) {
        buffers.forEach(buffer -> queueNextChunk(new Ranked(buffer, earliestFirst.size())));
    }

    boolean hasNext() {
        return !earliestFirst.isEmpty();
    }

    /** Appends the selected records of the next chunk, and returns their number. */
    int appendChunk(TransactionalWriter writer) {
        Ranked next = earliestFirst.remove();
        int written = next.buffer.writeChunk(writer);
        queueNextChunk(next);
        return written;
    }

    private void queueNextChunk(Ranked ranked) {
        try {
            if (ranked.buffer.advance()) {
                earliestFirst.add(ranked);
            }
        } catch (IOException e) {
            throw new KafkaException("the buffered output of a large transaction cannot be read: " + e, e);
        }
    }

    private record Ranked(RecordBuffer.Unwritten buffer, int rank) {}
}
