package io.streamwright.log.embedded.shared;

import io.streamwright.log.embedded.socket.Connection;
import io.streamwright.log.embedded.socket.ConnectionLostException;
import io.streamwright.log.embedded.socket.Request;
import io.streamwright.loop.Pause;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to whichever process has the embedded log open; it reconnects when the connection is lost.
 *
 * <p>For use by one thread at a time, except for {@link #wakeup} and {@code close}.
 */
final class OwnerLink implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 20;
    private static final long BACKOFF_MS = 20;

    private final Supplier<Connection> connector;

    // Volatile: read by wakeup().
    private volatile @Nullable Connection connection;

    OwnerLink(Supplier<Connection> connector) {
        this.connector = connector;
    }

    /**
     * Sends one request on a new connection and returns its result. The request must be idempotent, because it is
     * retried if the connection is lost.
     */
    static <A, R> R call(Supplier<Connection> connector, Request<A, R> request, A argument) {
        try (OwnerLink link = new OwnerLink(connector)) {
            return link.run(connection -> connection.call(request, argument));
        }
    }

    /**
     * Calls {@code exchange} with the connection to make its requests, and calls it again with a new connection if that
     * one is lost.
     */
    <R> R run(Function<Connection, R> exchange) {
        return run(exchange, _ -> true);
    }

    <R> R run(Function<Connection, R> exchange, Predicate<ConnectionLostException> mayRepeat) {
        for (int attempt = 1; ; attempt++) {
            Connection current = connection;
            if (current == null) {
                current = connector.get();
                connection = current;
            }
            try {
                return exchange.apply(current);
            } catch (ConnectionLostException lost) {
                close();
                if (attempt == MAX_ATTEMPTS || !mayRepeat.test(lost)) {
                    throw lost;
                }
                Pause.forMs(BACKOFF_MS * (attempt - 1));
            }
        }
    }

    void wakeup() {
        Connection current = connection;
        if (current != null) {
            current.wakeup();
        }
    }

    /** Closes the connection. A later call to {@code run} opens a new one. */
    @Override
    public void close() {
        Connection current = connection;
        connection = null;
        if (current != null) {
            current.close();
        }
    }
}
