package io.streamwright.store.snapshot;

import static io.streamwright.bytes.FieldBytes.readList;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.TimeMarks;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * Describes a snapshot. It is uploaded last, so a snapshot without one does not exist.
 *
 * <p>In bytes: topic id (16); time, end offset, partition time and expired offset (8 each); number of marks (4), with offset
 * and time (8 each); number of tables (4), with part (4), size and CRC-32C (8 each); number of rows (8), which earlier
 * releases neither write nor read; and a CRC-32C (8) of the snapshot's name and all of that.
 * The name has the format version, and a snapshot is valid under no other name.
 *
 * @param position the first changelog offset that the snapshot lacks
 * @param checkpoint when the store was last known to be up to date
 * @param tables the files with the entries, in key order within each part
 * @param rows the number of entries in part 0; 0 in the snapshots of earlier releases
 */
public record SnapshotManifest(long position, Checkpoint checkpoint, List<Table> tables, long rows) {
    static final int VERSION = 1;

    /** Enough for a store partition of 50 TB. */
    static final int MAX_BYTES = 16 << 20;

    public SnapshotManifest {
        tables = List.copyOf(tables);
    }

    byte[] toBytes(SnapshotName name) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.writeLong(checkpoint.topicId().getMostSignificantBits());
        out.writeLong(checkpoint.topicId().getLeastSignificantBits());
        out.writeLong(checkpoint.timeMs());
        out.writeLong(checkpoint.endOffset());
        out.writeLong(checkpoint.partitionTime());
        out.writeLong(checkpoint.marks().expiredOffset());
        out.writeInt(checkpoint.marks().marks().size());
        for (TimeMarks.Mark mark : checkpoint.marks().marks()) {
            out.writeLong(mark.endOffset());
            out.writeLong(mark.timeMs());
        }
        out.writeInt(tables.size());
        for (Table table : tables) {
            out.writeInt(table.part());
            out.writeLong(table.sizeBytes());
            out.writeLong(table.checksum());
        }
        out.writeLong(rows);
        out.writeLong(checksum(name, ByteBuffer.wrap(out.toByteArray())));
        return out.toByteArray();
    }

    static SnapshotManifest of(SnapshotName name, byte[] bytes) throws DamagedSnapshotException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int end = bytes.length - Long.BYTES;
        if (end < 0 || in.getLong(end) != checksum(name, in.slice(0, end))) {
            throw new DamagedSnapshotException(name.manifest() + " has a wrong checksum");
        }
        var checkpoint = new Checkpoint(
                new Uuid(in.getLong(), in.getLong()),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new TimeMarks(in.getLong(), readList(in, mark -> new TimeMarks.Mark(mark.getLong(), mark.getLong()))));
        return new SnapshotManifest(
                name.position(),
                checkpoint,
                readList(in, table -> new Table(table.getInt(), table.getLong(), table.getLong())),
                in.position() < end ? in.getLong() : 0);
    }

    private static long checksum(SnapshotName name, ByteBuffer content) {
        var checksum = new CRC32C();
        checksum.update(name.toString().getBytes(UTF_8));
        checksum.update(content);
        return checksum.getValue();
    }

    /**
     * A file of sorted entries.
     *
     * @param part 0 for the store's rows, and higher for its indexes
     */
    public record Table(int part, long sizeBytes, long checksum) {}
}
