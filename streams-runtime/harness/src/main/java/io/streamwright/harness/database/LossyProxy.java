package io.streamwright.harness.database;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards connections on loopback to a PostgreSQL server, and loses the answer to a COMMIT on demand. Thread-safe. */
public final class LossyProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LossyProxy.class);

    /** The protocol's CommandComplete message, with its length, for a commit. */
    private static final byte[] COMMITTED = "C\0\0\0\013COMMIT\0".getBytes(US_ASCII);

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> loss = new AtomicReference<>();
    private final int serverPort;

    public LossyProxy(int serverPort) throws IOException {
        this.serverPort = serverPort;
        inBackground(() -> {
            while (true) {
                Socket client = listener.accept();
                inBackground(() -> serve(client));
            }
        });
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Closes the next connection on which the server reports a commit, instead of forwarding that. */
    public CompletableFuture<Boolean> loseNextCommitAnswer() {
        var lost = new CompletableFuture<Boolean>();
        loss.set(lost);
        return lost;
    }

    private void serve(Socket client) throws IOException {
        try (client;
                Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            inBackground(() -> {
                try (server) {
                    client.getInputStream().transferTo(server.getOutputStream());
                }
            });
            byte[] buffer = new byte[8_192];
            for (int length; (length = server.getInputStream().read(buffer)) >= 0; ) {
                byte[] answer = Arrays.copyOf(buffer, length);
                CompletableFuture<Boolean> lost = Bytes.indexOf(answer, COMMITTED) >= 0 ? loss.getAndSet(null) : null;
                if (lost != null) {
                    lost.complete(true);
                    return;
                }
                client.getOutputStream().write(answer);
            }
        }
    }

    private static void inBackground(Transfer transfer) {
        var thread = new Thread(
                () -> {
                    try {
                        transfer.run();
                    } catch (IOException e) {
                        LOG.debug("a socket of the proxy has closed, and its peer with it", e);
                    }
                },
                "lossy-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    private interface Transfer {
        void run() throws IOException;
    }
}
