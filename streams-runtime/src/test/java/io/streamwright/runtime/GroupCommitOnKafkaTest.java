package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.testing.LongRuns;
import io.streamwright.transaction.committer.SharedCommitters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** 64 tasks share transactions on a broker. Whatever happens to one of them, the others notice nothing. */
@Tag("broker")
final class GroupCommitOnKafkaTest {
    @TempDir
    Path directory;

    @Test
    void tasks_shareAFewProducers_andNoRebalanceCostsThemWork() {
        try (var tasks = new ManyTasks(directory, KafkaBroker.shared().address())) {
            tasks.start();

            // Until rebalances have overtaken transactions, each of which a committer had to abort.
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        tasks.writeToAll("plain");
                        tasks.membership().requestRound();
                        return metric(tasks.app(), "txn-abort-time-ns-total") > 0;
                    });
            tasks.awaitCommitsFrom(0);

            tasks.assertOthersNoticedNothing();
            assertThat(tasks.handler.told()).isEmpty();
            assertThat(tasks.harness.log().topics().transactions())
                    .filteredOn(listed -> listed.transactionalId().startsWith(tasks.id + "-")
                            && !listed.transactionalId().endsWith("-in")
                            && !listed.transactionalId().contains("deployment"))
                    .hasSizeBetween(2, SharedCommitters.MIN_COUNT);
        }
    }

    private static double metric(StreamsApp app, String name) {
        return app.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals(name))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .sum();
    }

    @Test
    void oneTaskKeepsThrowing_theOthersCommit() {
        try (var tasks = new ManyTasks(directory, KafkaBroker.shared().address())) {
            tasks.start();
            AtomicBoolean throwing = new AtomicBoolean(true);

            tasks.writeWithOddRecord(context -> {
                if (throwing.get()) {
                    throw new IllegalStateException("user code");
                }
            });
            await().until(() -> tasks.timesProcessed("0/1") > 1);
            tasks.writeToAll("plain");
            tasks.awaitCommitsFrom(1);

            throwing.set(false);
            tasks.awaitCommitsFrom(0);
            tasks.assertOthersNoticedNothing();
        }
    }

    @Test
    void brokerRejectsARecordOfOneTask_onlyItsHandlersAreCalled() {
        try (var tasks = new ManyTasks(directory, KafkaBroker.shared().address())) {
            // So close to the limit, only the broker can tell.
            long tooOldMs = System.currentTimeMillis() - 3_600_001;
            tasks.harness
                    .log()
                    .topics()
                    .create(new TopicSpec(tasks.side, 1, Map.of("message.timestamp.before.max.ms", "3600000")));
            tasks.start();

            tasks.writeWithOddRecord(context -> context.forward(new Record<>("k", "v", tooOldMs), "side"));
            tasks.writeToAll("plain");
            tasks.awaitCommitsFrom(0);

            tasks.assertOthersNoticedNothing();
            assertThat(tasks.handler.told()).isNotEmpty();
            assertThat(tasks.recordHandlerCalls()).containsExactly(ManyTasks.ODD_ONE);
        }
    }

    @Test
    void oneRecordHasManyResults_theyAreWrittenOnce_andTheOthersCommit() {
        int results = LongRuns.choose(200_000, 1_000_000);
        try (var tasks = new ManyTasks(directory, KafkaBroker.shared().address())) {
            tasks.harness.createTopic(tasks.side, 1);
            tasks.start("transaction.timeout.ms", "60000");

            tasks.writeWithOddRecord(context -> {
                for (int result = 0; result < results; result++) {
                    context.forward(new Record<>(null, Integer.toString(result), 0), "side");
                }
            });
            tasks.writeToAll("plain");
            tasks.awaitCommitsFrom(0);

            tasks.assertOthersNoticedNothing();
            assertThat(tasks.timesProcessed("0/1")).isEqualTo(1);
            int next = 0;
            try (var reader = TopicReader.open(
                    tasks.harness.log(), tasks.side, new StringDeserializer(), new StringDeserializer())) {
                for (ConsumerRecord<String, String> record : reader.readAll()) {
                    assertEquals(next++, Integer.parseInt(record.value()));
                }
            }
            assertThat(next).isEqualTo(results);
        }
    }

    @Test
    @LongRuns.Only
    void oneTaskWritesToAPartitionWithoutALeader_theOthersCommit_andItCatchesUpLater() throws Exception {
        try (KafkaBroker broker = KafkaBroker.start(Map.of());
                var tasks = new ManyTasks(directory, broker.address())) {
            tasks.start();
            try (KafkaBroker peer = broker.startPeer(2, Map.of());
                    Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", broker.address()))) {
                admin.createTopics(List.of(new NewTopic(tasks.side, Map.of(0, List.of(2)))))
                        .all()
                        .get();
                peer.stop();

                tasks.writeWithOddRecord(context -> context.forward(new Record<>("k", "v", 0), "side"));
                for (int round = 0; round < 3; round++) {
                    tasks.writeToAll("plain");
                    tasks.awaitCommitsFrom(1);
                }

                peer.start();
                tasks.awaitCommitsFrom(0);

                // Each broker writes its marker of the transaction in its own time.
                await().atMost(AppHarness.LONG)
                        .untilAsserted(
                                () -> assertThat(tasks.harness.read(tasks.side)).containsExactly("k=v@0"));
                tasks.assertOthersNoticedNothing();
                assertThat(tasks.timesProcessed("0/1")).isEqualTo(1);
            }
        }
    }

    @Test
    @LongRuns.Only
    void brokerAcceptsFourConnectionsASecond_allTasksCommit() {
        try (KafkaBroker broker = KafkaBroker.start(Map.of("max.connection.creation.rate", "4"));
                var tasks = new ManyTasks(directory, broker.address())) {
            tasks.start();

            tasks.assertOthersNoticedNothing();
        }
    }

    @Test
    void taskWithAProducerOfItsOwnReopensIt_withoutARebalance() {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            var words = new CountedWords(harness, "reopened-in", 1);
            var handler = new RecordingErrorHandler();
            StreamsApp app = harness.app(
                    words.addTo(new Topology()),
                    harness.settings("application.id", "reopened", "transaction.scope", "task"));
            app.setTransactionErrorHandler(handler);
            try (app) {
                app.start();
                words.write();
                await().atMost(AppHarness.LONG).untilAsserted(words::assertOutputComplete);
                double rebalances = rebalances(app);

                harness.log()
                        .openWriter(new WriterOptions("reopened-0_0", AppHarness.LONG, AppHarness.LONG))
                        .close();
                words.write();

                await().atMost(AppHarness.LONG).untilAsserted(words::assertOutputComplete);
                assertThat(handler.told())
                        .extracting(TransactionErrorContext::category)
                        .containsExactly(ErrorCategory.APPLICATION_RECOVERABLE);
                assertThat(rebalances(app)).isEqualTo(rebalances);
            }
        }
    }

    @Test
    void openTransactionOfAPreviousOwnerWithItsOwnProducer_isFenced() {
        try (var tasks = new ManyTasks(directory, KafkaBroker.shared().address())) {
            tasks.harness.createTopic(tasks.side, 1);
            TransactionalWriter zombie = tasks.harness
                    .log()
                    .openWriter(new WriterOptions(tasks.id + "-0_7", Duration.ofMinutes(5), AppHarness.LONG));
            zombie.begin();
            zombie.append(new TopicPartition(tasks.side, 0), 0, null, new byte[1], LogRecord.NO_HEADERS);

            tasks.start();

            assertThat(zombie.commit()).failsWithin(AppHarness.LONG);
            assertThat(tasks.harness.read(tasks.side)).isEmpty();
        }
    }

    @Test
    void openTransactionOfAnInstanceThatDiedUnseen_isAborted_longBeforeItsTimeout() {
        try (var tasks = new ManyTasks(directory, KafkaBroker.shared().address())) {
            TransactionalWriter dead = tasks.harness
                    .log()
                    .openWriter(new WriterOptions(
                            tasks.id + "-lost~disk-committer-1", Duration.ofMinutes(15), AppHarness.LONG));
            dead.begin();
            dead.append(new TopicPartition(tasks.id + "-out", 0), 0, new byte[1], new byte[1], LogRecord.NO_HEADERS);
            dead.flush().join();

            tasks.start(); // waits until all output is visible

            assertThat(dead.commit()).failsWithin(AppHarness.LONG);
            tasks.assertOthersNoticedNothing();
        }
    }

    @Test
    void start_abortsTheTransactionOfADepartedInstance_butNotThatOfAnApplicationWithALongerName() {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            harness.createTopic("mall-in", 1);
            var blocked = new TopicPartition("mall-out", 0);
            harness.createTopic(blocked.topic(), 2);
            List<TransactionalWriter> writers = new ArrayList<>();
            for (String id : List.of("mall-gone-committer-0", "mall-eu-1-committer-0")) {
                TransactionalWriter writer =
                        harness.log().openWriter(new WriterOptions(id, Duration.ofMinutes(15), AppHarness.LONG));
                writer.begin();
                writer.append(
                        new TopicPartition(blocked.topic(), writers.size()),
                        0,
                        null,
                        new byte[1],
                        LogRecord.NO_HEADERS);
                writer.flush().join();
                writers.add(writer);
            }
            var builder = new StreamsBuilder();
            builder.stream("mall-in").to(blocked.topic());

            try (StreamsApp app = harness.app(
                    builder.build(), harness.settings("application.id", "mall", "group.instance.id", "eu-0"))) {
                app.start();
                await().atMost(AppHarness.LONG)
                        .until(() -> harness.log()
                                        .topics()
                                        .stableOffsets(Set.of(blocked))
                                        .get(blocked)
                                >= 1);
            }

            assertThat(writers.getLast().commit()).succeedsWithin(AppHarness.LONG);
        }
    }

    @Test
    void punctuatingTaskWhoseInputIsDeleted_doesNotHoldUpTheOthers() {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            var words = new CountedWords(harness, "surviving-in", 1);
            harness.createTopic("deleted-in", 1);
            harness.createTopic("deleted-out", 1);
            Topology topology = words.addTo(new Topology())
                    .addSource("deleted", "deleted-in")
                    .addProcessor("tick", Ticking::new, "deleted")
                    .addSink("ticks", "deleted-out", "tick");
            var handler = new RecordingErrorHandler();
            StreamsApp app = harness.app(topology, harness.settings("application.id", "deleting"));
            app.setTransactionErrorHandler(handler);
            try {
                app.start();
                await().atMost(AppHarness.LONG)
                        .until(() -> !harness.read("deleted-out").isEmpty());

                harness.log().topics().delete("deleted-in");
                await().atMost(AppHarness.LONG).until(() -> !handler.told().isEmpty());
                words.write();

                await().atMost(AppHarness.LONG).untilAsserted(words::assertOutputComplete);
                assertThat(handler.told()).allSatisfy(context -> {
                    assertThat(context.taskId()).isEqualTo(new TaskId(1, 0));
                    assertThat(context.cause()).hasMessageContaining("deleted-in");
                });
            } finally {
                harness.createTopic("deleted-in", 1);
                app.close();
            }
        }
    }

    private static double rebalances(StreamsApp app) {
        return metric(app, "rebalance-total");
    }

    private static final class Ticking extends ContextualProcessor<String, String, String, String> {
        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            context.schedule(
                    Duration.ofMillis(20),
                    PunctuationType.WALL_CLOCK_TIME,
                    nowMs -> context.forward(new Record<>("tick", "", nowMs)));
        }

        @Override
        public void process(Record<String, String> record) {}
    }
}
