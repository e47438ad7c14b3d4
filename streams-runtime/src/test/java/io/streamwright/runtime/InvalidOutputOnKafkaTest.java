package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.AbortableTransactionException;
import io.streamwright.errors.DefaultProductionExceptionHandler;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogProviders;
import io.streamwright.state.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Output that a broker rejects for its key or timestamp. */
@Tag("broker")
final class InvalidOutputOnKafkaTest {
    private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");
    private static final Map<String, String> NO_FUTURE = Map.of("message.timestamp.after.max.ms", "3600000");
    private static final Map<String, String> ANY_TIME =
            Map.of("message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE));
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final String id = "invalid-output" + NUMBER.incrementAndGet();
    private final long nowMs = System.currentTimeMillis();
    private final long tomorrowMs = nowMs + Duration.ofDays(1).toMillis();
    private final RecordingErrorHandler transactionErrors = new RecordingErrorHandler();
    private final StreamsBuilder builder = new StreamsBuilder();
    private AppHarness harness;
    private Properties settings;

    @BeforeEach
    void open(@TempDir Path directory) {
        harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
        harness.log().topics().create(new TopicSpec(id + "-in", 1, ANY_TIME));
        harness.log().topics().create(new TopicSpec(id + "-dead", 1, NO_FUTURE));
        settings = harness.settings("application.id", id, "errors.dead.letter.queue.topic.name", id + "-dead");
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @Test
    void nullKeyForACompactedTopic_isDroppedByTheProductionHandlerWithoutAnAbort() throws InterruptedException {
        copyTo(COMPACTED);
        writeBetweenValidRecords(null, nowMs);
        settings.put("production.exception.handler", Dropping.class);

        assertOnlyTheInvalidRecordIsDropped();

        assertThat(transactionErrors.told()).isEmpty();
    }

    @Test
    void timestampPastTheLimit_isDropped_andItsDeadLetterGetsAValidOne() throws InterruptedException {
        copyTo(NO_FUTURE);
        writeBetweenValidRecords("b", tomorrowMs);
        settings.put("production.exception.handler", Dropping.class);

        assertOnlyTheInvalidRecordIsDropped();

        assertThat(transactionErrors.told()).isEmpty();
    }

    @Test
    void timestampJustPastTheLimit_isDroppedWhenTheBrokerHasRejectedIt() throws InterruptedException {
        copyTo(Map.of("message.timestamp.before.max.ms", "3600000"));
        writeBetweenValidRecords("b", nowMs - 3_600_001);
        settings.put("production.exception.handler", Dropping.class);

        assertOnlyTheInvalidRecordIsDropped();

        assertThat(transactionErrors.told())
                .extracting(TransactionErrorContext::category)
                .containsOnly(ErrorCategory.ABORTABLE);
    }

    @Test
    void invalidRecordThatIsNotDropped_stopsAsInvalidConfigurationAndIsNamed() {
        copyTo(COMPACTED);
        writeBetweenValidRecords(null, nowMs);

        try (StreamsApp app = start()) {
            assertThat(AppHarness.awaitFailure(app))
                    .hasMessageContainingAll(
                            "INVALID_CONFIGURATION",
                            "offset=1",
                            id + "-out is compacted",
                            "production.exception.handler");
        }

        assertThat(transactionErrors.told())
                .extracting(TransactionErrorContext::category)
                .containsExactly(ErrorCategory.INVALID_CONFIGURATION);
        assertThat(values("-dead")).containsExactly("invalid");
    }

    @Test
    void invalidRecordClassifiedAsAbortable_isIsolatedForTheProcessingHandler() throws InterruptedException {
        copyTo(COMPACTED);
        writeBetweenValidRecords(null, nowMs);
        settings.put(
                "transaction.error.classifier",
                ErrorClassifier.standard().withCategory(InvalidRecordException.class, ErrorCategory.ABORTABLE));
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);

        assertOnlyTheInvalidRecordIsDropped();
    }

    @Test
    void timestampThatAChangelogRejects_isIsolatedForTheProcessingHandler() throws InterruptedException {
        harness.log().topics().create(new TopicSpec(id + "-out", 1, ANY_TIME));
        builder.<String, String>stream(id + "-in")
                .toTable(Materialized.<String, String>as(Stores.inMemoryKeyValueStore("rows"))
                        .withLoggingEnabled(NO_FUTURE))
                .toStream()
                .to(id + "-out");
        writeBetweenValidRecords("b", tomorrowMs);
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);

        assertOnlyTheInvalidRecordIsDropped();
    }

    @Test
    void userCodeKeepsAbortingForOneRecord_isSkippedAfterTheLimitAndAProbe() throws InterruptedException {
        copyTo(ANY_TIME);
        builder.stream(id + "-in")
                .filter((key, value) -> value.equals("invalid"))
                .foreach((key, value) -> {
                    throw new AbortableTransactionException("never");
                });
        writeBetweenValidRecords("b", nowMs);
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        settings.put("retry.backoff.ms", "1");

        assertOnlyTheInvalidRecordIsDropped();

        assertThat(transactionErrors.told())
                .extracting(TransactionErrorContext::attempt)
                .endsWith(10, 11, 12);
    }

    private void copyTo(Map<String, String> topicSettings) {
        harness.log().topics().create(new TopicSpec(id + "-out", 1, topicSettings));
        builder.stream(id + "-in").to(id + "-out");
    }

    private void writeBetweenValidRecords(String key, long timestamp) {
        String topic = id + "-in";
        harness.write(
                topic,
                List.of(
                        new ProducerRecord<>(topic, 0, nowMs, "a", "first"),
                        new ProducerRecord<>(topic, 0, timestamp, key, "invalid"),
                        new ProducerRecord<>(topic, 0, nowMs, "c", "last")));
    }

    private void assertOnlyTheInvalidRecordIsDropped() throws InterruptedException {
        try (StreamsApp app = start()) {
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
        assertThat(values("-out")).containsExactly("first", "last");
        assertThat(values("-dead")).containsExactly("invalid");
    }

    private StreamsApp start() {
        StreamsApp app = harness.app(builder.build(), settings);
        app.setTransactionErrorHandler(transactionErrors);
        app.start();
        return app;
    }

    private List<String> values(String topicSuffix) {
        return harness.read(id + topicSuffix, new StringDeserializer()).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    /** Drops rejected output, with the default dead letter. */
    public static final class Dropping extends DefaultProductionExceptionHandler {
        @Override
        public Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
            return Response.resume(super.handleError(context, record, exception).deadLetterQueueRecords());
        }
    }
}
