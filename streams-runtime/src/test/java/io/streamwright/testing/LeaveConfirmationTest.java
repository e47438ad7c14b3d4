package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.MoreCollectors;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.TableJoined;
import io.streamwright.runtime.InMemoryTempDir;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application can move back to Kafka Streams while its foreign-key join has unread confirmations. */
@Tag("slow")
final class LeaveConfirmationTest {
    private static final String RESPONSES = "app-join-subscription-response-topic";

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    @Test
    void kafkaStreamsReadsTheConfirmation_keepsItsResult() {
        byte[] confirmation = confirmation();
        var builder = new org.apache.kafka.streams.StreamsBuilder();
        builder.<String, String>table("orders")
                .join(
                        builder.<String, String>table("prices"),
                        product -> product,
                        String::concat,
                        org.apache.kafka.streams.kstream.TableJoined.as("join"))
                .toStream()
                .to("out");

        try (var driver = new org.apache.kafka.streams.TopologyTestDriver(builder.build(), settings("theirs"))) {
            var text = new StringSerializer();
            var responses = driver.createInputTopic(RESPONSES, text, new ByteArraySerializer());
            driver.createInputTopic("prices", text, text).pipeInput("rum", "2");
            driver.createInputTopic("orders", text, text).pipeInput("o1", "rum");
            responses.pipeInput("o1", confirmation);
            responses.pipeInput("deleted", confirmation);

            assertThat(driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                            .readValuesToList())
                    .containsExactly("rum2");
        }
    }

    /** Returns what this library writes when an order leaves an existing product. */
    private byte[] confirmation() {
        var builder = new StreamsBuilder();
        builder.<String, String>table("orders")
                .join(
                        builder.<String, String>table("prices"),
                        product -> product,
                        String::concat,
                        TableJoined.as("join"))
                .toStream()
                .to("out");
        try (var driver = new TopologyTestDriver(builder.build(), settings("ours"))) {
            var text = new StringSerializer();
            driver.createInputTopic("prices", text, text).pipeInput("tea", "1");
            driver.createInputTopic("orders", text, text).pipeInput("o1", "tea");
            driver.createInputTopic("orders", text, text).pipeInput("o1", "rum");
            return driver
                    .createOutputTopic(RESPONSES, new StringDeserializer(), new ByteArrayDeserializer())
                    .readValuesToList()
                    .stream()
                    .filter(response -> DriverComparison.confirmsLeaving(RESPONSES, response))
                    .collect(MoreCollectors.onlyElement());
        }
    }

    private Properties settings(String library) {
        var settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                "app",
                "state.dir",
                directory.resolve(library).toString(),
                "default.key.serde",
                Serdes.StringSerde.class,
                "default.value.serde",
                Serdes.StringSerde.class));
        return settings;
    }
}
