package io.streamwright.savepoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.common.io.Closer;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.log.LogRecord;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.ToLongFunction;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * A file with records of one partition, in the order of the log.
 *
 * <p>A record has its offset (8), timestamp (8), key, value, number of headers (4), and the name and value of each. Byte arrays
 * follow their length (4), which is -1 for null. The {@link Manifest} has the format version and this description.
 *
 * @param number names the file within its directory
 * @param checksum the CRC-32C of the file
 */
record RecordFile(int number, long records, long sizeBytes, long checksum) {
    private static final int BUFFER_BYTES = 32 << 10;

    Path in(Path directory) {
        return path(directory, number);
    }

    private static Path path(Path directory, int number) {
        return directory.resolve(number + ".records");
    }

    void verify(Path directory) {
        try (var in = new CheckedInputStream(Files.newInputStream(in(directory)), new CRC32C())) {
            long found = ByteStreams.exhaust(in);
            if (found != sizeBytes || in.getChecksum().getValue() != checksum) {
                throw new SavepointException(in(directory) + " is damaged, or belongs to another savepoint: "
                        + (found == sizeBytes
                                ? "its checksum differs"
                                : "it has " + found + " bytes instead of " + sizeBytes)
                        + ". Copy the savepoint again");
            }
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    void forEach(Path directory, Consumer<LogRecord> visitor) {
        forFirst(records, directory, visitor);
    }

    void forFirst(long count, Path directory, Consumer<LogRecord> visitor) {
        try (DataInputStream in = open(directory)) {
            for (long left = Math.min(count, records); left > 0; left--) {
                visitor.accept(read(in));
            }
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    /**
     * Passes the records of several files to a visitor, with the index of their file. Each file keeps its order, and no record comes
     * after a higher time than it does in its own file. So a restore takes none for expired that it would have kept.
     */
    static void interleave(
            List<RecordFile> files, Path directory, ToLongFunction<LogRecord> time, ObjIntConsumer<LogRecord> visitor) {
        record Head(int index, DataInputStream in, long number, LogRecord record) {}
        var heads = new PriorityQueue<Head>(Comparator.comparingLong(head -> time.applyAsLong(head.record)));
        int index = 0;
        try (Closer open = Closer.create()) {
            for (int next = 0; next < files.size(); next++) {
                index = next;
                if (files.get(index).records > 0) {
                    DataInputStream in = open.register(files.get(index).open(directory));
                    heads.add(new Head(index, in, 1, read(in)));
                }
            }
            for (Head head = heads.poll(); head != null; head = heads.poll()) {
                index = head.index;
                visitor.accept(head.record, index);
                if (head.number < files.get(index).records) {
                    heads.add(new Head(index, head.in, head.number + 1, read(head.in)));
                }
            }
        } catch (IOException e) {
            throw files.get(index).unreadable(directory, e);
        }
    }

    private DataInputStream open(Path directory) throws IOException {
        return new DataInputStream(new BufferedInputStream(Files.newInputStream(in(directory)), BUFFER_BYTES));
    }

    private static LogRecord read(DataInputStream in) throws IOException {
        return new LogRecord(in.readLong(), in.readLong(), readBytes(in), readBytes(in), readHeaders(in));
    }

    private SavepointException unreadable(Path directory, IOException cause) {
        return new SavepointException(
                "cannot read " + in(directory) + " (" + cause
                        + "). Check its permissions, or copy the whole savepoint again",
                cause);
    }

    private static Header[] readHeaders(DataInputStream in) throws IOException {
        Header[] headers = new Header[in.readInt()];
        for (int index = 0; index < headers.length; index++) {
            headers[index] = new RecordHeader(readText(in), readBytes(in));
        }
        return headers;
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(requireNonNull(readBytes(in)), UTF_8);
    }

    private static byte @Nullable [] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    /** Writes a file. It is open only while a full buffer is appended, so any number can be written at once. */
    static final class Writer {
        private final Path directory;
        private final int number;
        private final CRC32C checksum = new CRC32C();
        private ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        private ByteArrayDataOutput out = ByteStreams.newDataOutput(buffer);
        private long records;
        private long sizeBytes;

        Writer(Path directory, int number) {
            this.directory = directory;
            this.number = number;
        }

        void add(LogRecord record) {
            out.writeLong(record.offset());
            out.writeLong(record.timestamp());
            FieldBytes.write(out, record.key());
            FieldBytes.write(out, record.value());
            FieldBytes.write(out, record.headers());
            records++;
            if (buffer.size() >= BUFFER_BYTES) {
                flush();
            }
        }

        RecordFile finish() {
            flush();
            return new RecordFile(number, records, sizeBytes, checksum.getValue());
        }

        private void flush() {
            byte[] bytes = buffer.toByteArray();
            try {
                Files.write(path(directory, number), bytes, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw unwritable(directory, e);
            }
            checksum.update(bytes);
            sizeBytes += bytes.length;
            buffer = new ByteArrayOutputStream(); // the old one has the size of the largest record
            out = ByteStreams.newDataOutput(buffer);
        }
    }

    static SavepointException unwritable(Path directory, IOException cause) {
        return new SavepointException(
                "cannot write in " + directory + " (" + cause
                        + "), so there is no new savepoint. Free space or choose another directory",
                cause);
    }
}
