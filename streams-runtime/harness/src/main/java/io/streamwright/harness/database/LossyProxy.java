package io.streamwright.harness.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards connections on loopback to a PostgreSQL or MariaDB server without TLS, and breaks them on demand. Thread-safe. */
public final class LossyProxy implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LossyProxy.class);

    /** PostgreSQL's CommandComplete message, with its length, for a commit. The request may only name a prepared statement. */
    private static final String POSTGRES_COMMITTED = "C\0\0\0\013COMMIT\0";

    /** MariaDB's COM_QUERY packet for a commit. The answer does not tell what it is for. */
    private static final String MARIADB_COMMIT = "\007\0\0\0\003COMMIT";

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> loss = new AtomicReference<>();
    private final int serverPort;

    // Guarded by this proxy.
    private final Set<Socket> servers = new HashSet<>();
    private final Queue<Cut> cuts = new ArrayDeque<>();
    private int matchingRequests;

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

    /** Closes the connection that sends the nth request with a text, instead of forwarding that. Counts from the previous cut on. */
    public CompletableFuture<Boolean> cutAt(String text, int nth) {
        return add(new Cut(text, nth, null, new CompletableFuture<>()));
    }

    /** As {@link #cutAt}, but closes all connections. New ones wait until the promotion of another server has run. */
    public CompletableFuture<Boolean> failOverAt(String text, int nth, Runnable promotion) {
        return add(new Cut(text, nth, promotion, new CompletableFuture<>()));
    }

    private synchronized CompletableFuture<Boolean> add(Cut cut) {
        cuts.add(cut);
        return cut.done();
    }

    /** Closes all connections. */
    public synchronized void cutAll() throws IOException {
        for (Socket server : servers) {
            server.close();
        }
        servers.clear();
    }

    private void serve(Socket client) throws IOException {
        try (client;
                Socket server = connect()) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            var awaitsCommit = new AtomicBoolean();
            inBackground(() -> {
                try (server) {
                    forward(client, server, request -> {
                        awaitsCommit.set(request.equals(MARIADB_COMMIT));
                        return !cutsAt(request);
                    });
                }
            });
            forward(
                    server,
                    client,
                    answer -> !((awaitsCommit.get() || answer.contains(POSTGRES_COMMITTED)) && losesAnswer()));
        }
    }

    private synchronized Socket connect() throws IOException {
        servers.removeIf(Socket::isClosed);
        var server = new Socket(InetAddress.getLoopbackAddress(), serverPort);
        servers.add(server);
        return server;
    }

    /** Copies until the end, or until some bytes do not pass. They are tested as one character each. */
    private static void forward(Socket from, Socket to, Predicate<String> passes) throws IOException {
        byte[] buffer = new byte[8_192];
        int length;
        while ((length = from.getInputStream().read(buffer)) >= 0
                && passes.test(new String(buffer, 0, length, ISO_8859_1))) {
            to.getOutputStream().write(buffer, 0, length);
        }
    }

    private boolean losesAnswer() {
        CompletableFuture<Boolean> lost = loss.getAndSet(null);
        return lost != null && lost.complete(true);
    }

    private synchronized boolean cutsAt(String request) {
        Cut cut = cuts.peek();
        if (cut == null || !request.contains(cut.text()) || ++matchingRequests < cut.nth()) {
            return false;
        }
        cuts.remove();
        matchingRequests = 0;
        try {
            Runnable promotion = cut.promotion();
            if (promotion != null) {
                cutAll();
                promotion.run();
            }
            cut.done().complete(true);
        } catch (IOException | RuntimeException e) {
            cut.done().completeExceptionally(e);
        }
        return true;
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

    private record Cut(String text, int nth, @Nullable Runnable promotion, CompletableFuture<Boolean> done) {}

    private interface Transfer {
        void run() throws IOException;
    }
}
