package io.streamwright.task.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class BranchHeadersTest {
    private static final Produced<String, String> STRINGS = Produced.with(Serdes.String(), Serdes.String());

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KStream<String, String> source =
            builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()));

    static Stream<Arguments> editors() {
        Map<String, Consumer<KStream<String, String>>> editors = Map.of(
                "processValues", stream -> stream.processValues(EditValues::new).to("edited", STRINGS),
                "process", stream -> stream.process(Edit::new).to("edited", STRINGS),
                "serializer",
                        stream -> stream.to(
                                "edited",
                                Produced.with(
                                        Serdes.String(),
                                        Serdes.serdeFrom(new EditingSerializer(), new StringDeserializer()))));
        return editors.entrySet().stream()
                .map(editor -> Named.of(editor.getKey(), editor.getValue()))
                .flatMap(editor -> Stream.of(Arguments.of(editor, false), Arguments.of(editor, true)));
    }

    @ParameterizedTest
    @MethodSource("editors")
    void branchEditsHeaders_itsSiblingKeepsTheOriginals(Consumer<KStream<String, String>> editor, boolean atSource) {
        KStream<String, String> fork = atSource ? source : source.mapValues(value -> value);
        editor.accept(fork);
        fork.to("sibling", STRINGS);

        try (var driver = new TopologyTestDriver(builder.build())) {
            pipe(driver, new RecordHeaders().add("given", null));
            pipe(driver, new RecordHeaders());

            assertThat(headers(driver, "edited")).containsExactly(List.of("added"), List.of("added"));
            assertThat(headers(driver, "sibling")).containsExactly(List.of("given"), List.of());
        }
    }

    @Test
    void processValuesEditsHeaders_theForwardedRecordIsUnchanged() {
        source.process(ForwardTwice::new).processValues(EditValues::new).to("edited", STRINGS);

        try (var driver = new TopologyTestDriver(builder.build())) {
            pipe(driver, new RecordHeaders());

            assertThat(headers(driver, "edited")).containsExactly(List.of("added"), List.of("added"));
        }
    }

    private static void pipe(TopologyTestDriver driver, Headers headers) {
        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeInput(new TestRecord<>("k", "v", headers));
    }

    private static List<List<String>> headers(TopologyTestDriver driver, String topic) {
        return driver
                .createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                .readRecordsToList()
                .stream()
                .map(record -> Arrays.stream(record.headers().toArray())
                        .map(Header::key)
                        .toList())
                .toList();
    }

    private static void edit(Headers headers) {
        headers.remove("given").add("added", null);
    }

    private static final class EditValues extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            edit(record.headers());
            context().forward(record);
        }
    }

    private static final class Edit extends ContextualProcessor<String, String, String, String> {
        @Override
        public void process(Record<String, String> record) {
            edit(record.headers());
            context().forward(record);
        }
    }

    private static final class ForwardTwice extends ContextualProcessor<String, String, String, String> {
        @Override
        public void process(Record<String, String> record) {
            context().forward(record);
            context().forward(record);
        }
    }

    private static final class EditingSerializer extends StringSerializer {
        @Override
        public byte[] serialize(String topic, Headers headers, String data) {
            edit(headers);
            return serialize(topic, data);
        }
    }
}
