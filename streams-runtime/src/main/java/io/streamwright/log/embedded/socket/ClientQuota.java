package io.streamwright.log.embedded.socket;

import io.streamwright.loop.Clock;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Limits the socket server's connections and the memory for their requests and responses. When either runs out, the
 * client that has kept the server waiting longest is disconnected, so stalled clients cannot lock others out. An idle
 * client reconnects by itself.
 *
 * <p>Thread-safe: guarded by {@code this}.
 */
final class ClientQuota {
    static final int MAX_CONNECTIONS = 128;

    /**
     * The size up to which a request or response needs no memory reservation. Larger ones, across all connections,
     * share a budget of {@link #SHARED_BYTES}.
     */
    private static final int SMALL_FRAME_BYTES = 128 << 10;

    private static final int SHARED_BYTES = Request.MAX_BYTES;
    private static final long STALLED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long RECHECK_MS = 50;

    private final Map<FrameChannel, Usage> clients = new HashMap<>();
    private boolean closed;

    /**
     * Registers a new connection. At the connection limit, first disconnects a stalled client or waits for one to
     * leave.
     */
    synchronized void admit(FrameChannel client) throws IOException {
        while (clients.size() >= MAX_CONNECTIONS) {
            evictOrWait(_ -> true);
        }
        if (closed) {
            throw new ClosedChannelException();
        }
        clients.put(client, new Usage());
    }

    /**
     * Reserves memory for a request or response of {@code frameBytes}, blocking until it is available. Then starts
     * timing the client, which counts as stalled if it takes too long to send or receive it.
     */
    synchronized void transferring(FrameChannel client, int frameBytes) throws IOException {
        executing(client);
        usage(client).sharedBytes = 0;
        int bytes = frameBytes <= SMALL_FRAME_BYTES ? 0 : Math.min(frameBytes, SHARED_BYTES);
        while (bytes > 0
                && clients.values().stream()
                                        .mapToInt(usage -> usage.sharedBytes)
                                        .sum()
                                + bytes
                        > SHARED_BYTES) {
            evictOrWait(usage -> usage.sharedBytes > 0);
        }
        Usage usage = usage(client);
        usage.sharedBytes = bytes;
        usage.isWaiting = true;
        usage.sinceNanos = Clock.system().nanoTime();
        notifyAll();
    }

    /**
     * Records that the server is working on the client's request, so that the client is not disconnected as stalled.
     */
    synchronized void executing(FrameChannel client) throws IOException {
        usage(client).isWaiting = false;
    }

    private Usage usage(FrameChannel client) throws IOException {
        Usage usage = clients.get(client);
        if (usage == null) {
            throw new ClosedChannelException();
        }
        return usage;
    }

    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private void evictOrWait(Predicate<Usage> isCandidate) {
        Optional<FrameChannel> stalled = clients.entrySet().stream()
                .filter(client -> client.getValue().isStalled() && isCandidate.test(client.getValue()))
                .min(Comparator.comparingLong(client -> client.getValue().sinceNanos))
                .map(Map.Entry::getKey);
        if (stalled.isPresent()) {
            disconnect(stalled.get());
            return;
        }
        try {
            wait(RECHECK_MS);
        } catch (InterruptedException interrupt) {
            throw new InterruptException(interrupt);
        }
    }

    synchronized void disconnect(FrameChannel client) {
        clients.remove(client);
        client.close();
        notifyAll();
    }

    /** Disconnects all clients and admits no more. */
    synchronized void close() {
        closed = true;
        List.copyOf(clients.keySet()).forEach(this::disconnect);
    }

    private static final class Usage {
        private int sharedBytes;
        private boolean isWaiting;
        private long sinceNanos;

        boolean isStalled() {
            return isWaiting && Clock.system().nanoTime() - sinceNanos >= STALLED_NANOS;
        }
    }
}
