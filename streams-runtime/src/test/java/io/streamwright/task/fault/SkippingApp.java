package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.kstream.KStream;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.Record;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A topology of strings in the test driver, with the manual's recipe for dead letters. */
final class SkippingApp implements AutoCloseable {
    final TopologyTestDriver driver;
    int handlerCalls;

    /** Sets no scope. */
    SkippingApp(StreamsBuilder builder) {
        this(builder, null);
    }

    SkippingApp(StreamsBuilder builder, String scope) {
        this(builder, scope, Map.of());
    }

    SkippingApp(StreamsBuilder builder, String scope, Map<String, ?> more) {
        Properties settings = new Properties();
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put("deserialization.exception.handler", LogAndContinueExceptionHandler.class);
        settings.put("processing.exception.handler", new CountingHandler());
        settings.put("production.exception.handler", LogAndContinueProductionExceptionHandler.class);
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        if (scope != null) {
            settings.put("errors.skip.scope", scope);
        }
        settings.putAll(more);
        driver = new TopologyTestDriver(builder.build(settings), settings, Instant.EPOCH);
    }

    /** Pipes records such as {@code ann=1@500} into the topic {@code in}. */
    void pipe(String... records) {
        for (String record : records) {
            String[] parts = record.split("[=@]", -1);
            driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                    .pipeInput(parts[0], parts[1], parts.length > 2 ? Long.parseLong(parts[2]) : 0);
        }
    }

    List<TestRecord<String, String>> records(String topic) {
        return driver.createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                .readRecordsToList();
    }

    List<String> read(String topic) {
        return records(topic).stream()
                .map(record -> record.key() + "=" + record.value())
                .toList();
    }

    /** Returns each dead letter with what failed, its effects and the topic that it names. */
    List<String> deadLetters() {
        return records("dead").stream()
                .map(record -> String.join(
                        " ",
                        record.key() + "=" + record.value(),
                        header(record, "__streamwright.errors.failed"),
                        header(record, "__streamwright.errors.effects"),
                        header(record, "__streams.errors.topic")))
                .toList();
    }

    private static String header(TestRecord<?, ?> record, String name) {
        Header header = record.headers().lastHeader(name);
        return header == null || header.value() == null ? "-" : new String(header.value(), UTF_8);
    }

    static String sum(String one, String other) {
        return Long.toString(Long.parseLong(one) + Long.parseLong(other));
    }

    /** Makes each record of a stream have an effect that only a rewind undoes. */
    static <K, V> KStream<K, V> needingRewinds(KStream<K, V> stream) {
        stream.process(Unseen::new);
        return stream;
    }

    static void failIf(boolean condition) {
        if (condition) {
            throw new IllegalArgumentException("a bad record");
        }
    }

    @Override
    public void close() {
        driver.close();
    }

    private final class CountingHandler implements ProcessingExceptionHandler {
        private final ProcessingExceptionHandler next = new LogAndContinueProcessingExceptionHandler();

        CountingHandler() {
            next.configure(Map.of("errors.dead.letter.queue.topic.name", "dead"));
        }

        @Override
        public Response handleError(ErrorHandlerContext context, Record<?, ?> record, Exception exception) {
            handlerCalls++;
            return next.handleError(context, record, exception);
        }
    }

    private static final class Unseen<K, V> extends ContextualProcessor<K, V, Void, Void> implements EmitOnCommit {
        @Override
        public void process(Record<K, V> record) {}

        @Override
        public void emitPending() {}
    }
}
