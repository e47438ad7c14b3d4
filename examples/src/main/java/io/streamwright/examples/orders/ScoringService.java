package io.streamwright.examples.orders;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A slow HTTP service on loopback, which is too busy for every 50th request. Thread-safe. */
final class ScoringService implements AutoCloseable {
    private static final int REQUESTS_PER_REFUSAL = 50;
    private static final int BACKLOG = 1_024;

    private final ExecutorService responses = Executors.newSingleThreadExecutor();
    private final Set<String> idempotencyKeys = ConcurrentHashMap.newKeySet();
    private final AtomicLong requests = new AtomicLong();
    private final HttpServer server;

    ScoringService(Duration latency) throws IOException {
        server = HttpServer.create(
                new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), BACKLOG);
        server.setExecutor(CompletableFuture.delayedExecutor(latency.toMillis(), TimeUnit.MILLISECONDS, responses));
        server.createContext("/", this::respond);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            idempotencyKeys.add(String.valueOf(exchange.getRequestHeaders().getFirst("Idempotency-Key")));
            String order = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            boolean isBusy = requests.incrementAndGet() % REQUESTS_PER_REFUSAL == 0;
            byte[] score = ("risk " + Math.floorMod(order.hashCode(), 100)).getBytes(UTF_8);
            exchange.sendResponseHeaders(
                    isBusy ? HttpURLConnection.HTTP_UNAVAILABLE : HttpURLConnection.HTTP_OK, score.length);
            exchange.getResponseBody().write(score);
        }
    }

    URI address() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    long requests() {
        return requests.get();
    }

    int distinctRequests() {
        return idempotencyKeys.size();
    }

    @Override
    public void close() {
        server.stop(0);
        responses.shutdownNow();
    }
}
