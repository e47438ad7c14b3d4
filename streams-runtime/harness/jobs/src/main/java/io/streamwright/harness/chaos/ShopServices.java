package io.streamwright.harness.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/** The HTTP services of the {@link Shop} on loopback. Each request takes a random time, so responses overtake each other. Thread-safe. */
final class ShopServices implements AutoCloseable {
    static final String KEY_HEADER = "Idempotency-Key";

    private static final int MAX_DELAY_MS = 60;
    private static final int BACKLOG = 1_024;

    private final ScheduledExecutorService responses = Executors.newScheduledThreadPool(2);
    private final Map<String, String> charges = new ConcurrentHashMap<>();
    private final AtomicLong chargeRequests = new AtomicLong();
    private final HttpServer server;

    ShopServices(long seed) throws IOException {
        var random = new Random(seed);
        server = HttpServer.create(
                new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), BACKLOG);
        server.setExecutor(request -> {
            var _ = responses.schedule(request, random.nextInt(MAX_DELAY_MS), TimeUnit.MILLISECONDS);
        });
        server.createContext("/price", exchange -> respond(exchange, ShopServices::priced));
        server.createContext(
                "/charge",
                exchange -> respond(exchange, item -> {
                    String key = requireNonNull(exchange.getRequestHeaders().getFirst(KEY_HEADER));
                    chargeRequests.incrementAndGet();
                    charges.putIfAbsent(key, item);
                    return key;
                }));
        server.start();
    }

    static String priced(String item) {
        return item + "@" + Math.floorMod(item.hashCode(), 1_000);
    }

    private static void respond(HttpExchange exchange, UnaryOperator<String> service) throws IOException {
        try (exchange) {
            byte[] response = service.apply(new String(exchange.getRequestBody().readAllBytes(), UTF_8))
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, response.length);
            exchange.getResponseBody().write(response);
        }
    }

    String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    /** Returns the order and item that were charged under each idempotency key. A repeated key charges nothing. */
    Map<String, String> charges() {
        return Map.copyOf(charges);
    }

    long chargeRequests() {
        return chargeRequests.get();
    }

    @Override
    public void close() {
        server.stop(0);
        responses.shutdownNow();
    }
}
