package io.streamwright.store;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A changelog in a file that outlives a killed process. A transaction is committed once its marker is written. */
final class FileChangelog {
    private static final byte RECORD = 1;
    private static final byte COMMIT = 2;
    private static final byte ABORT = 3;
    private static final int NOTHING = -1;

    private final Path file;
    /** By offset; empty for markers and aborted records. */
    private final List<Optional<Change>> entries = new ArrayList<>();

    /**
     * A change of a row.
     *
     * @param value null deletes it
     * @param timestamp date of the change in ms since the epoch
     */
    record Change(byte[] key, byte @Nullable [] value, long timestamp) {

        /** Returns the key of a store whose keys are text. */
        String keyText() {
            return new String(key, StandardCharsets.UTF_8);
        }

        /** Returns the value of a store whose values are text; null if the row is deleted. */
        @Nullable
        String valueText() {
            return value == null ? null : new String(value, StandardCharsets.UTF_8);
        }
    }

    private FileChangelog(Path file) {
        this.file = file;
    }

    /** Reads the file and cuts off a transaction that was not ended. */
    static FileChangelog open(Path file) throws IOException {
        FileChangelog changelog = new FileChangelog(file);
        if (Files.exists(file)) {
            long length = changelog.read();
            try (RandomAccessFile whole = new RandomAccessFile(file.toFile(), "rw")) {
                whole.setLength(length);
            }
        }
        return changelog;
    }

    private long read() throws IOException {
        long ended = 0;
        long position = 0;
        List<Optional<Change>> transaction = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            while (true) {
                byte kind = in.readByte();
                position++;
                if (kind == RECORD) {
                    byte[] key = bytes(in);
                    byte[] value = bytes(in);
                    long timestamp = in.readLong();
                    position += 2 * Integer.BYTES + length(key) + length(value) + Long.BYTES;
                    transaction.add(Optional.of(new Change(Objects.requireNonNull(key), value, timestamp)));
                } else {
                    for (Optional<Change> change : transaction) {
                        entries.add(kind == COMMIT ? change : Optional.empty());
                    }
                    entries.add(Optional.empty());
                    transaction.clear();
                    ended = position;
                }
            }
        } catch (EOFException e) {
            return ended;
        }
    }

    private static byte @Nullable [] bytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length == NOTHING) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static void write(byte @Nullable [] bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes == null ? NOTHING : bytes.length);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    List<Optional<Change>> entries() {
        return entries;
    }

    /** Returns the entries before an offset, which may be past the last one. */
    List<Optional<Change>> entries(long endOffset) {
        return entries.subList(0, (int) Math.min(endOffset, entries.size()));
    }

    /** Appends a transaction with its marker; returns the offset after its last record. */
    long append(List<Change> changes, boolean commits) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (Change change : changes) {
            out.writeByte(RECORD);
            write(change.key, out);
            write(change.value, out);
            out.writeLong(change.timestamp);
            entries.add(commits ? Optional.of(change) : Optional.empty());
        }
        out.writeByte(commits ? COMMIT : ABORT);
        long behindLastRecord = entries.size();
        entries.add(Optional.empty());
        try (RandomAccessFile whole = new RandomAccessFile(file.toFile(), "rw")) {
            whole.seek(whole.length());
            whole.write(bytes.toByteArray());
        }
        return behindLastRecord;
    }
}
