package io.streamwright.examples.wordcount;

import io.streamwright.cli.launch.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines of a file as bytes, tracking the position. Lines longer than {@link #MAX_LINE_BYTES} are split
 * between words.
 *
 * <p>Confined to the job's thread.
 */
final class LineSource implements AutoCloseable {
    /** Well below the maximum record size. */
    static final int MAX_LINE_BYTES = 256 << 10;

    private static final int BUFFER_BYTES = 4 * MAX_LINE_BYTES;

    private final Path file;
    private final InputStream input;
    private final CRC32C checksum = new CRC32C();
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int start;
    private int end;
    private boolean inputEnded;
    private long position;
    private int lastByte = '\n';

    LineSource(Path file, InputStream input) {
        this.file = file;
        this.input = input;
    }

    static LineSource open(Path file) throws IOException {
        return new LineSource(file, Files.newInputStream(file));
    }

    /** Returns the position after the last line returned. */
    FilePosition position() {
        return new FilePosition(position, (int) checksum.getValue());
    }

    /**
     * Skips to a previously saved position.
     *
     * @throws UsageException if the content before it has changed, or it now falls inside a word
     */
    void skipTo(FilePosition target) throws IOException {
        while (position < target.bytes() && fill()) {
            consume((int) Math.min(end - start, target.bytes() - position));
        }
        boolean splitsAWord = position > 0 && mayBeInWord(lastByte) && fill() && mayBeInWord(buffer[start]);
        if (!position().equals(target) || splitsAWord) {
            throw new UsageException("file " + file + " has changed since it was counted, in its first "
                    + target.bytes() + " bytes; count it with another data directory");
        }
    }

    /** Returns the next line without its newline, or null at the end of the file. */
    byte @Nullable [] next() throws IOException {
        if (!fill()) {
            return null;
        }
        int limit = Math.min(end, start + MAX_LINE_BYTES);
        int index = start;
        while (index < limit && buffer[index] != '\n') {
            index++;
        }
        if (index == limit && limit - start == MAX_LINE_BYTES) {
            index = lastGap(limit);
        }
        byte[] line = Arrays.copyOfRange(buffer, start, index);
        consume(Math.min(index + 1, end) - start);
        return line;
    }

    /** Returns where the last word within an overlong line ends. */
    private int lastGap(int limit) {
        int index = limit - 1;
        while (mayBeInWord(buffer[index])) {
            if (index == start) {
                throw new UsageException("file " + file + " is not text: at byte " + position
                        + " it has a word of more than " + MAX_LINE_BYTES + " letters");
            }
            index--;
        }
        return index;
    }

    /** A negative byte is part of a character outside ASCII. */
    private static boolean mayBeInWord(int signedByte) {
        return signedByte < 0 || Words.isLetter(signedByte);
    }

    /** Buffers at least a maximum-length line or the rest of the file; returns false if no bytes remain. */
    private boolean fill() throws IOException {
        if (end - start <= MAX_LINE_BYTES && !inputEnded) {
            System.arraycopy(buffer, start, buffer, 0, end - start);
            end -= start;
            start = 0;
            int count = input.readNBytes(buffer, end, buffer.length - end);
            end += count;
            inputEnded = end < buffer.length;
            if (position == 0 && end >= 2 && buffer[0] == (byte) 0xFF && buffer[1] == (byte) 0xFE) {
                throw new UsageException("file " + file + " is UTF-16; save it as UTF-8");
            }
        }
        return start < end;
    }

    private void consume(int count) {
        if (count > 0) {
            checksum.update(buffer, start, count);
            lastByte = buffer[start + count - 1];
            start += count;
            position += count;
        }
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
