package io.streamwright.transaction.committer;

import com.google.common.primitives.Ints;
import io.streamwright.log.LogRecord;
import io.streamwright.transaction.Offer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.apache.kafka.common.TopicPartition;

/**
 * An {@link Offer} as an index into the chunks of a {@link RecordBuffer}.
 *
 * <p>The writer's thread builds it before the commit is queued. Afterwards it is guarded by its own lock, so that no
 * reader is left in a chunk that is used again.
 */
final class BufferedOffer implements Offer {
    private final TopicPartition partition;
    private final long firstTimestamp;

    /** For each record, the number of its chunk and the position of its timestamp. */
    private int[] places = new int[4];

    private int size;
    private long afterOffset;
    private List<byte[]> chunks = List.of();
    private boolean isAccepted;
    private boolean isSent;
    private int leftOut;

    BufferedOffer(TopicPartition partition, long firstTimestamp) {
        this.partition = partition;
        this.firstTimestamp = firstTimestamp;
    }

    void add(int chunk, int position) {
        places = Ints.ensureCapacity(places, 2 * size + 2, places.length);
        places[2 * size] = chunk;
        places[2 * size + 1] = position;
        size++;
    }

    void removeLast() {
        size--;
    }

    void seal(List<byte[]> ofBuffer, long writtenOffset) {
        chunks = ofBuffer;
        afterOffset = writtenOffset;
    }

    TopicPartition partition() {
        return partition;
    }

    @Override
    public long afterOffset() {
        return afterOffset;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long firstTimestamp() {
        return firstTimestamp;
    }

    @Override
    public synchronized List<LogRecord> read(int first, int maxRecords) {
        int count = chunks.isEmpty() ? 0 : Math.min(maxRecords, size - first);
        List<LogRecord> records = new ArrayList<>(count);
        ByteBuffer in = null;
        for (int index = first; index < first + count; index++) {
            if (in == null || places[2 * index] != places[2 * index - 2]) {
                in = ByteBuffer.wrap(chunks.get(places[2 * index]));
            }
            in.position(places[2 * index + 1]);
            records.add(new LogRecord(
                    NO_OFFSET, in.getLong(), RecordFields.bytes(in), RecordFields.bytes(in), RecordFields.headers(in)));
        }
        return records;
    }

    synchronized void accepted() {
        isAccepted = true;
    }

    synchronized void sentWithout(int records) {
        isSent = true;
        leftOut = records;
    }

    @Override
    public synchronized boolean isSentWhole() {
        return isSent && leftOut == 0;
    }

    /** Returns the part of the records that the reader has managed to take; empty if it has not tried. */
    synchronized OptionalDouble partTaken() {
        return isAccepted ? OptionalDouble.of((double) leftOut / size) : OptionalDouble.empty();
    }

    synchronized void withdraw() {
        chunks = List.of();
    }
}
