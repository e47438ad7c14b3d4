package io.streamwright.inspector;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Produced;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.Stores;
import io.streamwright.testing.FaultyLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;

/** An application that counts the records of each key, and a raw HTTP client for its inspector. */
final class InspectedApp implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    final FaultyLog faults = new FaultyLog();
    final EngineLog log;
    final StreamsApp app;

    InspectedApp(Path directory, Map<String, String> settings) {
        String address = "memory:" + UUID.randomUUID();
        Map<String, String> all = new HashMap<>(Map.of(
                "application.id",
                "app",
                "bootstrap.servers",
                address,
                "state.dir",
                directory.toString(),
                "inspect.listen",
                "127.0.0.1:0"));
        all.putAll(settings);
        log = LogProviders.open(address, Map.of());
        log.topics().create(new TopicSpec("in", 2, Map.of()));
        log.topics().create(new TopicSpec("out", 2, Map.of()));
        log.topics().create(new TopicSpec("foreign", 1, Map.of()));
        app = new StreamsApp(topology(), new StreamsConfig(all), faults);
    }

    private static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()).withName("read"))
                .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                .count(Named.as("count"), Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream(Named.as("changes"))
                .to("out", Produced.with(Serdes.String(), Serdes.Long()).withName("write"));
        return builder.build();
    }

    static InspectedApp start(Path directory, Map<String, String> settings) throws InterruptedException {
        InspectedApp started = new InspectedApp(directory, settings);
        started.app.start();
        started.awaitCaughtUp();
        return started;
    }

    void write(String key, String value) {
        try (var writer = TopicWriter.open(log, "in", new StringSerializer(), new StringSerializer(), "test")) {
            writer.write(key, value);
            writer.commit();
        }
    }

    void awaitCaughtUp() throws InterruptedException {
        assertThat(app.awaitCaughtUp(TIMEOUT)).isTrue();
    }

    Socket connect() throws IOException {
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                app.inspectorAddress().orElseThrow().getPort());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    Reply get(String target) throws IOException {
        return send("GET " + target, "Host: localhost");
    }

    /** Sends a request with exactly these headers, which an HTTP client would refuse to do. */
    Reply send(String methodAndTarget, String... headers) throws IOException {
        try (Socket socket = connect()) {
            StringBuilder request = new StringBuilder(methodAndTarget + " HTTP/1.1\r\nConnection: close\r\n");
            for (String header : headers) {
                request.append(header).append("\r\n");
            }
            socket.getOutputStream().write((request + "\r\n").getBytes(UTF_8));
            socket.shutdownOutput();
            String reply = new String(socket.getInputStream().readAllBytes(), UTF_8);
            int endOfHead = reply.indexOf("\r\n\r\n");
            return new Reply(
                    Integer.parseInt(reply.substring(9, 12)),
                    reply.substring(0, endOfHead),
                    reply.substring(endOfHead + 4));
        }
    }

    @Override
    public void close() {
        app.close();
        log.close();
    }

    record Reply(int status, String head, String body) {
        JsonNode json() throws IOException {
            assertThat(status).as(body).isEqualTo(200);
            return new ObjectMapper().readTree(body);
        }
    }
}
