package io.streamwright.log.kafka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports of the loopback interface for brokers. They lie below those that the system gives to clients: one that looks for a broker that is
 * down could be given the broker's own port, be connected with itself, and keep the broker from coming back.
 *
 * <p>A port is free while its broker starts or is down, and tests run in several processes. So a process reserves each of its ports by
 * holding the UDP port of the same number until it ends.
 *
 * <p>Thread-safe.
 */
final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int END = 16_000;
    private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

    private FreePorts() {}

    /** Returns a port that is unused, and that no running process was given before. */
    static synchronized int next() {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int port = FIRST; port < END; port++) {
            try {
                RESERVATIONS.add(new DatagramSocket(port, loopback));
                new ServerSocket(port, 1, loopback).close();
                return port;
            } catch (BindException taken) {
                // by somebody else: there are many others
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        throw new IllegalStateException("no port from " + FIRST + " to " + END + " is free");
    }
}
