package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Throwables;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.drain.ApplicationDrain;
import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.CategoryTransactionErrorHandler.Rule;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.errors.TransactionApi;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.harness.broker.TopicPolicy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.kafka.DocumentedAcls;
import io.streamwright.log.kafka.LimitedService;
import io.streamwright.log.kafka.SecuredBroker;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.ResetPlan;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.runtime.group.Failover;
import io.streamwright.runtime.topics.Limitations;
import io.streamwright.savepoint.SavedRow;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.Warnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application with TLS, a password and the documented ACLs, and each mistake in that setup. */
@Tag("broker")
final class SecuredKafkaTest {
    private static final String ID = "word-count";
    private static final String IN = "words";
    private static final String OUT = "counts";

    @TempDir
    private static Path certificates;

    private static SecuredBroker broker;

    @TempDir
    private Path directory;

    private final List<AclBinding> bindings = DocumentedAcls.all();
    private AppHarness harness;
    private int written;

    @BeforeAll
    static void startBroker() {
        broker = SecuredBroker.start(certificates);
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @BeforeEach
    void createTopics() {
        broker.clear();
        harness = new AppHarness(
                directory, LogProviders.installed(), broker.broker().address());
        harness.createTopic(IN, 1);
        harness.createTopic(OUT, 1);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @Test
    void eachDocumentedAcl_isNamedWhenItIsMissing_andTogetherTheyAreEnough() throws InterruptedException {
        assertThat(bindings).hasSize(7);
        List<AclBinding> createFirst = new ArrayList<>(bindings); // while there is something to create
        createFirst.sort((a, b) -> Boolean.compare(isCreate(b), isCreate(a)));
        for (AclBinding missing : createFirst) {
            broker.allowOnly(without(missing));
            write();

            assertThat(failureOfApp())
                    .as("without %s", missing)
                    .satisfies(
                            failure -> assertThat(categoryOf(failure)).isEqualTo(ErrorCategory.INVALID_CONFIGURATION))
                    .message()
                    .contains(
                            "User:" + SecuredBroker.USER + " lacks ",
                            missing.entry().operation().name())
                    .containsPattern(" on (topic|group|transactional id) "
                            + missing.pattern().name());
        }
        broker.allowOnly(bindings.stream().filter(right -> !isCreate(right)).toList()); // all is created by now
        runToEnd(app());
        assertExact();
    }

    @LongRuns.Only
    @Test
    void documentedAcls_runningApplicationIsDrainedSavedAndResumed() throws InterruptedException {
        broker.allowOnly(bindings);
        write();
        List<String> progress = new ArrayList<>();

        try (StreamsApp app = app()) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            ApplicationDrain.of(settings()).drain(AppHarness.LONG);
            write();
            Savepoint savepoint =
                    Savepoints.of(settings()).withProgress(progress::add).create(directory.resolve("saved"));
            assertThat(ApplicationDrain.of(settings()).resume()).isTrue();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();

            assertThat(savepoint.get(new SavedStore<>("counted", Serdes.String(), Serdes.Long()), "word"))
                    .extracting(SavedRow::value)
                    .containsExactly(1L);
        }
        assertThat(progress).noneMatch(line -> line.contains("lacks"));
        assertExact();
    }

    @Test
    void applicationWithoutInternalTopics_needsNoRightToThem() throws InterruptedException {
        broker.allowOnly(bindings.stream()
                .filter(right -> right.pattern().resourceType() != ResourceType.TOPIC
                        || right.pattern().patternType() == PatternType.LITERAL)
                .toList());
        write();
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(IN).to(OUT);

        runToEnd(new StreamsApp(builder.build(), settings()));

        assertThat(harness.read(OUT)).containsExactly("1=word@0");
    }

    @Test
    void twoInstancesWithoutAclsForHeartbeats_eachWarnsOnce_andBothRun() {
        broker.allowOnly(bindings.stream()
                .filter(right -> right.pattern().resourceType() != ResourceType.TOPIC
                        || right.pattern().patternType() == PatternType.LITERAL)
                .toList());

        Warnings.infoOf(Failover.class, logged -> {
            try (StreamsApp first = startCopying("first");
                    StreamsApp second = startCopying("second")) {
                write();
                await().atMost(AppHarness.LONG).untilAsserted(() -> {
                    assertThat(logged.get().lines().filter(line -> line.contains("Grant CREATE, READ and WRITE")))
                            .hasSize(2);
                    assertThat(List.of(first.state(), second.state())).containsOnly(State.RUNNING);
                    assertThat(harness.read(OUT)).containsExactly("1=word@0");
                });
            }
        });
    }

    @Test
    void documentedAcls_letInstancesSendHeartbeats() {
        broker.allowOnly(bindings);

        try (StreamsApp first = startCopying("first");
                StreamsApp second = startCopying("second")) {
            await().atMost(AppHarness.LONG)
                    .ignoreExceptions()
                    .until(() -> !harness.read(ID + "-streamwright-heartbeats").isEmpty());
        }
    }

    private StreamsApp startCopying(String instance) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(IN).to(OUT);
        Properties settings = settings();
        settings.put("state.dir", directory.resolve(instance).toString());
        var app = new StreamsApp(builder.build(), settings);
        app.start();
        return app;
    }

    @ParameterizedTest
    @CsvSource({"false, true, 90000000", "true, false, 90000000", "true, true, -1"})
    void newChangelogOfWindows_isUnlimitedOnlyIfRecordsCanBeDeleted(
            boolean hasAcl, boolean hasRequest, String retentionMs) {
        broker.allowOnly(hasAcl ? with(ID + "-", AclOperation.DELETE) : bindings);

        try (var app = new StreamsApp(
                windows(),
                settings(),
                hasRequest ? LimitedService.without() : LimitedService.without("deleteRecords"),
                Time.SYSTEM)) {
            app.start();
        }

        assertThat(harness.log().topics().ownConfig(ID + "-hours-changelog").orElseThrow())
                .containsEntry("retention.ms", retentionMs);
        assertThat(harness.log().topics().names()).noneMatch(name -> name.endsWith("-trial"));
    }

    @Test
    void topicPolicySatisfiedByTheTopicSettings_applicationRunsWithAllOfItsTopics() {
        String id = TopicPolicy.PREFIX;
        Properties settings = harness.settings("application.id", id);
        TopicPolicy.SETTINGS.forEach((name, value) -> settings.put("topic." + name, value));
        Properties other = (Properties) settings.clone();
        other.put("state.dir", directory.resolve("other").toString());
        // The retention is finite, so the broker may delete an old record before its marker arrives.
        harness.write(IN, List.of(new ProducerRecord<>(IN, null, System.currentTimeMillis(), "1", "word")));

        try (var first = new StreamsApp(windows(), settings);
                var second = new StreamsApp(windows(), other)) {
            first.start();
            second.start();
            for (String topic :
                    List.of("-hours-changelog", "-streamwright-heartbeats", "-streamwright-deployment-changelog")) {
                await(topic)
                        .atMost(AppHarness.LONG)
                        .ignoreExceptions()
                        .until(() -> !harness.read(id + topic).isEmpty());
            }
        }

        assertThat(harness.log().topics().ownConfig(id + "-hours-changelog").orElseThrow())
                .containsEntry("retention.ms", "90000000")
                .containsEntry("retention.bytes", TopicPolicy.SETTINGS.get("retention.bytes"));
    }

    @Test
    void documentedAcls_oneLineSaysWhatIsOff_andOnlyDocumentedDenialsOccur() throws InterruptedException {
        broker.allowOnly(bindings);
        write();
        long denials = broker.broker().countLogLines("is Denied");

        try (StreamsApp app = app()) {
            assertThat(Warnings.of(Limitations.class, app::start))
                    .satisfiesExactly(
                            optional -> assertThat(optional)
                                    .contains(
                                            "DELETE on " + ID + "-grouped-repartition",
                                            "DESCRIBE_CONFIGS on",
                                            "READ on " + OUT)
                                    .doesNotContain("__consumer_offsets"),
                            hazard ->
                                    assertThat(hazard).contains("grant DESCRIBE on __consumer_offsets", "count twice"));
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
        write();
        runToEnd(app());

        assertThat(broker.broker().logLines("is Denied").stream().skip(denials))
                .allMatch(line -> line.contains("kafka-cluster for request = DescribeConfigs")
                        || line.contains("__consumer_offsets for request = DescribeTransactions"));
    }

    @Test
    void changelogWithoutCompaction_isReportedAtTheStartWithItsRemedy() {
        broker.allowOnly(with(ID + "-", AclOperation.DESCRIBE_CONFIGS));
        harness.createTopic(ID + "-counted-changelog", 1);

        try (StreamsApp app = app()) {
            assertThat(Warnings.of(Limitations.class, app::start))
                    .anyMatch(line ->
                            line.contains("topics alter " + ID + "-counted-changelog --config cleanup.policy=compact"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "describeTransactions listTransactions settings",
                "describeProducers describeConfigs listGroups deleteRecords"
            })
    void serviceLacksRequestsOrFields_countsAreExact(String lacking) throws InterruptedException {
        broker.allowOnly(with(ID + "-", AclOperation.ALL));
        for (String disk : List.of("first", "second", "first")) {
            Properties settings = settings();
            settings.put("state.dir", directory.resolve(disk).toString());
            write();
            runToEnd(new StreamsApp(wordCount(), settings, LimitedService.without(lacking.split(" ")), Time.SYSTEM));
            assertExact();
        }
    }

    @Test
    void adminClientOfTheCommittersIsBusy_routedQueriesAreServed() throws InterruptedException {
        broker.allowOnly(bindings);
        write();

        try (var app = new StreamsApp(wordCount(), settings(), LimitedService.withBusyFirstAdmin(), Time.SYSTEM)) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(app.routedStore("counted").get("word")).isEqualTo(1L);
        }
    }

    @Test
    void trustStoreIsDeletedAfterTheStart_laterClientsStillConnect() throws IOException {
        broker.allowOnly(bindings);
        write();
        Map<String, String> settings = new HashMap<>(broker.clientSettings());
        Path copy = Files.copy(Path.of(settings.get("ssl.truststore.location")), directory.resolve("trust.p12"));
        settings.put("ssl.truststore.location", copy.toString());
        try (EngineLog log = LogProviders.open(broker.address(), settings)) {
            Files.delete(copy);

            try (var reader = TopicReader.open(log, IN, new StringDeserializer(), new StringDeserializer())) {
                assertThat(reader.readAll()).hasSize(1);
            }
        }
    }

    /** The restart must not use the hanging transaction's id, or the outcome would be lost. */
    @LongRuns.Only
    @Test
    void markerSkippedBeforeAStartWithFewAcls_keepsItsOutcomeUntilAnAdministratorRepairsIt() throws Exception {
        broker.allowOnly(bindings);
        write();
        Properties settings = settings();
        settings.put("group.instance.id", "pod-0");
        String topic = ID + "-hanging";
        harness.log().join("offsets").close(); // creates Kafka's own topic before the peer starts
        harness.log().topics().delete(OUT);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", harness.address()))) {
            try (KafkaBroker peer = broker.startPeer(2)) {
                admin.createTopics(Stream.of(OUT, topic)
                                .map(name -> new NewTopic(name, Map.of(0, List.of(2))))
                                .toList())
                        .all()
                        .get();
                try (var aborted = beginOn(OUT, ID + "-pod~0-committer-0");
                        var committed = beginOn(topic, ID + "-gone-committer-0")) {
                    peer.stop();
                    aborted.abortTransaction();
                    committed.commitTransaction();
                }
                peer.start();
                var builder = new StreamsBuilder();
                builder.stream(IN).to(OUT);
                settings.put("errors.dead.letter.queue.topic.name", topic);
                try (var app = new StreamsApp(builder.build(), settings)) {
                    app.start();
                    repairWhenReported(app, topic, "was committed");
                    awaitCommitted();
                    assertThat(harness.read(OUT)).isEmpty();
                    assertThat(harness.log().topics().repairMarkers(OUT, false, line -> {}))
                            .isTrue();
                    await().atMost(AppHarness.LONG)
                            .until(() -> app.status().readiness().ok());
                    assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                }
                assertThat(harness.read(OUT)).containsExactly("1=word@0");
                assertThat(harness.read(topic)).containsExactly("key=hanging@0");
            } finally {
                admin.deleteTopics(Set.of(OUT, topic)).all().get();
                admin.unregisterBroker(2).all().get();
            }
        }
    }

    @LongRuns.Only
    @ParameterizedTest(name = "scope={0}, readsOutput={1}")
    @CsvSource({"instance, false", "task, false", "instance, true"})
    void leaderIsKilledDuringAForeignTransaction_commitsGoOn_andTheInstanceIsReady(String scope, boolean readsOutput)
            throws Exception {
        broker.allowOnly(readsOutput ? with(OUT, AclOperation.READ) : bindings);
        Properties settings = settings();
        settings.put("transaction.scope", scope);
        write();
        runToEnd(app()); // creates all other topics before the peer starts
        var output = new TopicPartition(OUT, 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", harness.address()))) {
            try (var app = new StreamsApp(wordCount(), settings);
                    KafkaBroker peer = broker.startPeer(2)) {
                admin.alterPartitionReassignments(Map.of(output, Optional.of(new NewPartitionReassignment(List.of(2)))))
                        .all()
                        .get();
                await().atMost(AppHarness.LONG)
                        .until(() -> admin.listPartitionReassignments()
                                .reassignments()
                                .get()
                                .isEmpty());
                app.start();
                write();
                awaitCommitted();
                try (var foreign = beginOn(OUT, "another-team")) {
                    peer.kill();
                    write();
                    peer.start();
                    for (int round = 0; round < 3; round++) {
                        write();
                        awaitCommitted();
                    }
                    await().atMost(AppHarness.LONG)
                            .until(() -> app.status().readiness().ok());
                    foreign.abortTransaction();
                }
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                await().atMost(AppHarness.LONG).untilAsserted(this::assertExact);
            } finally {
                admin.deleteTopics(Set.of(OUT)).all().get();
                admin.unregisterBroker(2).all().get();
            }
        }
    }

    /** Waits until the application has committed all records of its inputs. Only markers may follow them. */
    private void awaitCommitted() {
        LogAdmin topics = harness.log().topics();
        await().atMost(AppHarness.LONG).untilAsserted(() -> {
            Map<TopicPartition, OffsetAndMetadata> committed = topics.lastCommittedOffsets(ID);
            assertThat(committed).isNotEmpty();
            topics.endOffsets(committed.keySet())
                    .forEach((input, end) ->
                            assertThat(committed.get(input).offset()).isGreaterThanOrEqualTo(end - 1));
        });
    }

    private KafkaProducer<String, String> beginOn(String topic, String transactionalId) throws Exception {
        var producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        harness.address(),
                        "transactional.id",
                        transactionalId,
                        "transaction.timeout.ms",
                        600_000),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 0, 0L, "key", "hanging")).get();
        return producer;
    }

    private void repairWhenReported(StreamsApp app, String topic, String cause) {
        await().atMost(AppHarness.LONG.multipliedBy(3)).untilAsserted(() -> {
            InstanceStatus status = app.status();
            assertThat(status.readiness().ok()).isFalse();
            assertThat(List.of(status.readiness().reason(), status.tasks().toString()))
                    .allSatisfy(text -> assertThat(text).contains(cause, "transactions --repair " + topic));
        });
        assertThat(harness.log().topics().repairMarkers(topic, false, line -> {}))
                .isTrue();
    }

    private List<AclBinding> with(String topicPrefix, AclOperation operation) {
        List<AclBinding> acls = new ArrayList<>(bindings);
        acls.add(SecuredBroker.right(ResourceType.TOPIC, topicPrefix, PatternType.PREFIXED, operation));
        return acls;
    }

    private static Topology windows() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(IN)
                .groupBy((key, word) -> word)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofHours(1)))
                .count(Materialized.as("hours"));
        return builder.build();
    }

    @Test
    void internalTopicsCreatedByHand_runWithoutADeploymentRecordUntilItsTopicExists() throws InterruptedException {
        broker.allowOnly(bindings.stream().filter(right -> !isCreate(right)).toList());
        harness.createTopic(ID + "-grouped-repartition", 1);
        harness.createTopic(ID + "-counted-changelog", 1);
        write();

        runToEnd(app());
        assertExact();

        harness.createTopic(DeploymentTopic.nameFor(ID), 1);
        runToEnd(app());
        assertThat(harness.read(DeploymentTopic.nameFor(ID)))
                .map(record -> record.substring(0, record.indexOf('=')))
                .containsExactlyInAnyOrder(
                        "application history drain",
                        "/record/graph/0",
                        "/record/output-topics",
                        "/record/outputs",
                        "/record/topics",
                        "/record/state/counted",
                        "/record/state/topic grouped-repartition");
    }

    @Test
    void invalidOutputForATopicWithUnreadableSettings_isIdentifiedByTheBrokerAndDropped() throws InterruptedException {
        harness.log().topics().create(new TopicSpec("compacted", 3, Map.of("cleanup.policy", "compact")));
        List<AclBinding> acls = new ArrayList<>(bindings);
        acls.add(SecuredBroker.right(ResourceType.TOPIC, "compacted", PatternType.LITERAL, AclOperation.WRITE));
        broker.allowOnly(acls);
        harness.write(IN, "1", "a b", "2", "c - d", "3", "e", "4", "- f");
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(IN)
                .flatMapValues(line -> List.of(line.split(" ")))
                .selectKey((key, word) -> word.equals("-") ? null : word)
                .to("compacted");
        Properties settings = settings();
        settings.put("production.exception.handler", KafkaErrorsTest.LeavingOut.class);

        runToEnd(new StreamsApp(builder.build(), settings));

        assertThat(harness.read("compacted"))
                .containsExactlyInAnyOrder("a=a@0", "b=b@0", "c=c@1", "d=d@1", "e=e@2", "f=f@3");
    }

    @Test
    void reset_needsTwoMoreAcls() throws InterruptedException {
        broker.allowOnly(bindings);
        write();
        runToEnd(app());
        List<AclBinding> ofReset = new ArrayList<>(bindings);
        ofReset.add(SecuredBroker.right(ResourceType.TOPIC, ID + "-", PatternType.PREFIXED, AclOperation.DELETE));
        ofReset.add(SecuredBroker.right(ResourceType.GROUP, ID, PatternType.PREFIXED, AclOperation.DESCRIBE));
        broker.allowOnly(ofReset);

        ResetPlan done = ApplicationReset.of(settings())
                .reading(Set.of(IN), StartingPoint.earliest())
                .run();

        assertThat(done.deletedTopics()).hasSize(2).doesNotContain(DeploymentTopic.nameFor(ID));
        assertThat(done.offsets()).containsValue(0L);
    }

    @Test
    void deadLetterTopicHasLimitsThatMayNotBeDescribed_recordsAreSkippedAndReplayedWhole() throws InterruptedException {
        SummingApp summing = summingWith(Map.of("max.message.bytes", "1500", "cleanup.policy", "compact"));
        harness.write(
                IN, "ann", "1", "ann", "100" + " ".repeat(5_000), null, "100", "ann", "100", "ann", "100", "ann", "10");
        summing.run();
        assertThat(summing.sum()).isEqualTo(11);

        assertThat(summing.sumAfterFixAndReplay()).isEqualTo(311);
        assertThat(harness.read(IN)).hasSize(6);
    }

    @Test
    @LongRuns.Only
    void deadLetterIsVoidAndTwoReplaysRunWithTheApplication_eachRecordCountsOnce() throws InterruptedException {
        SummingApp summing = summingWith(Map.of());
        harness.write(IN, "ann", "100");
        summing.run();
        ApplicationReset.of(harness.settings("application.id", ID))
                .readingAllInputs(StartingPoint.earliest())
                .run();
        harness.write(
                IN,
                IntStream.range(0, 1_009)
                        .boxed()
                        .flatMap(any -> Stream.of("ann", "100"))
                        .toArray(String[]::new));
        try (StreamsApp running = summing.start()) {
            assertThat(running.awaitCaughtUp(AppHarness.LONG)).isTrue();
            summing.isFixed = true;

            DeadLetterQueue overtaken = summing.queue()
                    .withProgress(line -> assertThat(summing.replay()).isEqualTo(10));
            assertThatThrownBy(() -> overtaken.replay(any -> true)).hasMessageContaining("another command");

            assertThat(running.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
        assertThat(summing.sum()).isEqualTo(101_000);
    }

    private SummingApp summingWith(Map<String, String> deadLetterSettings) {
        broker.allowOnly(bindings);
        harness.log().topics().create(new TopicSpec(ID + "-dead", 1, deadLetterSettings));
        var summing = new SummingApp(harness, ID, IN, ID + "-dead", false);
        summing.settings.putAll(settings());
        return summing;
    }

    private static void runToEnd(StreamsApp app) throws InterruptedException {
        try (app) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
    }

    private static boolean isCreate(AclBinding right) {
        return right.entry().operation() == AclOperation.CREATE;
    }

    private List<AclBinding> without(AclBinding missing) {
        return bindings.stream().filter(right -> !right.equals(missing)).toList();
    }

    /** Runs the application until it has ended by itself. */
    private Throwable failureOfApp() {
        StreamsApp app = app();
        Throwable thrown = catchThrowable(app::start);
        await().atMost(AppHarness.LONG).until(() -> app.state() == State.ERROR);
        return thrown == null ? app.failure().orElseThrow() : thrown;
    }

    private static ErrorCategory categoryOf(Throwable failure) {
        Throwable refused = Throwables.getCausalChain(failure).stream()
                .filter(AuthorizationException.class::isInstance)
                .findFirst()
                .orElseThrow();
        return ErrorClassifier.standard().classify(refused, TransactionApi.TRANSACTION);
    }

    @Test
    void membershipThatIsRefused_endsAnIdleApplication() {
        broker.allowOnly(bindings);
        Properties settings = settings();
        settings.put("main.consumer.session.timeout.ms", "2000"); // how long a member retries by itself
        try (StreamsApp app = new StreamsApp(wordCount(), settings)) {
            app.start();
            await().atMost(AppHarness.LONG).until(() -> app.state() == State.RUNNING);

            broker.allowOnly(bindings.stream()
                    .filter(right -> right.pattern().resourceType() != ResourceType.GROUP)
                    .toList());

            assertThat(AppHarness.awaitFailure(app))
                    .hasMessageContaining("User:" + SecuredBroker.USER + " lacks READ on group " + ID);
        }
    }

    @Test
    void revokedAcl_isWaitedFor_ifTheHandlersSaySo() throws InterruptedException {
        broker.allowOnly(bindings);
        Set<String> told = ConcurrentHashMap.newKeySet();
        TransactionErrorHandler waits = CategoryTransactionErrorHandler.builder()
                .on(
                        ErrorCategory.INVALID_CONFIGURATION,
                        Rule.answer(TransactionErrorResponse.reinitialize())
                                .backoff(Duration.ofMillis(20), Duration.ofMillis(100))
                                .atMost(10_000))
                .build();
        try (StreamsApp app = app()) {
            app.setTransactionErrorHandler(context -> {
                told.add(context.category() + " " + context.cause().getMessage());
                return waits.handle(context);
            });
            app.setUncaughtExceptionHandler(failure -> {
                told.add("reading or membership: " + failure.getMessage());
                return StreamThreadExceptionResponse.REPLACE_THREAD;
            });
            app.start();
            for (AclBinding missing : bindings) {
                if (isCreate(missing)) {
                    continue; // all is created
                }
                write();
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
                told.clear();
                broker.allowOnly(without(missing));
                write();
                String lacked = " lacks " + missing.entry().operation() + " on ";
                await().atMost(AppHarness.LONG)
                        .until(() -> told.stream().anyMatch(message -> message.contains(lacked)));
                broker.allowOnly(bindings);
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            }
            assertThat(app.state()).isEqualTo(State.RUNNING);
        }
        // A transaction whose abort was refused hides later output until it is ended.
        await().atMost(AppHarness.LONG).untilAsserted(this::assertExact);
    }

    @Test
    void wrongPassword_isRefusedWithItsSetting() {
        assertThat(refusal(Map.of("sasl.jaas.config", SecuredBroker.login("wrong"))))
                .contains("invalid credentials", "check user and password in sasl.jaas.config");
    }

    @Test
    void untrustedCertificate_isRefusedWithItsSetting() {
        assertThat(refusal(broker.mistakenTrust())).contains("SSL handshake failed", "check ssl.truststore.location");
    }

    /** The clients try for a minute, and then say that it is over. */
    @Test
    void otherProtocolThanTheListeners_isRefusedWithBoth() {
        assertThat(refusal(Map.of("security.protocol", "PLAINTEXT")))
                .contains("speaks SASL_SSL", "this application PLAINTEXT", "set security.protocol=SASL_SSL");
        assertThat(refusal(Map.of("security.protocol", "SSL"))).contains("speaks SASL_SSL", "this application SSL");
        assertThat(refusal(Map.of("bootstrap.servers", broker.broker().address())))
                .contains("speaks PLAINTEXT", "this application SASL_SSL");
    }

    private String refusal(Map<String, String> mistake) {
        Properties settings = settings();
        settings.putAll(mistake);
        StreamsApp app = new StreamsApp(wordCount(), settings);
        Throwable thrown = catchThrowable(app::start);
        assertThat(thrown).isInstanceOf(InvalidConfigurationException.class);
        assertThat(app.state()).isEqualTo(State.ERROR);
        return thrown.getMessage();
    }

    private void write() {
        written++;
        harness.write(IN, Integer.toString(written), "word");
    }

    /** Each record was counted once, and all before the next. */
    private void assertExact() {
        assertThat(harness.read(OUT, new LongDeserializer()).stream().map(count -> count.key() + "=" + count.value()))
                .containsExactlyElementsOf(IntStream.rangeClosed(1, written)
                        .mapToObj(count -> "word=" + count)
                        .toList());
    }

    private StreamsApp app() {
        return new StreamsApp(wordCount(), settings());
    }

    private Properties settings() {
        Properties settings = harness.settings(
                "application.id", ID, "statestore.cache.max.bytes", "0", "consumer.heartbeat.interval.ms", "200");
        settings.putAll(broker.clientSettings());
        return settings;
    }

    private static Topology wordCount() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(IN)
                .groupBy((key, word) -> word, Grouped.as("grouped"))
                .count(Materialized.as("counted"))
                .toStream()
                .to(OUT, Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }
}
