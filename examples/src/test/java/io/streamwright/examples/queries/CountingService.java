package io.streamwright.examples.queries;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueStore;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/**
 * Counts records by key, and serves {@code /active/KEY} and {@code /standby/KEY} on its own {@code application.server}.
 * A value is the count and a random number, so that an aborted value differs from every committed one.
 */
final class CountingService {
    static final Duration MAX_STALENESS = Duration.ofSeconds(10);

    private CountingService() {}

    /** Takes a file for the server's port, then settings as {@code name=value}. Ends with its standard input. */
    public static void main(String[] arguments) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1024);
        var settings = new Properties();
        settings.load(new StringReader(String.join("\n", List.of(arguments).subList(1, arguments.length))));
        settings.put("application.server", "127.0.0.1:" + server.getAddress().getPort());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        var builder = new StreamsBuilder();
        builder.stream("in")
                .groupByKey()
                .aggregate(
                        () -> "0 ",
                        (key, value, last) -> (count(last) + 1) + " "
                                + ThreadLocalRandom.current().nextLong(),
                        Materialized.<Object, String, KeyValueStore<Bytes, byte[]>>as("counts")
                                .withCachingDisabled())
                .toStream()
                .to("out");
        var app = new StreamsApp(builder.build(), settings);
        serve(server, "/active/", key -> app.routedStore("counts").get(key));
        serve(
                server,
                "/impatient/",
                key -> app.routedStore("counts")
                        .withTimeout(Duration.ofSeconds(3))
                        .get(key));
        serve(
                server,
                "/standby/",
                key -> app.routedStore("counts").withStandbys(MAX_STALENESS).get(key));
        serve(
                server,
                "/tasks",
                any -> app.state() != StreamsApp.State.RUNNING
                        ? 0
                        : app.metadataForLocalThreads().stream()
                                .mapToInt(thread -> thread.activeTasks().size())
                                .sum());
        server.setExecutor(Executors.newCachedThreadPool());
        app.start();
        server.start();
        Files.writeString(
                Path.of(arguments[0]), String.valueOf(server.getAddress().getPort()));
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }

    static long count(String value) {
        return value.equals("null") ? 0 : Long.parseLong(value.substring(0, value.indexOf(' ')));
    }

    private static void serve(HttpServer server, String path, Function<String, Object> read) {
        server.createContext(path, exchange -> {
            Object result;
            try {
                result = read.apply(exchange.getRequestURI().getPath().substring(path.length()));
            } catch (RuntimeException e) {
                result = e;
            }
            try (exchange) {
                byte[] body = String.valueOf(result).getBytes(UTF_8);
                exchange.sendResponseHeaders(result instanceof Exception ? 503 : 200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }
}
