package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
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
