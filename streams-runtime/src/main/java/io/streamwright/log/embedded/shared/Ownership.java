package io.streamwright.log.embedded.shared;

import io.streamwright.log.embedded.socket.Connection;
import io.streamwright.log.embedded.socket.ConnectionLostException;
import io.streamwright.log.embedded.socket.Request;
import io.streamwright.log.embedded.socket.ServedLog;
import io.streamwright.log.embedded.socket.Session;
import io.streamwright.log.embedded.socket.SocketFile;
import io.streamwright.log.embedded.socket.SocketServer;
import io.streamwright.log.embedded.storage.DirectoryLock;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open log and its socket server, for as long as this process holds the lock on the log's directory. Thread-safe.
 */
final class Ownership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(1);

    private final SocketFile socket;
    private final ServedLog log;
    private final Runnable handOver;
    private final Optional<Object> lockKey;
    private final Gate requests = new Gate();
    private final Gate transactions = new Gate();
    private final Optional<SocketServer> server;

    Ownership(SocketFile socket, ServedLog log, Runnable handOver) {
        this.socket = socket;
        this.log = log;
        this.handOver = handOver;
        this.lockKey = DirectoryLock.fileKey(socket.logDirectory());
        this.server = listen();
    }

    private Optional<SocketServer> listen() {
        try {
            return Optional.of(SocketServer.start(socket, this::connect, STALL_TIMEOUT));
        } catch (IOException | UnsupportedOperationException failure) {
            LOG.warn(
                    "other processes cannot use the log in {}, because its socket could not be created: {}",
                    socket.logDirectory(),
                    failure.toString());
            return Optional.empty();
        }
    }

    ServedLog log() {
        return log;
    }

    /**
     * Returns the counter of transactions and backups running in this process. They must finish before another process
     * takes over the log, which would abort them.
     */
    Gate transactions() {
        return transactions;
    }

    private boolean isInPlace() {
        return DirectoryLock.fileKey(socket.logDirectory()).equals(lockKey);
    }

    /**
     * Throws if the log's directory was deleted or replaced. Storage detects that only for writes, so a reader would
     * otherwise wait for records forever.
     */
    private void checkDirectory() {
        if (!isInPlace()) {
            throw new InvalidConfigurationException("the log in " + socket.logDirectory()
                    + " was deleted or replaced while in use; restart this client");
        }
    }

    Connection connect() {
        return new LocalConnection();
    }

    @Override
    public void close() {
        server.ifPresent(SocketServer::stopListening);
        transactions.close();
        requests.close();
        if (!requests.drain(CLOSE_TIMEOUT)) {
            LOG.warn("closing the log in {} while a request is still running", socket.logDirectory());
        }
        server.ifPresent(SocketServer::close);
        if (isInPlace()) {
            server.ifPresent(SocketServer::deleteSocket);
        }
        log.close();
    }

    private final class LocalConnection implements Connection {
        private final Session session = new Session(log, handOver);

        @Override
        public <A, R> R call(Request<A, R> request, A argument) {
            if (request == Request.HAND_OVER) {
                return request.execute(session, argument); // outside the gate, which it drains
            }
            checkDirectory();
            Supplier<R> call = () -> within(requests, () -> request.execute(session, argument));
            return request == Request.BACKUP ? within(transactions, call) : call.get();
        }

        private <R> R within(Gate gate, Supplier<R> call) {
            if (!gate.enter()) {
                throw new ConnectionLostException(socket.logDirectory(), false, null);
            }
            try {
                return call.get();
            } finally {
                gate.leave();
            }
        }

        @Override
        public void wakeup() {
            session.wakeup();
        }

        @Override
        public void close() {
            session.close();
        }
    }
}
