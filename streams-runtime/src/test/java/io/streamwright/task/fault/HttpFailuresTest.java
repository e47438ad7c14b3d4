package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import io.streamwright.topology.NetworkFailures;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exceptions that the JDK's HTTP client really throws, against a server on loopback. Only a call's first attempt asks it. */
final class HttpFailuresTest {
    @ParameterizedTest
    @CsvSource({"https, ''", "http, ''", "http, 'HTTP/1.1 200 OK|Content-Length: 9||cut'"})
    void serverClosesTheConnection_callIsRepeated(String scheme, String response) throws Exception {
        call(scheme, response, BodyHandlers.ofString(), app -> {
            assertThat(app.deadLetters()).isEmpty();
            assertThat(app.read("out")).containsExactly("a=second attempt");
        });
    }

    @Test
    void bodyHandlerCannotParseTheResponse_handlerDecides() throws Exception {
        BodyHandler<String> parser = _ -> BodySubscribers.mapping(BodySubscribers.discarding(), _ -> {
            throw new UncheckedIOException(new EOFException());
        });

        call(
                "http",
                "HTTP/1.1 200 OK|Content-Length: 2||ok",
                parser,
                app -> assertThat(app.deadLetters()).hasSize(1));
    }

    /** The clients of schema registries use this older API. A request larger than the socket's buffers meets the closed connection. */
    @ParameterizedTest
    @CsvSource({
        "0, 'HTTP/1.1 200 OK|Transfer-Encoding: chunked||9|cut', true",
        "0, 'HTTP/1.1 200 OK|Content-Length: 9||cut', true",
        "16000000, '', true",
        "0, 'HTTP/1.1 400 Bad Request|Content-Length: 0||', false"
    })
    void urlConnectionFails_onlyAnErrorResponseIsNoFailureOfTheNetwork(
            int requestBytes, String response, boolean isOutage) throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            // The client repeats a request that it cannot write.
            var serving = new FutureTask<>(
                    () -> respond(server, response) + (requestBytes > 0 ? respond(server, response) : 0));
            Thread.ofPlatform().daemon().start(serving);
            URLConnection connection = URI.create("http://127.0.0.1:" + server.getLocalPort())
                    .toURL()
                    .openConnection(Proxy.NO_PROXY);
            if (requestBytes > 0) {
                connection.setDoOutput(true);
                connection.getOutputStream().write(new byte[requestBytes]);
            }

            IOException error =
                    catchIOException(() -> connection.getInputStream().readAllBytes());

            assertThat(NetworkFailures.isIn(error)).as("%s", error).isEqualTo(isOutage);
            assertThat(serving.get()).as("bytes of the request").isPositive();
        }
    }

    @Test
    void clientSuppressesTheErrorOfEachAddress_isAFailureOfTheNetwork() {
        var error = new IllegalStateException("no address of the service answers");
        error.addSuppressed(new ConnectException("Connection refused"));

        assertThat(NetworkFailures.isIn(error)).isTrue();
    }

    private static void call(String scheme, String response, BodyHandler<String> body, Consumer<SkippingApp> check)
            throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                var client = HttpClient.newBuilder()
                        .proxy(HttpClient.Builder.NO_PROXY)
                        .build()) {
            var serving = new FutureTask<>(() -> respond(server, response));
            Thread.ofPlatform().daemon().start(serving);
            // The client itself would repeat a GET.
            var request = HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + server.getLocalPort()))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .timeout(Duration.ofSeconds(30))
                    .build();
            var builder = new StreamsBuilder();
            builder.<String, String>stream("in")
                    .mapValuesBlocking(
                            (_, _, call) -> call.attempt() == 1
                                    ? client.send(request, body).body()
                                    : "second attempt",
                            Async.with(Serdes.String(), Serdes.String()))
                    .to("out");
            try (var app = new SkippingApp(builder, "step")) {
                app.pipe("a=1");
                app.driver.advanceWallClockTime(Duration.ofSeconds(1));
                check.accept(app);
            }
            assertThat(serving.get()).as("bytes of the request").isPositive();
        }
    }

    private static int respond(ServerSocket server, String response) throws IOException {
        try (Socket socket = server.accept()) {
            int requestBytes = socket.getInputStream().read(new byte[1 << 16]);
            socket.getOutputStream().write(response.replace("|", "\r\n").getBytes(US_ASCII));
            return requestBytes;
        }
    }
}
