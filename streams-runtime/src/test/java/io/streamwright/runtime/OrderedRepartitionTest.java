package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Behind a repartition topic that keeps the order of one partition, stream time follows each record. */
class OrderedRepartitionTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    enum Upstream {
        NOTHING,
        PROCESSOR,
        PROCESSOR_WITH_WINDOW_STORE,
        PROCESSORS_AROUND_REPARTITION,
        WINDOW_ON_ANOTHER_BRANCH
    }

    @ParameterizedTest
    @EnumSource
    void backlogOfAnHour_punctuatesAfterEachMinute(Upstream upstream) throws InterruptedException {
        var builder = new StreamsBuilder();
        behind(upstream, builder).repartition().process(ReportLastValue::new).to("out");
        try (var harness = new AppHarness(directory)) {
            harness.createTopic("in", 1);
            harness.createTopic("out", 1);
            harness.write(
                    "in",
                    IntStream.rangeClosed(0, 360)
                            .mapToObj(step ->
                                    new ProducerRecord<>("in", 0, Orders.START_MS + step * 10_000L, "key", "" + step))
                            .toList());

            harness.runToEnd(builder.build());

            assertThat(harness.read("out", Serdes.String().deserializer()))
                    .map(record -> Integer.valueOf(record.value()))
                    .isEqualTo(IntStream.rangeClosed(0, 60)
                            .mapToObj(minute -> minute * 6)
                            .toList());
        }
    }

    private static KStream<String, String> behind(Upstream upstream, StreamsBuilder builder) {
        KStream<String, String> input = builder.stream("in");
        return switch (upstream) {
            case NOTHING -> input;
            case PROCESSOR -> input.processValues(Forward::new);
            case PROCESSOR_WITH_WINDOW_STORE -> {
                builder.addStateStore(Stores.windowStoreBuilder(
                        Stores.inMemoryWindowStore("seen", MINUTE, MINUTE, false), Serdes.String(), Serdes.String()));
                yield input.processValues(Forward::new, "seen");
            }
            case PROCESSORS_AROUND_REPARTITION ->
                input.processValues(Forward::new).repartition().processValues(Forward::new);
            case WINDOW_ON_ANOTHER_BRANCH -> {
                input.groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                        .count();
                yield input;
            }
        };
    }

    private static final class Forward extends ContextualFixedKeyProcessor<String, String, String> {
        @Override
        public void process(FixedKeyRecord<String, String> record) {
            context().forward(record);
        }
    }

    private static final class ReportLastValue implements Processor<String, String, String, String> {
        private String last;

        @Override
        public void init(ProcessorContext<String, String> context) {
            context.schedule(
                    MINUTE, PunctuationType.STREAM_TIME, timeMs -> context.forward(new Record<>("last", last, timeMs)));
        }

        @Override
        public void process(Record<String, String> record) {
            last = record.value();
        }
    }
}
