package io.streamwright.log.kafka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Ports of the loopback interface for brokers. They lie below those that the system gives to clients: one that looks for a broker that is
 * down could be given the broker's own port, be connected with itself, and keep the broker from coming back.
 *
 * <p>Thread-safe: an atomic counts.
 */
final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int END = 32_000;
    private static final int ATTEMPTS = 100;
    /** No port is given out twice, as its broker may not listen yet, or be down for a while; other processes begin elsewhere. */
    private static final AtomicInteger NEXT = new AtomicInteger(new SplittableRandom().nextInt(END - FIRST));

    private FreePorts() {}

    /** Returns an unused port. */
    static int next() {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int port = FIRST + NEXT.getAndIncrement() % (END - FIRST);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException taken) {
                // by somebody else: there are many others
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        throw new IllegalStateException("no port from " + FIRST + " to " + END + " is free");
    }
}
