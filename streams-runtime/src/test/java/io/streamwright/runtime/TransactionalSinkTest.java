package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.client.LogProviders;
import io.streamwright.processor.api.Record;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.sink.RecordRejectedBySinkException;
import io.streamwright.sink.SinkPosition;
import io.streamwright.sink.SinkWriter;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.InMemorySink;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.SinkContract;
import io.streamwright.testing.TopologyTestDriver;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The runtime's side of a transactional sink, against a sink in memory that fails on demand. */
@Tag("broker")
final class TransactionalSinkTest {
    private final String id = "app-" + UUID.randomUUID();
    private final String in = id + "-in";
    private final String dead = id + "-dead";
    private final String sinkTopic = id + "-db-to-sink-repartition";
    private final InMemorySink<String, String> stored = new InMemorySink<>();

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    @Test
    void inMemorySink_keepsTheContract() {
        contractOf(stored).verify();
    }

    @Test
    void sinkWithoutFencing_breaksTheContract() {
        TransactionalSink<String, String> unfenced = intercepting(
                (partition, records, next, writer) -> stored.open(partition).write(records, next));

        assertThatThrownBy(contractOf(unfenced)::verify).hasMessageContaining("fences its earlier writers");
    }

    private SinkContract<String, String> contractOf(TransactionalSink<String, String> sink) {
        return new SinkContract<>(
                sink,
                number -> new Record<>("key", "" + number, 0),
                () -> values().stream().map(Integer::valueOf).toList());
    }

    @Test
    void testDriver_writesCommittedResultsOnly_alsoAcrossACrash() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(in).groupByKey().reduce(String::concat).writeTo("db", stored);
        var settings = new Properties();
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            var input = driver.createInputTopic(in, new StringSerializer(), new StringSerializer());
            input.pipeInput("k", "a");
            assertThat(values()).containsExactly("a");

            driver.commitByHand();
            input.pipeInput("k", "b");
            assertThat(values()).containsExactly("a");

            driver.crash();
            driver.restart();
            driver.commitEachRecord();
            input.pipeInput("k", "c");
            assertThat(values()).containsExactly("a", "ab", "abc");
        }
    }

    /** Errors of the sink before and after its commit, and aborts on the log, while a tenth of the records is rejected. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void faultsOnBothSides_eachRecordIsWrittenOrADeadLetterOnce_inOrder(boolean onKafka) throws InterruptedException {
        var random = new Random(1);
        TransactionalSink<String, String> sink = intercepting((partition, records, next, writer) -> {
            int fate = random.nextInt(20);
            if (fate == 0) {
                throw ErrorCategory.ABORTABLE.exception("deadlock", null);
            }
            if (records.stream().anyMatch(record -> record.value().endsWith("7"))) {
                throw new RecordRejectedBySinkException("too long");
            }
            writer.write(records, next);
            if (fate == 1) {
                throw ErrorCategory.APPLICATION_RECOVERABLE.exception("no answer to the commit", null);
            }
        });
        var log = new FaultyLog();
        var aborts = log.at(LogCall.APPEND)
                .ofTopic(dead)
                .skip(3)
                .times(3)
                .fail(() -> new TransactionAbortableException("injected"));
        try (AppHarness harness = onKafka
                ? new AppHarness(directory, log, KafkaBroker.shared().address())
                : new AppHarness(directory, log)) {
            createTopics(harness, 3);
            write(harness, 0, 200);

            run(harness, topology(sink), "retry.backoff.ms", "1");

            assertThat(aborts.fired()).isEqualTo(3);
            assertThat(deadLetters(harness))
                    .containsExactlyInAnyOrderElementsOf(
                            numbers(0, 200).filter(value -> value.endsWith("7")).toList());
            assertThat(values())
                    .containsExactlyInAnyOrderElementsOf(numbers(0, 200)
                            .filter(value -> !value.endsWith("7"))
                            .toList());
            assertThat(stored.records().stream()
                            .filter(record -> record.key().equals("key-1"))
                            .map(record -> Integer.valueOf(record.value())))
                    .isSorted();
        }
    }

    @Test
    void sinkFailsAfterADeadLetterHasCommitted_recordIsNotTriedAgain() throws InterruptedException {
        var rejections = new AtomicInteger();
        var fails = new AtomicBoolean(true);
        TransactionalSink<String, String> sink = intercepting((partition, records, next, writer) -> {
            if (records.stream().anyMatch(record -> record.value().equals("0"))) {
                rejections.incrementAndGet();
                throw new RecordRejectedBySinkException("too long");
            }
            if (fails.getAndSet(false)) {
                throw ErrorCategory.PRODUCER_RETRIABLE.exception("down", null);
            }
            writer.write(records, next);
        });
        try (AppHarness harness = harness(1)) {
            write(harness, 0, 3);

            run(harness, topology(sink));

            assertThat(rejections).hasValue(1);
            assertThat(deadLetters(harness)).containsExactly("0");
            assertThat(values()).containsExactly("1", "2");
        }
    }

    @Test
    void unreadableRecordBehindAFailingBatch_isADeadLetterOnce() throws InterruptedException {
        var failures = new AtomicInteger(3);
        TransactionalSink<String, String> sink = intercepting((partition, records, next, writer) -> {
            if (failures.getAndDecrement() > 0) {
                throw ErrorCategory.PRODUCER_RETRIABLE.exception("down", null);
            }
            writer.write(records, next);
        });
        var builder = new StreamsBuilder();
        builder.<String, String>stream(in)
                .writeTo(
                        "db",
                        sink,
                        Repartitioned.with(
                                null,
                                Serdes.serdeFrom(
                                        new StringSerializer(),
                                        (topic, bytes) ->
                                                "" + Integer.parseInt(new String(bytes, StandardCharsets.UTF_8)))));
        try (AppHarness harness = harness(1)) {
            harness.write(in, "k", "1", "k", "x", "k", "2");

            run(
                    harness,
                    builder.build(),
                    "retry.backoff.ms",
                    "1",
                    "deserialization.exception.handler",
                    LogAndContinueExceptionHandler.class.getName());

            assertThat(deadLetters(harness)).containsExactly("x");
            assertThat(values()).containsExactly("1", "2");
        }
    }

    @Test
    void writesKeepFailingWhileTheSinkIsAheadOfTheCommittedOffset_handlerCountsTheAttempts() {
        var isFirst = new AtomicBoolean(true);
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        TransactionalSink<String, String> sink = intercepting((partition, records, next, writer) -> {
            if (isFirst.getAndSet(false)) {
                writer.write(records, next);
            }
            throw ErrorCategory.PRODUCER_RETRIABLE.exception("the disk is full", null);
        });
        try (AppHarness harness = harness(1);
                StreamsApp app = harness.app(topology(sink), settings(harness))) {
            write(harness, 0, 12_000); // several batches
            app.setTransactionErrorHandler(error -> {
                attempts.add(error.attempt());
                return TransactionErrorResponse.retry().withBackoff(Duration.ofMillis(1));
            });
            app.start();

            await().atMost(AppHarness.LONG).until(() -> attempts.size() >= 10);
            assertThat(List.copyOf(attempts).subList(0, 10)).containsExactly(1, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        }
    }

    @Test
    void writesKeepFailing_handlerCountsTheAttempts_andLagStays() throws InterruptedException {
        var isFull = new AtomicBoolean(true);
        List<TransactionErrorContext> errors = new CopyOnWriteArrayList<>();
        TransactionalSink<String, String> sink = intercepting((partition, records, next, writer) -> {
            if (isFull.get()) {
                throw ErrorCategory.PRODUCER_RETRIABLE.exception("the disk is full", null);
            }
            writer.write(records, next);
        });
        try (AppHarness harness = harness(1);
                StreamsApp app = harness.app(topology(sink), settings(harness, "transaction.timeout.ms", "1000"))) {
            write(harness, 0, 100);
            app.setTransactionErrorHandler(error -> {
                errors.add(error);
                return TransactionErrorResponse.retry().withBackoff(Duration.ofMillis(1));
            });
            app.start();

            await().atMost(AppHarness.LONG).until(() -> errors.stream().anyMatch(error -> error.attempt() > 15));
            await().atMost(AppHarness.LONG)
                    .until(() -> app.status().tasks().stream()
                            .anyMatch(task ->
                                    task.id().subtopology() == 1 && task.lag().orElse(0) >= 100));
            assertThat(app.awaitCaughtUp(Duration.ofMillis(50))).isFalse();
            await().atMost(AppHarness.LONG)
                    .until(() -> app.status().readiness().reason().startsWith("Task 1_0 has had work and no commit"));
            isFull.set(false);

            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            await().atMost(AppHarness.LONG).until(() -> app.status().readiness().ok());
            assertThat(errors).allSatisfy(error -> {
                assertThat(error.category()).isEqualTo(ErrorCategory.PRODUCER_RETRIABLE);
                assertThat(error.taskId()).hasToString("1_0");
            });
            assertThat(values()).hasSize(100);
            assertThat(deadLetters(harness)).isEmpty();
        }
    }

    @Test
    void oneWriteHangs_otherTasksOfItsWorkerGoOn_onBoundedThreads() throws InterruptedException {
        var release = new CountDownLatch(1);
        var running = new AtomicInteger();
        var most = new AtomicInteger();
        Set<Integer> written = ConcurrentHashMap.newKeySet();
        TransactionalSink<String, String> sink = intercepting((partition, records, next, writer) -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            if (partition.partition() == 0) {
                Uninterruptibles.awaitUninterruptibly(release);
            }
            writer.write(records, next);
            written.add(partition.partition());
            running.decrementAndGet();
        });
        try (AppHarness harness = harness(32);
                StreamsApp app = harness.app(topology(sink), settings(harness, "num.stream.threads", "1"))) {
            harness.write(in, numbers(0, 1_000).flatMap(n -> Stream.of(n, n)).toArray(String[]::new));
            app.start();

            await().atMost(AppHarness.LONG).until(() -> written.size() == 31);
            await().atMost(AppHarness.LONG)
                    .until(() -> app.status().tasks().stream()
                            .map(TaskReport::waitingFor)
                            .anyMatch(wait -> wait.kind() == Wait.Kind.SINK
                                    && wait.sentence().endsWith("for its sink to commit a batch.")));
            assertThat(app.awaitCaughtUp(Duration.ofMillis(50))).isFalse();
            assertThat(harness.log().topics().lastCommittedOffsets(id))
                    .extractingByKey(new TopicPartition(sinkTopic, 0))
                    .satisfies(committed -> assertThat(committed.offset()).isZero());
            release.countDown();

            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(values()).hasSize(1_000);
            assertThat(most.get()).isBetween(2, 4);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void applicationIsReset_isRefused_untilTheChangeIsAccepted(boolean onKafka) throws InterruptedException {
        try (AppHarness harness = onKafka
                ? new AppHarness(
                        directory,
                        LogProviders.installed(),
                        KafkaBroker.shared().address())
                : new AppHarness(directory)) {
            createTopics(harness, 1);
            write(harness, 0, 3);
            run(harness, topology(stored));

            var plan = ApplicationReset.of(settings(harness))
                    .readingAllInputs(StartingPoint.earliest())
                    .run();

            assertThat(plan.keptLines()).anyMatch(line -> line.startsWith("what sink db has written stays"));
            assertRefused(harness, stored, "The application was reset");
            run(harness, topology(stored), "deployment.accepted.changes", "other, db");
            write(harness, 3, 4);
            run(harness, topology(stored));
            assertThat(values()).containsExactly("0", "1", "2", "0", "1", "2", "3");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sinkLosesCommits_theyAreWrittenAgain_andDeadLettersAreNot(boolean onKafka) throws InterruptedException {
        TransactionalSink<String, String> sink = intercepting((partition, records, next, writer) -> {
            if (records.stream().anyMatch(record -> record.value().endsWith("7"))) {
                throw new RecordRejectedBySinkException("too long");
            }
            writer.write(records, next);
        });
        try (AppHarness harness = onKafka
                ? new AppHarness(
                        directory,
                        LogProviders.installed(),
                        KafkaBroker.shared().address())
                : new AppHarness(directory)) {
            createTopics(harness, 1);
            write(harness, 0, 20);
            try (StreamsApp app =
                    harness.app(topology(sink), settings(harness, "repartition.purge.interval.ms", "0"))) {
                app.start();
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();

                stored.loseCommits(3);
                write(harness, 20, 30);

                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            }
            assertThat(values())
                    .isEqualTo(
                            numbers(0, 30).filter(value -> !value.endsWith("7")).toList());
            assertThat(deadLetters(harness)).containsExactly("7", "17", "27");
        }
    }

    @Test
    void sinkLosesCommitsJustAfterADeadLetter_recordsBeforeItAreWrittenAgain() throws InterruptedException {
        TransactionalSink<String, String> sink = intercepting((partition, records, next, writer) -> {
            if (records.stream().anyMatch(record -> record.value().equals("1"))) {
                stored.loseCommits(0);
                throw new RecordRejectedBySinkException("too long");
            }
            writer.write(records, next);
        });
        try (AppHarness harness = harness(1)) {
            write(harness, 0, 3);

            run(harness, topology(sink));

            assertThat(values()).containsExactly("0", "2");
            assertThat(deadLetters(harness)).containsExactly("1");
        }
    }

    @Test
    void idleSinkLosesCommits_theyAreWrittenAgainWithoutInput_alsoAfterTheRetention() {
        var settings = new Properties();
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        try (var driver = new TopologyTestDriver(topology(stored), settings)) {
            driver.createInputTopic(in, new StringSerializer(), new StringSerializer())
                    .pipeValueList(List.of("a", "b"));

            stored.loseCommits(0);
            driver.advanceWallClockTime(Duration.ofDays(1));

            assertThat(values()).containsExactly("a", "b");
        }
    }

    @Test
    void sinkIsBehindThePurgedRecords_isRefused() throws InterruptedException {
        try (AppHarness harness = harness(1)) {
            write(harness, 0, 3);
            run(harness, topology(stored));
            try (StreamsApp app = harness.app(
                    topology(stored),
                    settings(harness, "sink.retention.ms", "0", "repartition.purge.interval.ms", "0"))) {
                app.start();
                write(harness, 3, 4);
                var partition = new TopicPartition(sinkTopic, 0);
                await().atMost(AppHarness.LONG)
                        .until(() -> harness.log()
                                        .topics()
                                        .startOffsets(Set.of(partition))
                                        .get(partition)
                                > 1);
            }

            assertRefused(harness, new InMemorySink<>(), "restored from an older backup");
            assertRefused(
                    harness, reporting(old -> new SinkPosition(1, old.lineage())), "restored from an older backup");
        }
    }

    @Test
    void sinkIsAheadOfTheLog_isRefused_alsoWhenOtherRecordsHaveFilledTheGap() throws InterruptedException {
        try (AppHarness harness = harness(1)) {
            write(harness, 0, 3);
            run(harness, topology(stored));
            var ahead = reporting(old -> new SinkPosition(old.offset() + 2, old.lineage()));

            assertRefused(harness, ahead, "The log was restored");
            harness.write(sinkTopic, "k", "3", "k", "4", "k", "5");
            assertRefused(harness, ahead, "The log was restored");

            run(harness, topology(ahead), "deployment.accepted.changes", "db");
            assertThat(values()).containsExactly("0", "1", "2", "3", "4", "5");
        }
    }

    @Test
    void sinkIsRemoved_isRefusedOnlyWhileItHasUnwrittenResults() throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.stream(in).to(dead);
        Topology without = builder.build();
        try (AppHarness harness = harness(1)) {
            write(harness, 0, 3);
            run(harness, topology(stored));
            run(harness, without);

            harness.write(sinkTopic, "k", "3");

            assertThatThrownBy(() -> run(harness, without))
                    .isInstanceOf(IncompatibleDeploymentException.class)
                    .hasMessageContaining("sink db: it is no longer in the topology");
            run(harness, without, "deployment.accepted.changes", "db");
        }
    }

    @Test
    void sinkIsRemovedWithResultsInAPartitionThatItNeverRead_isRefused() throws InterruptedException {
        var builder = new StreamsBuilder();
        builder.stream(in).to(dead);
        try (AppHarness harness = harness(2)) {
            harness.write(in, List.of(new ProducerRecord<>(in, 0, 0L, "k", "0")));
            run(harness, topology(stored));
            int unread = harness.readBytes(sinkTopic).get(0).partition() ^ 1;
            harness.write(sinkTopic, List.of(new ProducerRecord<>(sinkTopic, unread, 0L, "k", "1")));

            assertThatThrownBy(() -> run(harness, builder.build()))
                    .hasMessageContaining("sink db: it is no longer in the topology");
        }
    }

    private void assertRefused(AppHarness harness, TransactionalSink<String, String> sink, String cause) {
        List<String> before = values();
        try (StreamsApp app = harness.app(topology(sink), settings(harness))) {
            app.start();
            assertThat(AppHarness.awaitFailure(app))
                    .hasMessageContaining(cause)
                    .hasMessageContaining("deployment.accepted.changes=db");
        }
        assertThat(values()).isEqualTo(before);
    }

    @Test
    void tableIsReset_userIsToldToMendItsOutputButNotTheSinksTopic() throws InterruptedException {
        try (AppHarness harness = harness(1)) {
            harness.createTopic("rows", 1);
            var builder = new StreamsBuilder();
            KTable<String, String> table = builder.table(in, Materialized.as("table"));
            table.writeTo("db", stored);
            table.toStream().to("rows");
            run(harness, builder.build());

            var plan = ApplicationReset.of(settings(harness))
                    .readingAllInputs(StartingPoint.earliest())
                    .run();

            assertThat(plan.keptLines())
                    .filteredOn(line -> line.startsWith("output "))
                    .singleElement()
                    .asString()
                    .endsWith("streamwright mend rows");
        }
    }

    private Topology topology(TransactionalSink<String, String> sink) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(in).writeTo("db", sink);
        return builder.build();
    }

    private AppHarness harness(int partitions) {
        var harness = new AppHarness(directory);
        createTopics(harness, partitions);
        return harness;
    }

    private void createTopics(AppHarness harness, int partitions) {
        harness.createTopic(in, partitions);
        harness.createTopic(dead, 1);
    }

    private Properties settings(AppHarness harness, String... more) {
        Properties settings = harness.settings(more);
        settings.put("application.id", id);
        settings.put("errors.dead.letter.queue.topic.name", dead);
        settings.put("production.exception.handler", LogAndContinueProductionExceptionHandler.class);
        return settings;
    }

    private void run(AppHarness harness, Topology topology, String... more) throws InterruptedException {
        try (StreamsApp app = harness.app(topology, settings(harness, more))) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
    }

    private static Stream<String> numbers(int start, int end) {
        return IntStream.range(start, end).mapToObj(String::valueOf);
    }

    private void write(AppHarness harness, int start, int end) {
        harness.write(
                in,
                numbers(start, end)
                        .flatMap(number -> Stream.of("key-" + Integer.parseInt(number) % 9, number))
                        .toArray(String[]::new));
    }

    private List<String> values() {
        return stored.records().stream().map(Record::value).toList();
    }

    private List<String> deadLetters(AppHarness harness) {
        return harness.read(dead, new StringDeserializer()).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private TransactionalSink<String, String> intercepting(Interceptor writes) {
        return wrapping(UnaryOperator.identity(), writes);
    }

    private TransactionalSink<String, String> reporting(UnaryOperator<SinkPosition> position) {
        return wrapping(position, (partition, records, next, writer) -> writer.write(records, next));
    }

    private TransactionalSink<String, String> wrapping(UnaryOperator<SinkPosition> position, Interceptor writes) {
        return partition -> {
            SinkWriter<String, String> writer = stored.open(partition);
            return new SinkWriter<>() {
                @Override
                public Optional<SinkPosition> position() {
                    return writer.position().map(position);
                }

                @Override
                public void write(List<Record<String, String>> records, SinkPosition next) {
                    writes.write(partition, records, next, writer);
                }
            };
        };
    }

    private interface Interceptor {
        void write(
                TopicPartition partition,
                List<Record<String, String>> records,
                SinkPosition next,
                SinkWriter<String, String> writer);
    }
}
