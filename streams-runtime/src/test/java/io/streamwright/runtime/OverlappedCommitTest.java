package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A task processes its next transaction while a commit is in flight. */
class OverlappedCommitTest {
    private static final TopicPartition INPUT = new TopicPartition("in", 0);
    private static final String DEAD_LETTER_TOPIC = "errors.dead.letter.queue.topic.name";

    private final FaultyLog faults = new FaultyLog();
    private final List<String> transactionIds = new ArrayList<>();

    private AppHarness harness;
    private ManualCommitApp app;

    @BeforeEach
    void openLog(@TempDir(factory = InMemoryTempDir.class) Path directory) {
        harness = new AppHarness(directory);
        List.of("in", "out", "dead").forEach(topic -> harness.createTopic(topic, 1));
    }

    @AfterEach
    void close() {
        app.close();
        harness.close();
    }

    @Test
    void nextTransaction_readsTheCommittingWrites_andIsInvisibleUntilItsOwnCommit() {
        startWithCommitInFlight();
        Map<TopicPartition, Long> firstEnd = app.task().status().consumed();
        overlap("b", "c");
        assertThat(app.processed()).isEqualTo(3);
        assertThat(committedState()).isNull();

        app.sendCommits();
        app.run();

        assertThat(values("out")).containsExactly("a");
        assertThat(committedState()).isEqualTo("a");
        assertThat(app.task().view().consumed()).isEqualTo(firstEnd);
        assertThat(app.task().committedOffsets()).isEqualTo(firstEnd);
        String second = "0_0@in-0:" + firstEnd.get(INPUT);
        assertThat(transactionIds).containsExactly("0_0@in-0:0", second, second);
        app.finish();
        assertThat(values("out")).containsExactly("a", "ab", "abc");
        assertThat(app.task().status().transactions().commits()).isEqualTo(2);
    }

    @Test
    void failedCommit_dropsBothTransactions() {
        startWithCommitInFlight();
        overlap("b");

        failNextCommit();
        app.finish();

        assertThat(app.processed()).isEqualTo(4);
        assertThat(values("out")).containsExactly("a", "ab");
        assertThat(app.task().status().transactions().aborts()).isEqualTo(1);
    }

    @Test
    void retriedCommit_keepsBothTransactions() {
        startWithCommitInFlight();
        overlap("b");

        Fault fault = faults.at(LogCall.COMMIT).fail(TimeoutException::new);
        app.finish();

        assertThat(fault.fired()).isEqualTo(1);
        assertThat(app.processed()).isEqualTo(2);
        assertThat(values("out")).containsExactly("a", "ab");
    }

    @Test
    void commitWhoseResponseIsLost_dropsOnlyTheNextTransaction() {
        startWithCommitInFlight();
        overlap("b");

        faults.at(LogCall.COMMIT).afterItTookEffect().fail(TimeoutException::new);
        app.finish();

        assertThat(app.processed()).isEqualTo(3);
        assertThat(values("out")).containsExactly("a", "ab");
    }

    @Test
    void failingRecord_sparesTheCommitInFlight_andCountsItsAttempts() {
        startWithCommitInFlight(DEAD_LETTER_TOPIC, "dead");
        overlap("b", "throw");
        assertThat(app.stepped().takeFailure()).isEmpty();

        app.finish();
        assertThat(app.stepped().takeFailure().orElseThrow()).hasMessageContainingAll("offset=3", "bad record");
        app.stepped().resume();
        app.finish();

        assertThat(values("out")).containsExactly("a");
        assertThat(committedState()).isEqualTo("a");
        assertThat(deadLetterHeaders("__streamwright.errors.attempt")).containsExactly("1", "2");
    }

    @Test
    void failingRecord_isReportedWhenTheCommitInFlightFailsToo() {
        startWithCommitInFlight(DEAD_LETTER_TOPIC, "dead");
        overlap("throw");

        failNextCommit();
        app.finish();

        assertThat(app.stepped().takeFailure().orElseThrow()).hasMessageContaining("bad record");
        assertThat(values("out")).isEmpty();
        assertThat(values("dead")).containsExactly("throw");
    }

    @Test
    void deadLetterWhoseOwnCommitFails_isWrittenAgain() {
        startWithCommitInFlight(DEAD_LETTER_TOPIC, "dead");
        overlap("throw");
        app.sendCommits();

        Fault fault = failNextCommit();
        app.finish();

        assertThat(fault.fired()).isEqualTo(1);
        assertThat(values("dead")).containsExactly("throw");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void skippedRecord_hasOneDeadLetter(boolean commitFails) {
        startWithCommitInFlight(
                DEAD_LETTER_TOPIC,
                "dead",
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName());
        overlap("throw", "b");

        if (commitFails) {
            failNextCommit();
        }
        app.finish();

        assertThat(values("dead")).containsExactly("throw");
        assertThat(values("out")).containsExactly("a", "ab");
    }

    @Test
    void overlappingRecordThatIsTooLarge_reachesTheHandlerWithItsOwnInput() {
        startWithCommitInFlight(DEAD_LETTER_TOPIC, "dead");
        overlap("bytes:2000000", "b");
        assertThat(app.processed()).as("the record after it waits").isEqualTo(1);

        app.finish();

        assertThat(app.stepped().takeFailure().orElseThrow())
                .hasCauseInstanceOf(RecordTooLargeException.class)
                .hasMessageContaining("offset=2");
        assertThat(values("dead")).containsExactly("bytes:2000000");
        assertThat(values("out")).containsExactly("a");
    }

    @Test
    void bufferedRecords_doNotShareArraysWithTheProcessor() {
        startWithCommitInFlight();
        overlap("reuse");

        app.finish();

        assertThat(values("out")).containsExactly("a", "x", "y");
        assertThat(harness.readBytes("out").get(1).headers().lastHeader("copy").value())
                .containsExactly('x');
    }

    @Test
    void bufferedOutput_isBounded() {
        startWithCommitInFlight();

        overlap(Collections.nCopies(20, "bytes:1000000").toArray(String[]::new));

        assertThat(app.processed()).as("a task buffers at most 4 MiB").isBetween(2L, 1L + 5);
        app.finish();
        assertThat(harness.readBytes("out")).hasSize(21);
    }

    @Test
    void uncommittedState_isBounded() {
        startWithCommitInFlight("statestore.uncommitted.max.bytes", "100000");
        overlap("b".repeat(200_000));

        write("c");
        app.run();

        assertThat(app.processed()).isEqualTo(2);
        app.finish();
        assertThat(committedState()).endsWith("bc");
    }

    @Test
    void requestedCommit_endsTheNextTransactionAtItsRecord() {
        startWithCommitInFlight();
        overlap("b", "commit", "c");
        assertThat(app.processed()).isEqualTo(3);

        app.sendCommits();
        app.run();
        app.sendCommits();

        assertThat(values("out")).containsExactly("a", "ab");
    }

    @Test
    void punctuationOfADroppedTransaction_runsAgain() {
        startWithCommitInFlight();
        app.advance(Script.PUNCTUATION.toMillis());
        app.run();
        Fault release = faults.at(LogCall.APPEND).fail(() -> new TransactionAbortableException("injected"));

        app.sendCommits();
        app.run();
        assertThat(release.fired()).isEqualTo(1);
        write("b");
        app.finish();

        assertThat(values("out")).containsExactly("a", "tick", "ab");
    }

    @Test
    void poisonRecordInAnOverlappedCommit_isTheOnlyOneSkipped() {
        faults.at(LogCall.COMMIT)
                .withRecord(record -> Arrays.equals(record.value(), new byte[3]))
                .always()
                .fail(() -> new TransactionAbortableException("poison"));
        write("bytes:3");
        startWithCommitInFlight(
                DEAD_LETTER_TOPIC,
                "dead",
                "processing.exception.handler",
                LogAndContinueProcessingExceptionHandler.class.getName(),
                "retry.backoff.ms",
                "0");
        overlap("b", "c");

        app.finish();

        assertThat(values("dead")).containsExactly("bytes:3");
        assertThat(values("out")).containsExactly("a", "ab", "abc");
    }

    @Test
    void closeOrRevocation_commitsBothTransactions() {
        startWithCommitInFlight();
        overlap("b");

        app.task().requestClose();
        app.run();
        app.finish();

        assertThat(app.task().isClosed()).isTrue();
        assertThat(values("out")).containsExactly("a", "ab");
    }

    @Test
    void closeDuringAFailingCommit_commitsNeitherTransaction() {
        startWithCommitInFlight();
        overlap("b");

        app.task().requestClose();
        failNextCommit();
        app.finish();

        assertThat(app.task().isClosed()).isTrue();
        assertThat(values("out")).isEmpty();
    }

    @Test
    void closeWhileCommitsKeepTimingOut_retriesForOneTransactionTimeout() {
        long timeoutMs = 20_000;
        startWithCommitInFlight("transaction.timeout.ms", Long.toString(timeoutMs));
        Fault timeouts = faults.at(LogCall.COMMIT).always().fail(() -> new TimeoutException("injected"));
        long requestedMs = app.nowMs();

        app.task().requestClose();
        app.finish();

        assertThat(app.task().isClosed()).isTrue();
        assertThat(app.stepped().takeFailure()).isEmpty();
        assertThat(timeouts.fired()).isGreaterThan(1);
        assertThat(app.nowMs() - requestedMs).as("simulated time").isBetween(timeoutMs / 2, timeoutMs);
        assertThat(values("out")).isEmpty();
    }

    @Test
    void closeAfterAFailingRecord_commitsOnlyTheOlderTransaction() {
        startWithCommitInFlight();
        overlap("b", "throw");

        app.task().requestClose();
        app.finish();

        assertThat(app.task().isClosed()).isTrue();
        assertThat(app.stepped().takeFailure()).isPresent();
        assertThat(values("out")).containsExactly("a");
    }

    private void startWithCommitInFlight(String... settings) {
        Topology topology = new Topology()
                .addSource("source", "in")
                .addProcessor("script", Script::new, "source")
                .addStateStore(
                        Stores.keyValueStoreBuilder(
                                Stores.persistentKeyValueStore("text"), Serdes.String(), Serdes.String()),
                        "script")
                .addSink("sink", "out", new StringSerializer(), new ByteArraySerializer(), "script");
        write("a");
        app = new ManualCommitApp(topology, harness.settings(settings), faults.wrap(harness.log()));
        app.processAndStartCommit();
    }

    private void overlap(String... values) {
        int seenBefore = transactionIds.size();
        write(values);
        app.run();
        assertThat(transactionIds).as("records seen during the commit").hasSizeGreaterThan(seenBefore);
        assertThat(app.commitsInFlight()).isEqualTo(1);
    }

    private void write(String... values) {
        harness.write(
                "in",
                Arrays.stream(values)
                        .map(value -> new ProducerRecord<>("in", 0, 0L, "key", value))
                        .toList());
    }

    private Fault failNextCommit() {
        return faults.at(LogCall.COMMIT).fail(() -> new TransactionAbortableException("injected"));
    }

    private List<String> values(String topic) {
        return harness.read(topic, new StringDeserializer()).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private List<String> deadLetterHeaders(String name) {
        return harness.readBytes("dead").stream()
                .map(record -> new String(record.headers().lastHeader(name).value(), UTF_8))
                .toList();
    }

    @SuppressWarnings("unchecked") // the store was built with string serdes
    private String committedState() {
        return app.task()
                .view()
                .ask("text", false, store -> ((KeyValueStore<String, String>) store).get("key"))
                .value();
    }

    /** Obeys values that are commands. Appends any other value to the stored text, and forwards the result. */
    private final class Script extends ContextualProcessor<String, String, String, byte[]> {
        static final Duration PUNCTUATION = Duration.ofSeconds(5);

        @Override
        public void init(ProcessorContext<String, byte[]> context) {
            super.init(context);
            context.schedule(
                    PUNCTUATION,
                    PunctuationType.WALL_CLOCK_TIME,
                    time -> context.forward(new Record<>("key", "tick".getBytes(UTF_8), time)));
        }

        @Override
        public void process(Record<String, String> record) {
            transactionIds.add(context().transactionId().toString());
            String[] command = record.value().split(":", 2);
            switch (command[0]) {
                case "throw" -> throw new IllegalArgumentException("bad record");
                case "commit" -> context().commit();
                case "bytes" -> context().forward(record.withValue(new byte[Integer.parseInt(command[1])]));
                case "reuse" -> {
                    byte[] buffer = {'x'};
                    record.headers().add("copy", buffer);
                    context().forward(record.withValue(buffer));
                    buffer[0] = 'y';
                    context().forward(record.withValue(buffer));
                }
                default -> {
                    KeyValueStore<String, String> store = context().getStateStore("text");
                    String text = Objects.toString(store.get(record.key()), "") + record.value();
                    store.put(record.key(), text);
                    context().forward(record.withValue(text.getBytes(UTF_8)));
                }
            }
        }
    }
}
