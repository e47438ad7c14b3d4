package io.streamwright.log.embedded.socket;

import io.streamwright.loop.BlockingCalls;
import io.streamwright.loop.Pause;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the requests of other processes. Each connection has its own thread, so none can block the log. Thread-safe. */
public final class SocketServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SocketServer.class);
    private static final long ACCEPT_BACKOFF_MS = 1_000;

    private final SocketFile socket;
    private final ServerSocketChannel listener;
    private final Supplier<Connection> sessions;
    private final Duration stallTimeout;
    private final ClientQuota quota = new ClientQuota();
    private final BlockingCalls threads = new BlockingCalls("log-socket");

    private SocketServer(SocketFile socket, Supplier<Connection> sessions, Duration stallTimeout) throws IOException {
        this.socket = socket;
        this.listener = socket.bind();
        this.sessions = sessions;
        this.stallTimeout = stallTimeout;
    }

    /**
     * Starts listening on the socket. The caller must hold the lock on the log's directory until the server is closed.
     *
     * @param sessions opens an in-process connection to the log for each client, which executes its requests
     * @param stallTimeout how long a client may take to send a request or read a response, or be silent in an open
     *     transaction
     */
    public static SocketServer start(SocketFile socket, Supplier<Connection> sessions, Duration stallTimeout)
            throws IOException {
        SocketServer server = new SocketServer(socket, sessions, stallTimeout);
        server.threads.execute(server::acceptAll);
        return server;
    }

    private void acceptAll() {
        while (listener.isOpen()) {
            try {
                admit(new FrameChannel(listener.accept()));
            } catch (IOException | RejectedExecutionException failure) {
                if (listener.isOpen()) {
                    LOG.warn("could not accept a client of the log in {}", socket.logDirectory(), failure);
                    Pause.forMs(ACCEPT_BACKOFF_MS);
                }
            }
        }
    }

    private void admit(FrameChannel client) throws IOException {
        try {
            quota.admit(client);
            threads.execute(() -> serve(client));
        } catch (IOException | RuntimeException failure) {
            quota.disconnect(client);
            throw failure;
        }
    }

    private void serve(FrameChannel client) {
        try (Connection session = sessions.get()) {
            Conversation conversation = new Conversation(client, session);
            while (listener.isOpen()) {
                conversation.respondOnce();
            }
        } catch (ProtocolException | SocketTimeoutException misbehaved) {
            LOG.warn("disconnected a client of the log in {}: {}", socket.logDirectory(), misbehaved.getMessage());
        } catch (IOException | ConnectionLostException ended) {
            LOG.trace("a connection to the log in {} ended", socket.logDirectory(), ended);
        } finally {
            quota.disconnect(client);
        }
    }

    /** Accepts no more clients, but still responds to the requests in progress. */
    public void stopListening() {
        FrameChannel.closeOrWarn(listener);
    }

    /** Disconnects all clients, without waiting for their requests. */
    @Override
    public void close() {
        stopListening();
        quota.close();
        threads.close();
    }

    /** Deletes the socket file. The caller must still hold the directory's lock. */
    public void deleteSocket() {
        FrameChannel.closeOrWarn(socket::delete);
    }

    /** The requests and responses of one client. Confined to the connection's thread. */
    private final class Conversation {
        private final FrameChannel client;
        private final Connection session;
        private boolean inTransaction;

        Conversation(FrameChannel client, Connection session) {
            this.client = client;
            this.session = session;
        }

        void respondOnce() throws IOException {
            byte[] response;
            try {
                Decoder in = Decoder.ofRequest(readRequest());
                response = execute(Request.readType(in), in);
            } catch (ConnectionLostException closing) {
                throw closing;
            } catch (RuntimeException failure) {
                send(Responses.failure(failure));
                if (inTransaction) {
                    // Part of the request may have been applied, so the transaction must not commit.
                    throw new IOException("a request of a transaction failed", failure);
                }
                return;
            }
            send(response);
        }

        private byte[] readRequest() throws IOException {
            quota.transferring(client, 0);
            int length = client.readLength(Request.MAX_BYTES, inTransaction ? stallTimeout : FrameChannel.NO_TIMEOUT);
            quota.transferring(client, length);
            byte[] request = client.read(length, stallTimeout);
            quota.executing(client);
            return request;
        }

        private <A, R> byte[] execute(Request<A, R> request, Decoder in) {
            inTransaction |= request == Request.BEGIN;
            R result = session.call(request, in.readLast(request.arguments()));
            inTransaction &= request != Request.COMMIT;
            return Responses.success(request.results(), result);
        }

        private void send(byte[] response) throws IOException {
            quota.transferring(client, response.length);
            client.write(response, stallTimeout);
        }
    }
}
