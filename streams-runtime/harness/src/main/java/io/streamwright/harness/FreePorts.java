package io.streamwright.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses loopback ports for servers, below the ephemeral range. Otherwise a client that reconnects while its server is down could be
 * assigned the server's port, connect to itself and prevent the restart.
 *
 * <p>A port is free while its server starts or is down, and tests run in several processes. So a process reserves each of its ports by
 * holding the UDP port of the same number until it ends.
 *
 * <p>Thread-safe.
 */
public final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int END = 16_000;
    private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

    private FreePorts() {}

    /** Returns a port that is unused, and that no running process was given before. */
    public static synchronized int next() {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int port = FIRST; port < END; port++) {
            try {
                RESERVATIONS.add(new DatagramSocket(port, loopback));
                new ServerSocket(port, 1, loopback).close();
                return port;
            } catch (BindException taken) {
                // In use; try the next port.
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        throw new IllegalStateException("no port from " + FIRST + " to " + END + " is free");
    }
}
