package io.streamwright.log.client;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the chunks of a large transaction in a temporary file, which is deleted when it is closed or the process ends.
 *
 * <p>One thread adds chunks. Once it has finished, other threads may read them, one at a time, or close the file.
 */
public final class ChunkFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkFile.class);

    private final SeekableByteChannel file;

    /** Where each chunk starts, and where the last one ends. */
    private final List<Long> bounds = new ArrayList<>(List.of(0L));

    public ChunkFile(Path directory) throws IOException {
        this(Files.newByteChannel(
                Files.createTempFile(Files.createDirectories(directory), "streamwright-transaction", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE));
    }

    /** Takes over an empty file. */
    public ChunkFile(SeekableByteChannel file) {
        this.file = file;
    }

    /** Adds a chunk. A failure adds nothing, so the call can be repeated. */
    public void add(byte[] chunk) throws IOException {
        Channels.newOutputStream(file.position(bounds.getLast())).write(chunk);
        bounds.add(file.position());
    }

    public int count() {
        return bounds.size() - 1;
    }

    public byte[] read(int index) throws IOException {
        long start = bounds.get(index);
        byte[] chunk = new byte[Math.toIntExact(bounds.get(index + 1) - start)];
        ByteStreams.readFully(Channels.newInputStream(file.position(start)), chunk);
        return chunk;
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            LOG.warn("the temporary file of a transaction could not be closed", e);
        }
    }
}
