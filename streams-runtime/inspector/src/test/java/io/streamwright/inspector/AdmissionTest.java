package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.inspector.InspectedApp.Reply;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which requests are refused. All connections go through loopback, whatever their Host header says. */
final class AdmissionTest {
    private static final String TOKEN = "s3cret-token";
    private static final String BEARER = "Authorization: Bearer " + TOKEN;
    private static final String POD = "Host: 192.0.2.7:8080";

    static final List<String> PATHS = List.of(
            "/",
            "/js/main.js",
            "/lib/uplot.js",
            "/metrics",
            "/api/metrics",
            "/api/status",
            "/api/history",
            "/api/operators",
            "/api/settings",
            "/api/topology",
            "/api/topology.mmd",
            "/api/topology.dot",
            "/api/data",
            "/api/tail?topic=in",
            "/api/lookup?store=counts&key=a");

    private static InspectedApp local;
    private static InspectedApp exposed;

    @BeforeAll
    static void start(@TempDir Path directory) throws InterruptedException {
        local = InspectedApp.start(directory.resolve("local"), Map.of());
        exposed = InspectedApp.start(
                directory.resolve("exposed"),
                Map.of(
                        "inspect.listen", "0.0.0.0:0",
                        "inspect.token", TOKEN,
                        "inspect.allowed.hosts", "Orders.example",
                        "inspect.show.data", "true",
                        "ssl.keystore.password", "s3cret-keystore",
                        "producer.sasl.jaas.config", "Module required password=\"s3cret-jaas\";",
                        "basic.auth.user.info", "me:s3cret-registry",
                        "schema.registry.url", "https://me:s3cret-url@registry.example",
                        "my.own.setting", "s3cret-unknown"));
    }

    @AfterAll
    static void stop() {
        local.close();
        exposed.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE"})
    void otherMethodThanARead_isRefused(String method) throws IOException {
        Reply reply = local.send(method + " /api/status", "Host: localhost");

        assertThat(reply.status()).isEqualTo(405);
        assertThat(reply.head()).contains("Allow: GET, HEAD");
    }

    @Test
    void head_getsNoBody() throws IOException {
        Reply reply = local.send("HEAD /health/live", "Host: localhost");

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.body()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:1234, 200",
        "127.0.0.1, 200",
        "[::1]:80, 200",
        "evil.example, 403",
        "localhost.evil.example, 403",
        "127.0.0.1.evil.example, 403",
        "localhost:80@evil.example, 403",
        "192.0.2.7, 403",
        "'', 403"
    })
    void hostOnLoopback_mustNameLoopback(String host, int status) throws IOException {
        assertThat(local.send("GET /api/status", "Host: " + host).status()).isEqualTo(status);
        assertThat(local.send("GET /health/live", "Host: " + host).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.7:8080, 200", "orders.example:443, 200", "evil.example, 403"})
    void hostOnAnOpenAddress_mustBeAnIpAddressOrListed(String host, int status) throws IOException {
        assertThat(exposed.send("GET /api/status", "Host: " + host, BEARER).status())
                .isEqualTo(status);
    }

    @Test
    void missingOrAmbiguousHost_isRefused() throws IOException {
        assertThat(local.send("GET /").status()).isEqualTo(400);
        assertThat(local.send("GET /", "Host: localhost", "Host: evil.example").status())
                .isEqualTo(400);
        assertThat(local.get("http://evil.example/").status()).isEqualTo(400);
    }

    @Test
    void oversizedRequest_isRefused() throws IOException {
        String large = "a".repeat(100_000);

        assertThat(local.get("/?" + large).status()).isEqualTo(414);
        assertThat(local.send("GET /", "Host: localhost", "Cookie: " + large).status())
                .isEqualTo(431);
        assertThat(local.send("GET /", "Host: localhost", "Content-Length: 5000000000")
                        .status())
                .isEqualTo(413);
        assertThat(local.send("GET /", "Host: localhost", "Transfer-Encoding: chunked")
                        .status())
                .isEqualTo(413);
    }

    @Test
    void requestWithABody_isRefusedBeforeTheBodyArrives() throws IOException {
        String refusal = "HTTP/1.1 413";
        try (Socket socket = local.connect()) {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n".getBytes(UTF_8));

            assertThat(socket.getInputStream().readNBytes(refusal.length()))
                    .asString(UTF_8)
                    .isEqualTo(refusal);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/../Routes.class", "/js/../../page/js/main.js", "/%2e%2e/page/js/main.js", "/no.js", "/js"})
    void pathThatIsNotThePages_isNotFound(String path) throws IOException {
        assertThat(local.get(path).status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/api/data", "/api/tail?topic=in", "/api/lookup?store=counts&key=a"})
    void usersData_needsItsOwnSetting(String path) throws IOException {
        Reply reply = local.get(path);

        assertThat(reply.status()).isEqualTo(403);
        assertThat(reply.body()).contains("inspect.show.data=true");
    }

    @Test
    void openAddressWithoutAToken_failsTheStart(@TempDir Path directory) {
        try (InspectedApp open = new InspectedApp(directory, Map.of("inspect.listen", "0.0.0.0:0"))) {
            assertThatThrownBy(open.app::start)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("set inspect.token");
            assertThat(open.app.inspectorAddress()).isEmpty();
        }
    }

    @ParameterizedTest
    @FieldSource("PATHS")
    void requestWithoutTheToken_isRefused(String path) throws IOException {
        assertThat(exposed.send("GET " + path, POD).status()).isEqualTo(401);
        assertThat(exposed.send("GET " + path, POD, BEARER + "x").status()).isEqualTo(401);
        assertThat(exposed.send("GET " + path, POD, "Authorization: Basic !").status())
                .isEqualTo(401);
    }

    @ParameterizedTest
    @FieldSource("PATHS")
    void requestWithTheToken_isServedWithoutSecrets(String path) throws IOException {
        Reply reply = exposed.send("GET " + path, POD, BEARER);

        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        assertThat(reply.head()).contains("default-src 'none'; script-src 'self';", "nosniff");
        assertThat(reply.body()).doesNotContain("s3cret");
    }

    @Test
    void browser_isAskedForTheTokenAsAPassword() throws IOException {
        String basic = Base64.getEncoder().encodeToString(("anyone:" + TOKEN).getBytes(UTF_8));

        assertThat(exposed.send("GET /", POD).head()).containsIgnoringCase("WWW-Authenticate: Basic");
        assertThat(exposed.send("GET /api/settings", POD, "Authorization: Basic " + basic)
                        .body())
                .contains("\"application.id\":\"app\"", "\"inspect.token\":\"[hidden]\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health/live", "/health/ready"})
    void healthCheck_needsNoToken(String path) throws IOException {
        assertThat(exposed.send("GET " + path, POD).status()).isEqualTo(200);
    }

    @Test
    void moreStalledClientsThanThreads_doNotBlockHealthChecks() throws IOException {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int client = 0; client < 2 * ExchangeThreads.MAX_THREADS; client++) {
                stalled.add(local.connect());
                stalled.get(client).getOutputStream().write("GET / HTTP/1.1\r\nHo".getBytes(UTF_8));

                assertThat(local.get("/health/live").status()).isEqualTo(200);
            }
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }
}
