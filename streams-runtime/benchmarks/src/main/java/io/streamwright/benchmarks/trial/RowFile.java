package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.AuctionEvent;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;

/** The rows of one side of a {@link PlainJoin}, appended to a file, with a hash index on the heap. Not thread-safe. */
final class RowFile implements AutoCloseable {
    /** A key, a time and an event. */
    private static final int ROW_BYTES = 2 * Long.BYTES + AuctionEvent.BYTES;

    private static final int WRITTEN_ROWS = 1 << 12;

    /** The newest rows, which a join reads most, also stay on the heap. */
    private static final int RECENT_ROWS = 32 * WRITTEN_ROWS;

    private static final int BUCKET_BITS = 22;
    private static final long HASH_MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final RandomAccessFile file;
    private final ByteBuffer recent = ByteBuffer.allocate(RECENT_ROWS * ROW_BYTES);

    /** The number of each bucket's newest row, plus one. */
    private final int[] newest = new int[1 << BUCKET_BITS];

    /** For each row, what {@link #newest} had before it, and above that more bits of its hash. */
    private long[] links = new long[WRITTEN_ROWS];

    private int rows;

    RowFile(Path directory) {
        try {
            Path state = Files.createDirectories(directory.resolve("state"));
            file = new RandomAccessFile(
                    Files.createTempFile(state, "join", ".rows").toFile(), "rw");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void add(long key, long timeMs, byte[] value) {
        recent.position(rows % RECENT_ROWS * ROW_BYTES)
                .putLong(key)
                .putLong(timeMs)
                .put(value);
        links = rows == links.length ? Arrays.copyOf(links, rows + rows / 2) : links;
        long hash = key * HASH_MULTIPLIER;
        links[rows] = (hash << Integer.SIZE) | newest[bucketOf(hash)];
        newest[bucketOf(hash)] = ++rows;
        if (rows % WRITTEN_ROWS == 0) {
            int first = rows - WRITTEN_ROWS;
            try {
                file.seek((long) first * ROW_BYTES);
                file.write(recent.array(), first % RECENT_ROWS * ROW_BYTES, WRITTEN_ROWS * ROW_BYTES);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static int bucketOf(long hash) {
        return (int) (hash >>> (Long.SIZE - BUCKET_BITS));
    }

    /** Passes on the value and time of each row of a key. */
    void forEachOf(long key, ObjLongConsumer<byte[]> action) {
        long hash = key * HASH_MULTIPLIER;
        for (int row = newest[bucketOf(hash)] - 1; row >= 0; row = (int) links[row] - 1) {
            if ((int) (links[row] >>> Integer.SIZE) == (int) hash) {
                ByteBuffer found = read(row);
                if (found.getLong() == key) {
                    long timeMs = found.getLong();
                    byte[] value = new byte[AuctionEvent.BYTES];
                    found.get(value);
                    action.accept(value, timeMs);
                }
            }
        }
    }

    private ByteBuffer read(int row) {
        if (rows - row <= RECENT_ROWS) {
            return recent.slice(row % RECENT_ROWS * ROW_BYTES, ROW_BYTES);
        }
        try {
            byte[] bytes = new byte[ROW_BYTES];
            file.seek((long) row * ROW_BYTES);
            file.readFully(bytes);
            return ByteBuffer.wrap(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
