package io.streamwright.log.embedded.socket;

import com.google.common.primitives.Ints;
import io.streamwright.loop.Clock;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes frames on a socket, with deadlines. A frame is a four-byte length followed by that many bytes.
 *
 * <p>For use by one thread at a time. Any thread may close it, which fails a call in progress.
 */
final class FrameChannel implements Closeable {
    static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);

    private static final Logger LOG = LoggerFactory.getLogger(FrameChannel.class);

    /**
     * The maximum size of one socket read or write. It bounds the JDK's native buffer per thread, which grows to the
     * thread's largest transfer.
     */
    private static final int TRANSFER_BYTES = 64 << 10;

    private final SocketChannel channel;
    private final Selector selector;
    private final SelectionKey key;

    /**
     * Wraps a socket channel and makes it non-blocking. The channel is closed with this object, or at once if this
     * constructor throws.
     */
    FrameChannel(SocketChannel channel) throws IOException {
        this.channel = channel;
        try {
            channel.configureBlocking(false);
            this.selector = Selector.open();
        } catch (IOException failure) {
            closeOrWarn(channel);
            throw failure;
        }
        try {
            // Register before other threads see this object: Selector.close() throws an NPE if it races with
            // register().
            this.key = channel.register(selector, 0);
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    /** Reads the length of the next frame, whose content {@link #read} then returns. */
    int readLength(int maxBytes, Duration timeout) throws IOException {
        int length = Ints.fromByteArray(read(Integer.BYTES, timeout));
        if (length < 0 || length > maxBytes) {
            throw new ProtocolException("a frame of " + length + " bytes; the limit is " + maxBytes);
        }
        return length;
    }

    byte[] read(int length, Duration timeout) throws IOException {
        byte[] bytes = new byte[length];
        transfer(bytes, SelectionKey.OP_READ, timeout);
        return bytes;
    }

    void write(byte[] frame, Duration timeout) throws IOException {
        transfer(Ints.toByteArray(frame.length), SelectionKey.OP_WRITE, timeout);
        transfer(frame, SelectionKey.OP_WRITE, timeout);
    }

    private void transfer(byte[] bytes, int operation, Duration timeout) throws IOException {
        long startNanos = Clock.system().nanoTime();
        int done = 0;
        while (done < bytes.length) {
            ByteBuffer part = ByteBuffer.wrap(bytes, done, Math.min(TRANSFER_BYTES, bytes.length - done));
            int count = operation == SelectionKey.OP_READ ? channel.read(part) : channel.write(part);
            if (count < 0) {
                throw new EOFException("the connection was closed");
            }
            if (count == 0) {
                await(operation, timeout.minusNanos(Clock.system().nanoTime() - startNanos));
            }
            done += count;
        }
    }

    private void await(int operation, Duration remaining) throws IOException {
        if (remaining.isNegative()) {
            throw new SocketTimeoutException("the other process has stalled");
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted while waiting for the other process");
        }
        try {
            key.interestOps(operation);
            selector.select(_ -> {}, remaining.toMillis() + 1);
        } catch (ClosedSelectorException | CancelledKeyException closed) {
            throw new IOException("the connection was closed", closed);
        }
    }

    @Override
    public void close() {
        closeOrWarn(selector);
        closeOrWarn(channel);
    }

    /** Closes a resource and only logs a failure. For resources whose failure to close loses no needed data. */
    static void closeOrWarn(Closeable resource) {
        try {
            resource.close();
        } catch (IOException failure) {
            LOG.warn("could not close {}", resource, failure);
        }
    }
}
