package io.streamwright.log.client;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A sequence of byte arrays, of which the first are on the heap and the rest in a temporary file.
 *
 * <p>One thread adds chunks. Once it has finished, other threads may read them or close the spool.
 */
public final class ChunkSpool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkSpool.class);

    private final List<byte[]> onHeap = new ArrayList<>();
    private final List<Integer> lengthsInFile = new ArrayList<>();
    private @Nullable FileChannel file;

    /** Sends all later chunks to a file in {@code directory}, which is deleted with the spool or the process. */
    public void overflowInto(Path directory) throws IOException {
        if (file == null) {
            Files.createDirectories(directory);
            file = FileChannel.open(
                    Files.createTempFile(directory, "streamwright-transaction", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
    }

    public boolean hasOverflowed() {
        return file != null;
    }

    /** Adds a chunk, which is retained without copying. */
    public void add(byte[] chunk) throws IOException {
        if (file == null) {
            onHeap.add(chunk);
        } else {
            Channels.newOutputStream(file).write(chunk);
            lengthsInFile.add(chunk.length);
        }
    }

    /** Returns the chunks that are not in the file. */
    public List<byte[]> onHeap() {
        return Collections.unmodifiableList(onHeap);
    }

    /** Returns the chunks in order. Can be repeated, but one reader at a time, and no chunk may be added afterwards. */
    public Reader read() {
        return new Reader();
    }

    /** Passes the chunks to {@code consumer}, as {@link #read} returns them. */
    public void forEach(Consumer<byte[]> consumer) throws IOException {
        Reader reader = read();
        for (byte[] chunk = reader.next(); chunk != null; chunk = reader.next()) {
            consumer.accept(chunk);
        }
    }

    /** A position in the spool. */
    public final class Reader {
        private int index;
        private long fileOffset;

        private Reader() {}

        /** Returns the next chunk; null after the last. */
        public byte @Nullable [] next() throws IOException {
            if (index < onHeap.size()) {
                return onHeap.get(index++);
            }
            if (file == null || index == onHeap.size() + lengthsInFile.size()) {
                return null;
            }
            byte[] chunk = new byte[lengthsInFile.get(index++ - onHeap.size())];
            ByteStreams.readFully(Channels.newInputStream(file.position(fileOffset)), chunk);
            fileOffset += chunk.length;
            return chunk;
        }
    }

    @Override
    public void close() {
        if (file != null) {
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("the temporary file of a transaction could not be closed", e);
            }
        }
    }
}
