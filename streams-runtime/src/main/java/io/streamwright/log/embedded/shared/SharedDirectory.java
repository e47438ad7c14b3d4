package io.streamwright.log.embedded.shared;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogInUseException;
import io.streamwright.log.embedded.socket.Connection;
import io.streamwright.log.embedded.socket.ConnectionLostException;
import io.streamwright.log.embedded.socket.Request;
import io.streamwright.log.embedded.socket.ServedLog;
import io.streamwright.log.embedded.socket.SocketConnection;
import io.streamwright.log.embedded.socket.SocketFile;
import io.streamwright.log.embedded.storage.DirectoryInUseException;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process's access to an embedded log that several processes may use.
 *
 * <p>The one process that holds the directory's lock and has the log open is its <em>owner</em>. An application needs
 * the log in its own process, so it <em>pins</em> it there. Any other client connects to the owner's socket, or becomes
 * the owner if there is none. An owner without a pin closes the log when an application asks for it, and continues
 * through that application's socket.
 *
 * <p>Thread-safe: ownership changes under the lock of {@code this}.
 */
public final class SharedDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedDirectory.class);

    /**
     * How long to wait for a process that has locked the log's directory but accepts no connections, as when it is
     * opening or closing the log.
     */
    private static final Duration OWNER_TIMEOUT = Duration.ofMinutes(1);

    /**
     * How long to wait for a process that has locked the log's directory, if the log never had a socket. Shorter than
     * {@link #OWNER_TIMEOUT}, since it is unlikely to listen later.
     */
    private static final Duration FIRST_OWNER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * How long a disconnected client waits before it opens the log itself, so that a starting application can open it
     * first.
     */
    private static final Duration TAKEOVER_DELAY = Duration.ofMillis(500);

    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_MS = 20;

    private final Path directory;
    private final SocketFile socket;

    // Volatile: an open transaction must be able to make requests while a handover holds the lock and waits for it.
    private volatile @Nullable Ownership ownership;
    private int pins;
    private boolean closed;

    /** Creates a handle for the log in {@code directory}, an absolute path, without accessing the file system. */
    public SharedDirectory(Path directory) {
        this.directory = directory;
        this.socket = new SocketFile(directory);
    }

    /**
     * Returns a client that sends its requests to whichever process has the log open, and reconnects when that changes.
     *
     * @param opener opens the log in this process, or throws {@link DirectoryInUseException}
     * @param onClose runs once when the client is closed
     */
    public EngineLog client(Supplier<ServedLog> opener, Runnable onClose) {
        connect(opener, Duration.ZERO).close();
        Supplier<ServedLog> reopener = () -> {
            if (!Files.isDirectory(directory)) {
                throw new InvalidConfigurationException("the log in " + directory + " was deleted while in use");
            }
            return opener.get();
        };
        return new SharedClient(
                directory,
                () -> connect(reopener, TAKEOVER_DELAY),
                () -> Optional.ofNullable(ownership),
                () -> pinnedClient(reopener, () -> {}),
                onClose);
    }

    private Connection connect(Supplier<ServedLog> opener, Duration takeoverDelay) {
        Ownership owned = ownership;
        return owned != null ? owned.connect() : findOwner(opener, takeoverDelay);
    }

    private synchronized Connection findOwner(Supplier<ServedLog> opener, Duration takeoverDelay) {
        checkOpen();
        long startNanos = Clock.system().nanoTime();
        while (ownership == null) {
            try {
                return new SocketConnection(socket);
            } catch (IOException | UnsupportedOperationException unreachable) {
                if (hasElapsed(takeoverDelay, startNanos)) {
                    tryToOwn(opener, startNanos, unreachable);
                } else {
                    Pause.forMs(RETRY_MS);
                }
            }
        }
        return ownership.connect();
    }

    /**
     * Returns a client that keeps the log open in this process until it is closed. If another process has the log open,
     * asks it to close the log first.
     *
     * @param opener opens the log in this process
     * @param onClose runs once when the client is closed
     * @throws InvalidConfigurationException if another process does not release the directory
     */
    public synchronized EngineLog pinnedClient(Supplier<ServedLog> opener, Runnable onClose) {
        checkOpen();
        long startNanos = Clock.system().nanoTime();
        // The lock is tried first, so that the storage's classes are loaded before the current owner is disturbed.
        Exception unreachable = null;
        while (ownership == null) {
            tryToOwn(opener, startNanos, unreachable);
            if (ownership == null) {
                try (Connection owner = new SocketConnection(socket)) {
                    owner.call(Request.HAND_OVER, Request.None.NONE);
                } catch (IOException | UnsupportedOperationException | ConnectionLostException gone) {
                    unreachable = gone;
                } catch (InvalidConfigurationException refusal) {
                    throw new LogInUseException(refusal);
                }
            }
        }
        pins++;
        return ownership.log().client(() -> {
            unpin();
            onClose.run();
        });
    }

    /**
     * Opens the log in this process, or pauses before the next attempt if its directory is locked.
     *
     * @param startNanos when the attempts began
     * @param unreachable the failure to reach the process that holds the lock, reported once the attempts time out;
     *     null if there was none
     */
    private void tryToOwn(Supplier<ServedLog> opener, long startNanos, @Nullable Exception unreachable) {
        try {
            ownership = new Ownership(socket, opener.get(), this::handOver);
        } catch (DirectoryInUseException inUse) {
            if (unreachable != null
                    && hasElapsed(socket.wasEverBound() ? OWNER_TIMEOUT : FIRST_OWNER_TIMEOUT, startNanos)) {
                throw new InvalidConfigurationException(
                        inUse.getMessage() + " (its socket cannot be reached: " + unreachable + ")", inUse);
            }
            Pause.forMs(RETRY_MS);
        }
    }

    private static boolean hasElapsed(Duration duration, long startNanos) {
        return Clock.system().nanoTime() - startNanos >= duration.toNanos();
    }

    private void checkOpen() {
        if (closed) {
            throw new KafkaException("the log in " + directory + " is closed");
        }
    }

    private synchronized void unpin() {
        pins--;
    }

    private synchronized void handOver() {
        if (pins > 0) {
            throw refusal(
                    "runs an application on it. Stop that process, or use another log. Applications that share a log, such as a shadow and its original, must run in one process");
        }
        if (ownership != null && !ownership.transactions().drain(HAND_OVER_TIMEOUT)) {
            throw refusal("is in a transaction or backup. Try again when that has finished");
        }
        LOG.info("handing the log in {} over to an application in another process", directory);
        release();
    }

    private InvalidConfigurationException refusal(String reason) {
        return new InvalidConfigurationException("directory " + directory + " is in use by process "
                + ProcessHandle.current().pid() + ", which " + reason);
    }

    private void release() {
        Ownership owned = ownership;
        ownership = null;
        if (owned != null) {
            owned.close();
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        release();
    }
}
