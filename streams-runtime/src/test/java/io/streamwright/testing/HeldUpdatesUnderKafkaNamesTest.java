package io.streamwright.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Suppressed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@KafkaNames.BothLibraries
final class HeldUpdatesUnderKafkaNamesTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stepFailsBehindACacheOrSuppression_deadLetterHasTheLastInput(boolean suppresses, @TempDir Path directory) {
        var builder = new StreamsBuilder();
        KTable<String, Long> counts =
                builder.<String, String>stream("in").groupByKey().count();
        (suppresses
                        ? counts.suppress(
                                Suppressed.untilTimeLimit(Duration.ofSeconds(1), Suppressed.BufferConfig.unbounded()))
                        : counts)
                .toStream()
                .foreach((key, count) -> {
                    if (key.equals("ann")) {
                        throw new IllegalArgumentException("a bad record");
                    }
                });
        var settings = new Properties();
        settings.put("state.dir", directory.toString());
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            var in = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            in.pipeInput("ann", "tea", 0);
            in.pipeInput("cat", "milk", 5_000);

            var deadLetter = driver.createOutputTopic("dead", new StringDeserializer(), new StringDeserializer())
                    .readRecord();
            assertThat(deadLetter.key() + "=" + deadLetter.value()).isEqualTo("ann=tea");
            assertThat(deadLetter
                            .headers()
                            .lastHeader("__streams.errors.offset")
                            .value())
                    .asString(UTF_8)
                    .isEqualTo("0");
        }
    }
}
