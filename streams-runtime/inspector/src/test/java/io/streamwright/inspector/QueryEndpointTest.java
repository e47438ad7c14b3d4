package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.config.types.Password;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueryEndpointTest {
    private static final String SECRET = "a-secret-of-the-tests";
    private static final QuerySignatures SIGNATURES = new QuerySignatures(new Password(SECRET), "app");
    private static final byte[] OF_A_LATER_VERSION = {0, 9};

    @TempDir
    Path directory;

    private static String query(InspectedApp to, QuerySignatures signatures) {
        String host = "127.0.0.1:" + to.app.inspectorAddress().orElseThrow().getPort();
        try (var client = new QueryClient(signatures)) {
            return new String(client.send(host, OF_A_LATER_VERSION).join(), UTF_8);
        }
    }

    @Test
    void clientIsClosed_queryThatIsUnderWayFails() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var client = new QueryClient(SIGNATURES);
            CompletableFuture<byte[]> response = client.send("127.0.0.1:" + silent.getLocalPort(), OF_A_LATER_VERSION);
            try (var _ = silent.accept()) {
                client.close();

                assertThatThrownBy(response::join).cause().isNotInstanceOf(HttpTimeoutException.class);
            }
        }
    }

    @Test
    void noSecretIsSet_queriesAreRefused() throws Exception {
        try (var app = InspectedApp.start(directory, Map.of())) {
            assertThatThrownBy(() -> query(app, SIGNATURES)).hasMessageContaining("status 405");
        }
    }

    @Test
    void secretIsSet_onlySignedQueriesAndHealthChecksAreServed() throws Exception {
        try (var app = InspectedApp.start(directory, Map.of("query.secret", SECRET, "inspect.show.data", "true"))) {
            assertThat(query(app, SIGNATURES)).contains("has version 9");
            for (var other : List.of(
                    new QuerySignatures(new Password("another"), "app"),
                    new QuerySignatures(new Password(SECRET), "another"))) {
                assertThatThrownBy(() -> query(app, other)).hasMessageContainingAll("status 403", "same query.secret");
            }
            assertThat(app.get("/health/live").status()).isEqualTo(200);
            for (String request : List.of(
                    "POST /query",
                    "GET /query",
                    "GET /",
                    "GET /metrics",
                    "GET /api/settings",
                    "GET /api/lookup?store=counts&key=a")) {
                assertThat(app.send(request, "Host: localhost", "Authorization: Bearer " + SECRET)
                                .status())
                        .as(request)
                        .isEqualTo(403);
            }
        }
    }

    @Test
    void secretAndTokenAreSet_neitherStandsForTheOther() throws Exception {
        try (var app = InspectedApp.start(directory, Map.of("query.secret", SECRET, "inspect.token", "token"))) {
            assertThat(query(app, SIGNATURES)).contains("has version 9");
            assertThat(app.send("GET /", "Host: localhost", "Authorization: Bearer " + SECRET)
                            .status())
                    .isEqualTo(401);
            assertThat(app.send("POST /query", "Host: localhost", "Authorization: Bearer token")
                            .status())
                    .isEqualTo(403);
            assertThat(app.send("GET /api/settings", "Host: localhost", "Authorization: Bearer token")
                            .body())
                    .contains("\"query.secret\":\"[hidden]\"")
                    .doesNotContain(SECRET);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5 << 10, 1 << 20})
    void proxyCachesAResponse_itArrivesOnceAndIsThenRefused(int size) throws IOException {
        byte[] message = new byte[size];
        new Random(size).nextBytes(message);
        List<Response> responses = new CopyOnWriteArrayList<>();
        List<String> headers = new CopyOnWriteArrayList<>();
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        try (var echo = new QueryEndpoint(SIGNATURES, request -> request, new DaemonThreads("app"))) {
            proxy.createContext("/", exchange -> {
                try (exchange) {
                    exchange.getRequestHeaders().values().forEach(headers::addAll);
                    responses.add(echo.post(exchange.getRequestHeaders(), exchange.getRequestBody()));
                    Response first = responses.get(0);
                    first.headers().forEach(exchange.getResponseHeaders()::set);
                    exchange.sendResponseHeaders(200, first.body().length);
                    exchange.getResponseBody().write(first.body());
                }
            });
            proxy.start();
            var client = new QueryClient(SIGNATURES);
            String host = "127.0.0.1:" + proxy.getAddress().getPort();

            assertThat(client.send(host, message).join()).isEqualTo(message);
            assertThatThrownBy(client.send(host, message)::join).hasMessageContaining("no valid signature");
            assertThat(headers).noneMatch(header -> header.contains(SECRET));
        } finally {
            proxy.stop(0);
        }
    }
}
