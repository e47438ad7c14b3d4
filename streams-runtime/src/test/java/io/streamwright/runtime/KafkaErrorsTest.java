package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.embedded.simulation.cluster.Response;
import io.streamwright.testing.LongRuns;
import io.streamwright.transaction.committer.SharedCommitters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Recoverable broker errors reach the handler with the right category, and cause no loss or duplicate. */
@Tag("broker")
final class KafkaErrorsTest {
    @TempDir
    private Path directory;

    private final RecordingErrorHandler handler = new RecordingErrorHandler();
    private String id;
    private AppHarness harness;
    private String scope = "instance";
    private int written;

    @BeforeEach
    void name(TestInfo test) {
        id = test.getTestMethod().orElseThrow().getName();
    }

    @AfterEach
    void close() {
        harness.close();
    }

    /** KIP-98: opening a transactional id fences its previous producer. */
    @Test
    void taskIdOpenedByAnotherClient_isReopened() throws Exception {
        scope = "task";
        run(KafkaBroker.shared(), (app, admin) -> {
            fence(id + "-0_0");
            processOne(app);
            assertThat(told(ErrorCategory.APPLICATION_RECOVERABLE))
                    .hasOnlyElementsOfType(InvalidProducerEpochException.class)
                    .hasSize(1);
        });
    }

    /** One task, and input without markers: every transaction begins with a record, which meets the error. */
    @Test
    void committerIdOpenedByAnotherClient_isReopened_andTheTaskIsToldOnce() throws Exception {
        open(KafkaBroker.shared());
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(id + "-in").to(id + "-out");
        Map<String, Object> client = Map.of("bootstrap.servers", harness.address());
        try (var input = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
                StreamsApp app = new StreamsApp(
                        builder.build(), harness.settings("application.id", id, "group.instance.id", "i"))) {
            app.setTransactionErrorHandler(handler);
            app.start();
            String fenced = id + "-i-committer-0";
            await().atMost(AppHarness.LONG).until(() -> {
                processOne(app, input);
                return harness.log().topics().transactions().stream()
                        .anyMatch(listed -> listed.transactionalId().equals(fenced)
                                && listed.state().endsWith("Commit"));
            });

            fence(fenced);
            // Another committer takes the records for as long as this one waits for its markers.
            await().atMost(AppHarness.LONG).until(() -> {
                processOne(app, input);
                return !handler.told().isEmpty();
            });
            for (int record = 0; record < SharedCommitters.MIN_COUNT; record++) {
                processOne(app, input);
            }
        }
        assertThat(handler.told()).singleElement().satisfies(context -> {
            assertThat(context.category()).isEqualTo(ErrorCategory.APPLICATION_RECOVERABLE);
            assertThat(context.cause()).isExactlyInstanceOf(InvalidProducerEpochException.class);
        });
        assertThat(harness.read(id + "-out")).hasSize(written).doesNotHaveDuplicates();
    }

    private void fence(String transactionalId) {
        harness.log()
                .openWriter(new WriterOptions(transactionalId, Duration.ofSeconds(10), AppHarness.LONG))
                .close();
    }

    @Test
    void memberThatTheGroupHasForgotten_joinsAgain() throws Exception {
        run(KafkaBroker.shared(), (app, admin) -> {
            admin.removeMembersFromConsumerGroup(id, new RemoveMembersFromConsumerGroupOptions())
                    .all()
                    .get();
            processOne(app);
            assertThat(told(ErrorCategory.APPLICATION_RECOVERABLE)).hasOnlyElementsOfType(CommitFailedException.class);
        });
    }

    /** KAFKA-16699: after days without a record the coordinator has forgotten the id. */
    @Test
    void idleTaskWhoseIdHasExpired_reopensIt() throws Exception {
        try (KafkaBroker forgetful = KafkaBroker.start(Map.of(
                "transactional.id.expiration.ms",
                "3000",
                "transaction.remove.expired.transaction.cleanup.interval.ms",
                "200"))) {
            run(forgetful, (app, admin) -> {
                await().atMost(AppHarness.LONG)
                        .until(() -> admin.listTransactions().all().get().stream()
                                .noneMatch(open -> open.transactionalId().startsWith(id)));
                handler.told().clear();
                processOne(app);
                assertThat(told(ErrorCategory.APPLICATION_RECOVERABLE))
                        .isNotEmpty()
                        .hasOnlyElementsOfType(InvalidPidMappingException.class);
            });
        }
    }

    /** A producer waits for the topic to come back, and only says which partition it was. */
    @Test
    @LongRuns.Only // it needs a broker of its own
    void deletedOutputWithoutAutomaticCreation_isNamed_andWrittenOnceItExists() throws Exception {
        try (KafkaBroker broker = KafkaBroker.start(Map.of("auto.create.topics.enable", "false"))) {
            open(broker);
            deleteOutputAndCreateItAgain();
        }
    }

    private void deleteOutputAndCreateItAgain() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in").to(id + "-out");
        String[] impatient = {
            "application.id", id, "producer.delivery.timeout.ms", "2000", "producer.request.timeout.ms", "1000"
        };
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", harness.address()));
                StreamsApp app = new StreamsApp(builder.build(), harness.settings(impatient))) {
            app.start();
            processOne(app);
            admin.deleteTopics(List.of(id + "-out")).all().get();

            writeOne();

            assertThat(AppHarness.awaitFailure(app))
                    .hasMessageContaining("output topic " + id + "-out does not exist: create it");
        }

        harness.createTopic(id + "-out", 1);
        harness.runToEnd(builder.build(), impatient);
        assertThat(harness.read(id + "-out")).containsExactly("2=word@0");
    }

    /** Both are known before the producer sees the record: the transaction continues without it. */
    @Test
    void outputThatTheBrokerWouldNotTake_isTheProductionHandlersAffair() throws Exception {
        open(KafkaBroker.shared());
        harness.log().topics().create(new TopicSpec(id + "-small", 1, Map.of("max.message.bytes", "500")));

        runSorted(
                List.of("out", "1", "small", "x".repeat(1000), "nowhere", "2", "out", "3"),
                "production.exception.handler",
                LeavingOut.class.getName());

        assertThat(harness.read(id + "-out")).containsExactly("out=1@0", "out=3@0");
        assertThat(harness.read(id + "-small")).isEmpty();
        assertThat(handler.told()).isEmpty();
    }

    /** How small a batch gets is known when it is compressed: then the broker refuses the transaction, and the record is searched for. */
    @Test
    void compressedRecordThatTheBrokerFindsTooLarge_isFoundAndLeftOut() throws Exception {
        open(KafkaBroker.shared());
        harness.log().topics().create(new TopicSpec(id + "-small", 1, Map.of("max.message.bytes", "500")));

        runSorted(
                List.of("small", "1", "small", incompressible(), "small", "x".repeat(2_000), "small", "4"),
                "producer.compression.type",
                "gzip",
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());

        assertThat(harness.read(id + "-small"))
                .containsExactly("small=1@0", "small=" + "x".repeat(2_000) + "@0", "small=4@0");
        assertThat(told(ErrorCategory.ABORTABLE))
                .isNotEmpty()
                .hasOnlyElementsOfType(RecordTooLargeException.class)
                .hasSameSizeAs(handler.told());
    }

    /** A producer splits such a batch into the same one again, for as long as its {@code batch.size} is above what the topic takes. */
    @Test
    void compressedBatchThatIsSplitInVain_goesThroughWithTheNextProducer() throws Exception {
        open(KafkaBroker.shared());
        harness.log().topics().create(new TopicSpec(id + "-small", 1, Map.of("max.message.bytes", "500")));
        String dense = "x".repeat(2_000);
        List<String> values =
                List.of(dense, "1", "2", dense, "4", incompressible(), dense, "7"); // the smallest that does it
        harness.write(
                id + "-in",
                IntStream.range(0, values.size())
                        .boxed()
                        .flatMap(number -> Stream.of(number.toString(), values.get(number)))
                        .toArray(String[]::new));
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in").to(id + "-small");

        harness.runToEnd(
                builder.build(),
                "application.id",
                id,
                "producer.compression.type",
                "gzip",
                "producer.transaction.timeout.ms",
                "2000",
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());

        assertThat(harness.read(id + "-small"))
                .extracting(record -> record.substring(0, 1))
                .containsExactly("0", "1", "2", "3", "4", "6", "7");
    }

    private static String incompressible() {
        return new Random(1)
                .ints(2_000, ' ', '~')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Writes records one after the other; each goes to the topic that its key names. */
    private void runSorted(List<String> keysAndValues, String... settings) throws InterruptedException {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in").to((key, value, context) -> id + "-" + key);
        Properties all = harness.settings(settings);
        all.put("application.id", id);
        try (StreamsApp app = new StreamsApp(builder.build(), all)) {
            app.setTransactionErrorHandler(handler);
            app.start();
            for (int index = 0; index < keysAndValues.size(); index += 2) {
                harness.write(id + "-in", keysAndValues.get(index), keysAndValues.get(index + 1));
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            }
        }
    }

    private void open(KafkaBroker broker) {
        harness = new AppHarness(directory, LogProviders.installed(), broker.address());
        harness.createTopic(id + "-in", 1);
        harness.createTopic(id + "-out", 1);
    }

    /** Records linger until the commit, so the offsets always meet an error first, which determines its type. */
    private void run(KafkaBroker broker, Scene scene) throws Exception {
        open(broker);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()));
                StreamsApp app = new StreamsApp(
                        wordCount(),
                        harness.settings(
                                "application.id",
                                id,
                                "transaction.scope",
                                scope,
                                "statestore.cache.max.bytes",
                                "0",
                                "producer.linger.ms",
                                "5000"))) {
            app.setTransactionErrorHandler(handler);
            app.start();
            processOne(app);
            scene.play(app, admin);
        }
        assertThat(harness.read(id + "-out", new LongDeserializer()).stream()
                        .map(count -> count.key() + "=" + count.value()))
                .containsExactlyElementsOf(IntStream.rangeClosed(1, written)
                        .mapToObj(count -> "word=" + count)
                        .toList());
    }

    private void writeOne() {
        written++;
        harness.write(id + "-in", Integer.toString(written), "word");
    }

    private void processOne(StreamsApp app) throws InterruptedException {
        writeOne();
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
    }

    private void processOne(StreamsApp app, Producer<String, String> input)
            throws InterruptedException, ExecutionException {
        written++;
        input.send(new ProducerRecord<>(id + "-in", Integer.toString(written), "word"))
                .get();
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
    }

    private List<Throwable> told(ErrorCategory category) {
        return handler.told().stream()
                .filter(context -> context.category() == category)
                .map(TransactionErrorContext::cause)
                .toList();
    }

    private Topology wordCount() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in")
                .groupBy((key, word) -> word, Grouped.as("grouped"))
                .count(Materialized.as("counted"))
                .toStream()
                .to(id + "-out", Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }

    /** Drops what cannot be written. */
    public static final class LeavingOut implements ProductionExceptionHandler {
        @Override
        public Response handleError(
                ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception exception) {
            return Response.resume();
        }
    }

    /** An action while the application runs. */
    private interface Scene {
        void play(StreamsApp app, Admin admin) throws InterruptedException, ExecutionException;
    }
}
