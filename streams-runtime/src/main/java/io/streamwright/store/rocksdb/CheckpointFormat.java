package io.streamwright.store.rocksdb;

import io.streamwright.errors.ProcessorStateException;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.TimeMarks;
import io.streamwright.store.committed.TimeMarks.Mark;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a {@link Checkpoint}, the record of when a store was last up to date with its changelog, for RocksDB.
 *
 * <p>The fields are format version (1 byte), topic id (16), time (8), end offset (8) and partition time (8). The value
 * is stored beside the {@link StorePosition} under a key of its own, which releases without checkpoints ignore.
 *
 * <p>Its marks have a further key, for the same reason: topic id (16), expired offset (8), and offset (8) and time (8) of
 * each mark. A release that ignores them may rebuild the store from another topic, which their own topic id reveals.
 * A revision (8) other than 0 has a key too.
 */
final class CheckpointFormat {
    private static final byte FORMAT = 1;
    private static final int BYTES = 1 + 5 * Long.BYTES;

    private CheckpointFormat() {}

    static byte[] key(String store) {
        return ("\0checkpoint " + store).getBytes(StandardCharsets.UTF_8);
    }

    static byte[] encode(Checkpoint checkpoint) {
        return ByteBuffer.allocate(BYTES)
                .put(FORMAT)
                .putLong(checkpoint.topicId().getMostSignificantBits())
                .putLong(checkpoint.topicId().getLeastSignificantBits())
                .putLong(checkpoint.timeMs())
                .putLong(checkpoint.endOffset())
                .putLong(checkpoint.partitionTime())
                .array();
    }

    static byte[] revisionKey(String store) {
        return ("\0revision " + store).getBytes(StandardCharsets.UTF_8);
    }

    static byte[] marksKey(String store) {
        return ("\0marks " + store).getBytes(StandardCharsets.UTF_8);
    }

    static byte[] encodeMarks(Checkpoint checkpoint) {
        List<Mark> marks = checkpoint.marks().marks();
        ByteBuffer out = ByteBuffer.allocate((3 + 2 * marks.size()) * Long.BYTES)
                .putLong(checkpoint.topicId().getMostSignificantBits())
                .putLong(checkpoint.topicId().getLeastSignificantBits())
                .putLong(checkpoint.marks().expiredOffset());
        marks.forEach(mark -> out.putLong(mark.endOffset()).putLong(mark.timeMs()));
        return out.array();
    }

    static Checkpoint decode(String store, byte[] bytes, byte @Nullable [] marks) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length != BYTES || in.get() != FORMAT) {
            throw new ProcessorStateException("the checkpoint of store " + store
                    + " has an unknown format: run the version that wrote the state");
        }
        var topicId = new Uuid(in.getLong(), in.getLong());
        return new Checkpoint(
                topicId,
                in.getLong(),
                in.getLong(),
                in.getLong(),
                marks == null ? TimeMarks.NONE : decodeMarks(ByteBuffer.wrap(marks), topicId));
    }

    private static TimeMarks decodeMarks(ByteBuffer in, Uuid topicId) {
        if (!new Uuid(in.getLong(), in.getLong()).equals(topicId)) {
            return TimeMarks.NONE;
        }
        long expiredOffset = in.getLong();
        List<Mark> marks = new ArrayList<>();
        while (in.hasRemaining()) {
            marks.add(new Mark(in.getLong(), in.getLong()));
        }
        return new TimeMarks(expiredOffset, marks);
    }
}
