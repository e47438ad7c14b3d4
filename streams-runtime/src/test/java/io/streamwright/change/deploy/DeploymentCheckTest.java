package io.streamwright.change.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.LayoutResolver;
import io.streamwright.assign.Subscription;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.CombinableReducer;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Reducer;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Clock;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.runtime.SummingApp;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An application is deployed again after its topology or its topics have changed. */
@Tag("broker")
final class DeploymentCheckTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final TimeWindows MINUTES = TimeWindows.ofSizeWithNoGrace(MINUTE);
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final String id = "deployed" + NUMBER.incrementAndGet();
    private final String in = id + "-in";
    private final String other = id + "-other";
    private final String out = id + "-out";

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private AppHarness harness;
    private int disks;

    @BeforeEach
    void openLog() {
        use(new AppHarness(directory));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    static Stream<Arguments> incompatibleChanges() {
        return Stream.of(
                Arguments.of("was a key-value store and is now a window store", plain(), windowed(MINUTES)),
                Arguments.of(
                        "size 120000 ms",
                        windowed(MINUTES),
                        windowed(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(2)))),
                Arguments.of("advance 1000 ms", windowed(MINUTES), windowed(MINUTES.advanceBy(Duration.ofSeconds(1)))),
                Arguments.of("sliding", windowed(MINUTES), (Aggregation)
                        grouped -> grouped.windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(MINUTE))
                                .count(Materialized.as("store"))),
                Arguments.of("gap 1000 ms", sessions(MINUTE), sessions(Duration.ofSeconds(1))),
                Arguments.of("versioned store", plain(), (Aggregation) grouped ->
                        grouped.count(Materialized.as(Stores.persistentVersionedKeyValueStore("store", MINUTE)))),
                Arguments.of(
                        "had no changelog",
                        (Aggregation) grouped ->
                                grouped.count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("store")
                                        .withLoggingDisabled()),
                        plain()));
    }

    @Test
    void kindOfStoreChanges_isRefusedAlsoIfNotStrict() throws InterruptedException {
        run(topology(sessions(MINUTE)));

        assertThatThrownBy(() -> run(topology(plain()), "streamwright.strict", "false"))
                .isInstanceOf(IncompatibleDeploymentException.class)
                .hasMessageContaining("is now a key-value store");
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("incompatibleChanges")
    void incompatibleStore_isRefusedOnAnEmptyDiskAndNothingChanges(String reason, Aggregation before, Aggregation after)
            throws InterruptedException {
        run(topology(before));
        Set<String> topics = harness.log().topics().names();

        assertRefused(topology(after), "store store: ", reason, "reset the application");

        assertThat(harness.log().topics().names()).isEqualTo(topics);
        assertThat(report(topology(before)).summary()).contains("kept=[store store", "new=[] orphaned=[]");
    }

    @Test
    void openTransactionHidesTheRecord_anUnchangedTopologyEndsIt() throws InterruptedException {
        harness.createTopic("numbers", 1);
        harness.createTopic("dead", 1);
        var app = new SummingApp(harness, "summing", "numbers", "dead", false);
        app.run();
        app.run();
        var partition = new TopicPartition(DeploymentTopic.nameFor("summing"), 0);
        try (TransactionalWriter crashed = harness.log()
                .openWriter(new WriterOptions(partition.topic(), Duration.ofMinutes(5), AppHarness.LONG))) {
            crashed.begin();
            crashed.append(partition, 0, new byte[1], null, LogRecord.NO_HEADERS);
            crashed.flush().join();
            await().until(new DeploymentTopic(harness.log(), "summing")::hasOpenTransaction);

            app.run();

            assertThat(harness.log().topics().stableOffsets(Set.of(partition)))
                    .isEqualTo(harness.log().topics().endOffsets(Set.of(partition)));
        }
    }

    @Test
    void replaysWereQueued_theirTopicIsNotCalledOrphaned() throws InterruptedException {
        run(topology(plain()));
        harness.createTopic(id + Subscription.REPLAYS_TOPIC_SUFFIX, 1);

        assertThat(report(topology(plain())).summary()).contains("orphaned=[]");
    }

    @Test
    void outputIsNamedLikeAChangelog_isNotCalledOrphaned() {
        String output = id + "-orders-changelog";
        harness.createTopic(output, 1);

        assertThat(report(topology(grouped -> grouped.count().toStream().to(output)))
                        .summary())
                .contains("orphaned=[]");
    }

    @Test
    void removedRepartitionIsNamedLikeAnEngineTopic_unreadRecordsRefuseTheStart() throws InterruptedException {
        StreamsBuilder before = new StreamsBuilder();
        before.stream(in).repartition(Repartitioned.as("streamwright-orders")).to(out);
        run(before.build());
        String topic = id + "-streamwright-orders-repartition";
        harness.write(topic, "u", "unread");

        StreamsBuilder after = new StreamsBuilder();
        after.stream(in).to(out);

        assertRefused(after.build(), topic, "has unread records");
    }

    @Test
    void longerGracePeriod_isAcceptedAndRecordedOnce() throws InterruptedException {
        run(topology(windowed(MINUTES)));
        run(topology(windowed(TimeWindows.ofSizeAndGrace(MINUTE, MINUTE))));
        run(topology(windowed(TimeWindows.ofSizeAndGrace(MINUTE, MINUTE))));

        assertThat(harness.read(DeploymentTopic.nameFor(id))).hasSize(6);
    }

    @Test
    void sourceTableLosesItsOptimization_isRefusedUntilThatIsReverted() throws InterruptedException {
        run(lookup("all"));
        harness.write(other, "u", "order");

        assertRefused(lookup("none"), "store tiers", "restored from topic " + in, "topology.optimization");

        run(lookup("all"));
        assertThat(harness.read(out)).containsExactly("u=gold@0");
    }

    @Test
    void unrecordedSourceTableLosesItsOptimization_isRefused() throws InterruptedException {
        run(lookup("all"));
        truncate(DeploymentTopic.nameFor(id));

        assertRefused(lookup("none"), "store tiers", "would lack the rows of topic " + in);
    }

    @Test
    void sourceTableGainsTheOptimization_keepsItsRowsButCannotReturnToItsStaleChangelog() throws InterruptedException {
        run(lookup("none"));
        harness.write(other, "u", "order");

        run(lookup("all"));

        assertThat(harness.read(out)).containsExactly("u=gold@0");
        assertRefused(lookup("none"), "lacks its rows");
    }

    @Test
    void sourceTableGainsTheOptimizationAfterItsTopicWasTruncated_isRefused() throws InterruptedException {
        run(lookup("none"));
        truncate(in);

        assertRefused(lookup("all"), "restored from " + in + ", which lacks its rows");
    }

    @Test
    void operatorInsertedBeforeAnUnnamedStore_reportsTheOrphansAndHowToKeepThem() throws InterruptedException {
        String old = "KSTREAM-REDUCE-STATE-STORE-0000000002";
        run(concatenation(stream -> stream, Materialized.with(null, null)));

        Topology renumbered =
                concatenation(stream -> stream.filter((key, value) -> true), Materialized.with(null, null));
        assertRefused(renumbered, "has its rows in store " + old);
        assertThat(check(
                                renumbered,
                                harness.log(),
                                "deployment.accepted.changes",
                                "state:KSTREAM-REDUCE-STATE-STORE-0000000003")
                        .verify()
                        .warnings())
                .hasSize(4)
                .anyMatch(warning -> warning.contains("may differ from its table"))
                .last()
                .asString()
                .contains(
                        "orphaned=[store " + old + ", topic " + id + "-" + old + "-changelog, topic " + id + "-" + old
                                + "-repartition]",
                        "new=[store KSTREAM-REDUCE-STATE-STORE-0000000003",
                        "Materialized.as");

        Topology named = concatenation(stream -> stream.filter((key, value) -> true), Materialized.as(old));
        assertThat(report(named).warnings()).isEmpty();
        harness.write(in, "u", "en");
        run(named);
        assertThat(harness.read(out)).endsWith("u=golden@0");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void combiningIsSwitched_isRefusedUntilTheFormerTopicIsRead(boolean combined, boolean onKafka)
            throws InterruptedException {
        if (onKafka) {
            useKafka();
        }
        String former = id + (combined ? "-store-combined-repartition" : "-store-repartition");
        run(concatenation(combined));
        harness.write(former, "u", "en");

        assertRefused(concatenation(!combined), "topic " + former + ": it has unread records", "streamwright drain");

        run(concatenation(combined));
        harness.write(in, "u", " ", "u", "age");
        run(concatenation(!combined));
        assertThat(harness.read(out)).endsWith("u=golden age@1");
    }

    @Test
    void combiningIsSwitchedWhileWindowsWaitForAPartition_isRefusedUntilItIsIdle() throws InterruptedException {
        String skewed = id + "-skewed";
        harness.createTopic(skewed, 2);
        harness.write(
                skewed,
                List.of(
                        new ProducerRecord<>(skewed, 0, 600_000L, "u", "ahead"),
                        new ProducerRecord<>(skewed, 1, 1L, "u", "behind")));
        Function<Boolean, Topology> counts = combines -> {
            StreamsBuilder builder = new StreamsBuilder();
            builder.<String, String>stream(skewed)
                    .groupBy((key, value) -> key)
                    .windowedBy(MINUTES)
                    .count(Materialized.as("store"))
                    .toStream((window, count) -> window.key())
                    .mapValues(String::valueOf)
                    .to(out);
            return builder.build(harness.settings(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, combines.toString()));
        };
        try (StreamsApp app =
                harness.app(counts.apply(false), harness.settings(onEmptyDisk("watermark.idle.ms", "600000")))) {
            app.start();
            await().until(() -> harness.read(out).size() == 2);
        }

        assertRefused(counts.apply(true), "still waits for older records");

        run(counts.apply(false), "watermark.idle.ms", "100");
        assertThat(report(counts.apply(true)).summary()).contains("new=[topic " + id + "-store-combined-repartition]");
    }

    @Test
    void combiningIsSwitchedBack_checksOnlyTheTopicThatWasInUse() throws InterruptedException {
        String plain = id + "-store-repartition";
        String combined = id + "-store-combined-repartition";
        run(concatenation(false));
        harness.write(plain, "u", "abandoned");
        run(concatenation(true), StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, plain);
        run(concatenation(true));
        harness.write(combined, "u", "en");

        assertRefused(concatenation(false), "topic " + combined + ": it has unread records");
    }

    @Test
    void unnamedStoresSwapTheirNames_areRefused() throws InterruptedException {
        run(counts(in, other));

        assertRefused(counts(other, in), "belonged to an operator on [" + in + "]");
    }

    @Test
    void nameOfAnOrphanIsUsedAgain_isComparedWithTheOrphan() throws InterruptedException {
        run(topology(plain()));
        run(topology(grouped -> {}));

        assertRefused(topology(windowed(MINUTES)), "was a key-value store");
        assertThat(report(topology(plain())).warnings())
                .singleElement()
                .asString()
                .contains("processed without it");
    }

    @Test
    void topicsOfAnApplicationWithALongerId_areNotOrphans() throws InterruptedException {
        run(topology(plain()), "application.id", id + "-archive");

        assertThat(report(topology(plain())).warnings()).isEmpty();
    }

    @Test
    void stateWithoutARecord_isKeptAndRecorded() throws InterruptedException {
        run(topology(plain()));
        truncate(DeploymentTopic.nameFor(id));

        assertThat(report(topology(plain())).summary()).contains("kept=[store store");
        run(topology(plain()));
        assertRefused(topology(windowed(MINUTES)), "was a key-value store");
    }

    @Test
    void storedRecordWithUnknownFieldsAndForeignTopicIds_isUnderstood() throws InterruptedException {
        run(topology(sessions(MINUTE)));
        truncate(DeploymentTopic.nameFor(id));
        harness.write(DeploymentTopic.nameFor(id), "junk", "junk", "store", """
                shape=window store (size 60000 ms, advance 60000 ms)
                topic=%1$s-store-changelog
                topic.id=on-another-cluster
                written.to=on-another-cluster
                inputs=%1$s-in:1
                sources=%1$s-in
                orphaned=false
                later=field""".formatted(id));

        assertThat(report(topology(windowed(MINUTES))).summary()).contains("kept=[store store", "orphaned=[]");
    }

    @Test
    void acceptedChange_startsAndIsRecorded() throws InterruptedException {
        run(topology(sessions(MINUTE)));

        run(topology(sessions(Duration.ofHours(1))), StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "store");

        assertRefused(topology(sessions(MINUTE)), "was a session store (gap 3600000 ms)");
    }

    @Test
    void reset_clearsTheRecord() throws InterruptedException {
        run(lookup("all"));

        ApplicationReset.of(harness.settings("application.id", id))
                .reading(Set.of(in), StartingPoint.earliest())
                .run();

        run(lookup("none"));
        harness.write(other, "u", "order");
        run(lookup("none"));
        assertThat(harness.read(out)).containsExactly("u=gold@0");
    }

    @Test
    void fencedWrite_isRetriable() {
        FaultyLog faults = new FaultyLog();
        faults.at(LogCall.COMMIT).fail(() -> new ProducerFencedException("another instance"));
        try (EngineLog log = faults.open(harness.address(), Map.of())) {
            DeploymentCheck check = check(topology(plain()), log);
            check.verify();

            assertThatThrownBy(check::record).isInstanceOf(RetriableException.class);
            check.record();
        }
        assertThat(harness.read(DeploymentTopic.nameFor(id))).hasSize(5);
    }

    @Test
    void changelogDeletedOrRecreatedOnKafka_isRefused() throws InterruptedException {
        useKafka();
        run(topology(plain()));

        harness.log().topics().delete(id + "-store-changelog");
        assertRefused(topology(plain()), "deleted or recreated");
        harness.createTopic(id + "-store-changelog", 1);
        assertRefused(topology(plain()), "deleted or recreated");
    }

    @Test
    void inputAndChangelogBothGrownOnKafka_isRefused() throws Exception {
        useKafka();
        run(topology(plain()));

        Map<String, Integer> grown = Map.of(in, 2, id + "-store-changelog", 2);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", harness.address()))) {
            admin.createPartitions(Maps.transformValues(grown, NewPartitions::increaseTo))
                    .all()
                    .get();
        }
        await().atMost(AppHarness.LONG)
                .until(() -> harness.log().topics().partitionCounts(grown.keySet()), grown::equals);

        assertRefused(topology(plain()), in + " went from 1 to 2 partitions");
    }

    @Test
    void instanceThatTheGroupRefuses_leavesTheRecordAlone() throws InterruptedException {
        useKafka();
        try (StreamsApp running = harness.app(
                        topology(plain()),
                        harness.settings("application.id", id, "consumer.heartbeat.interval.ms", "200"));
                StreamsApp refused =
                        harness.app(counts(other), harness.settings(onEmptyDisk("client.id", "refused")))) {
            running.start();
            assertThat(running.awaitCaughtUp(AppHarness.LONG)).isTrue();
            refused.start();

            assertThat(AppHarness.awaitFailure(refused)).hasMessageContaining("cannot join");
        }
        assertThat(harness.read(DeploymentTopic.nameFor(id))).hasSize(5);
    }

    @Test
    void instancesStartTogetherOnKafka_allRunAndTheStoreIsRecorded() throws Exception {
        useKafka();
        List<StreamsApp> apps = Stream.of("a", "b", "c")
                .map(client -> harness.app(
                        topology(plain()),
                        harness.settings(onEmptyDisk("client.id", client, "consumer.heartbeat.interval.ms", "200"))))
                .toList();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Object> start : threads.invokeAll(
                    apps.stream().map(app -> Executors.callable(app::start)).toList())) {
                start.get();
            }
            for (StreamsApp app : apps) {
                assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            }
        } finally {
            threads.shutdown();
            apps.forEach(StreamsApp::close);
        }
        assertRefused(topology(windowed(MINUTES)), "was a key-value store");
    }

    private void useKafka() {
        harness.close();
        use(new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address()));
    }

    private void use(AppHarness opened) {
        harness = opened;
        List.of(in, other, out).forEach(topic -> harness.createTopic(topic, 1));
        harness.write(in, "u", "gold");
    }

    private void run(Topology topology, String... settings) throws InterruptedException {
        harness.runToEnd(topology, onEmptyDisk(settings));
    }

    private String[] onEmptyDisk(String... settings) {
        return Stream.concat(
                        Stream.of(
                                "application.id",
                                id,
                                "state.dir",
                                directory.resolve("disk" + disks++).toString()),
                        Stream.of(settings))
                .toArray(String[]::new);
    }

    private void assertRefused(Topology topology, String... reasons) {
        assertThatThrownBy(() -> run(topology))
                .isInstanceOf(IncompatibleDeploymentException.class)
                .hasMessageContainingAll(reasons);
    }

    private DeploymentReport report(Topology topology) {
        return check(topology, harness.log()).verify();
    }

    private DeploymentCheck check(Topology topology, EngineLog log, String... settings) {
        var config = new StreamsConfig(harness.settings(onEmptyDisk(settings)));
        TaskLayout layout = LayoutResolver.resolve(
                topology.blueprint(), id, new TopicSetup(log, false, 1), InternalTopicSettings.of(config));
        return new DeploymentCheck(topology.blueprint(), layout, config, log, Clock.system());
    }

    private void truncate(String topic) {
        LogAdmin topics = harness.log().topics();
        topics.deleteRecordsBefore(topics.stableOffsets(Set.of(new TopicPartition(topic, 0))));
    }

    private Topology lookup(String optimization) {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> tiers = builder.table(in, Materialized.as("tiers"));
        builder.<String, String>stream(other)
                .leftJoin(tiers, (order, tier) -> tier)
                .to(out);
        return builder.build(harness.settings(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, optimization));
    }

    private Topology concatenation(
            UnaryOperator<KStream<String, String>> steps,
            Materialized<String, String, KeyValueStore<Bytes, byte[]>> store) {
        StreamsBuilder builder = new StreamsBuilder();
        steps.apply(builder.stream(in))
                .groupBy((key, value) -> key)
                .reduce(String::concat, store)
                .toStream()
                .to(out);
        return builder.build();
    }

    private Topology concatenation(boolean combines) {
        StreamsBuilder builder = new StreamsBuilder();
        Reducer<String> concat = String::concat;
        builder.<String, String>stream(in)
                .groupBy((key, value) -> key)
                .reduce(combines ? CombinableReducer.of(concat) : concat, Materialized.as("store"))
                .toStream()
                .to(out);
        return builder.build();
    }

    private static Topology counts(String... topics) {
        StreamsBuilder builder = new StreamsBuilder();
        for (String topic : topics) {
            builder.stream(topic).groupBy((key, value) -> value).count();
        }
        return builder.build();
    }

    private Topology topology(Aggregation aggregation) {
        StreamsBuilder builder = new StreamsBuilder();
        aggregation.addTo(builder.<String, String>stream(in).groupByKey());
        return builder.build();
    }

    private static Aggregation plain() {
        return grouped -> grouped.count(Materialized.as("store"));
    }

    private static Aggregation windowed(TimeWindows windows) {
        return grouped -> grouped.windowedBy(windows).count(Materialized.as("store"));
    }

    private static Aggregation sessions(Duration gap) {
        return grouped -> grouped.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(gap))
                .count(Materialized.as("store"));
    }

    interface Aggregation {
        void addTo(KGroupedStream<String, String> grouped);
    }
}
