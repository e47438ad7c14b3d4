package io.streamwright.examples.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;

/** An application with string records and an inspector, which reads the topic {@code in} and writes {@code out}. */
final class SampleApp implements AutoCloseable {
    final StreamsApp app;
    private final EngineLog log;
    private final TopicWriter<String, String> input;

    SampleApp(Topology topology, String address, int partitions, Path state, Map<String, ?> settings) {
        this(topology, address, partitions, state, settings, LogProviders.installed());
    }

    SampleApp(
            Topology topology, String address, int partitions, Path state, Map<String, ?> settings, LogProvider logs) {
        Map<String, Object> all = new HashMap<>(Map.of(
                "application.id",
                "sample",
                "bootstrap.servers",
                address,
                "state.dir",
                state.toString(),
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class,
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class,
                "inspect.listen",
                "127.0.0.1:0",
                "inspect.show.data",
                true));
        all.putAll(settings);
        log = LogProviders.open(address, Map.of("application.id", "sample"));
        log.topics().createIfMissing(new TopicSpec("in", partitions, Map.of()));
        log.topics().createIfMissing(new TopicSpec("out", partitions, Map.of()));
        input = TopicWriter.open(log, "in", new StringSerializer(), new StringSerializer(), "input");
        app = new StreamsApp(topology, new StreamsConfig(all), logs);
        app.start();
    }

    String hostAndPort() {
        return "127.0.0.1:" + app.inspectorAddress().orElseThrow().getPort();
    }

    String url() {
        return "http://" + hostAndPort() + "/";
    }

    /** Commits one record for each entry. */
    void write(Map<String, String> records) {
        records.forEach(input::write);
        input.commit();
    }

    void awaitCaughtUp() throws InterruptedException {
        assertThat(app.awaitCaughtUp(Duration.ofSeconds(90))).isTrue();
    }

    @Override
    public void close() {
        app.close();
        input.close();
        log.close();
    }
}
