package io.streamwright.reset;

import static com.google.common.base.Preconditions.checkState;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.change.command.ApplicationLog;
import io.streamwright.change.command.Preflight;
import io.streamwright.change.command.Question;
import io.streamwright.control.Deployment;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.reset.check.ClusterCheck;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With few ACLs or under a policy, a command gives the right sums, or refuses and changes nothing. */
@Tag("slow")
final class RestrictedRepairTest {
    private static final RestoreOptions OVERWRITING = RestoreOptions.defaults().overwriting();
    private static final Rescaling TO_THREE = Rescaling.to(3).accepting("hidden-groups");
    private static final String CHANGELOG = "app-my-sums-changelog";
    private static final Set<String> MID = Set.of("mid");
    private static final int KEYS = 30;

    private final RestrictedLog user = RestrictedLog.withUsualAcls("app");
    private Consumer<StreamsBuilder> operators = builder -> sum(builder.stream("in"));

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private AppHarness harness;
    private Properties settings;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory.resolve("state"));
        settings = harness.settings("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        List.of("in", "mid", "out").forEach(topic -> harness.createTopic(topic, 2));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void settingsMayNotBeRead_recreatedTopicsKeepThem(boolean rescales) throws InterruptedException {
        operators = RestrictedRepairTest::allKinds;
        pay(1);
        Map<String, Map<String, String>> before = internalSettings();

        if (rescales) {
            tool().rescale(TO_THREE, directory);
        } else {
            tool().restore(save(), OVERWRITING);
        }

        assertThat(internalSettings()).hasSize(4).isEqualTo(before);
    }

    @Test
    void earlierReleaseSavedNoSettings_topicsKeepAllState() throws InterruptedException {
        operators = RestrictedRepairTest::allKinds;
        pay(1);
        Map<String, Map<String, String>> before = internalSettings();
        forgetTopics();

        tool().restore(save(), OVERWRITING);

        assertThat(Maps.difference(before, internalSettings()).entriesDiffering())
                .containsOnlyKeys("app-versions-changelog");
        assertThat(internalSettings().get("app-versions-changelog"))
                .containsEntry("cleanup.policy", "compact")
                .containsEntry("min.compaction.lag.ms", Long.toString(Long.MAX_VALUE));
    }

    @Test
    void inputWithoutOffsetsMayNotBeRead_resetChangesNothing() throws InterruptedException {
        operators = builder -> {
            sum(builder.stream("in"));
            builder.stream("mid").to("out");
        };
        pay(1);
        assertThat(harness.log().topics().lastCommittedOffsets("app").keySet())
                .noneMatch(input -> MID.contains(input.topic()));
        user.without(MID::contains, READ);

        assertThatThrownBy(() -> run(reset())).hasMessageContaining("READ on topic mid");

        assertThat(pay(1)).containsOnly(2L);
    }

    static Stream<Arguments> limits() {
        return Stream.of(
                limit("timestamp", user -> user.oldestTimestampMs = 5),
                limit("topic " + CHANGELOG + " cannot be created", user -> user.maxPartitions = 1),
                limit("delete.topic.enable", user -> user.deletesTopics = false),
                limit("DELETE on topic " + CHANGELOG, user -> user.without(any -> true, DELETE)),
                limit("CREATE on topic " + CHANGELOG, user -> user.without(any -> true, CREATE)),
                limit("WRITE on topic " + CHANGELOG, user -> user.without(CHANGELOG::equals, WRITE)),
                limit("READ on topic " + CHANGELOG, user -> user.without(CHANGELOG::equals)),
                limit("READ on topic in", user -> user.without("in"::equals)),
                limit("app-streamwright-replayed", user -> user.without("app-streamwright-replayed"::equals)));
    }

    private static Arguments limit(String message, Consumer<RestrictedLog> limit) {
        return Arguments.of(message, limit);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("limits")
    void clusterWouldRefuseAChange_dryRunAndCommandRefuse(String message, Consumer<RestrictedLog> limit)
            throws InterruptedException {
        pay(1);
        Savepoint saved = save();
        limit.accept(user);

        assertRefused(() -> tool().restore(saved, OVERWRITING.dryRun()), message);
        assertRefused(() -> tool().restore(saved, OVERWRITING.accepting("unchecked")), message);
        assertRefused(() -> tool().planRescale(TO_THREE, directory), message);
        assertRefused(() -> tool().rescale(TO_THREE, directory), message);
        assertThat(pay(10)).containsOnly(11L);
    }

    @Test
    void timestampLimitIsRaisedAsAdvised_rescaleWorks() throws InterruptedException {
        pay(1);
        user.oldestTimestampMs = 5;
        settings.put("topic.message.timestamp.before.max.ms", Long.toString(Long.MAX_VALUE));

        tool().rescale(TO_THREE, directory);

        assertThat(pay(10)).containsOnly(11L);
    }

    @Test
    void firstDeletionIsRefusedAfterAllChecks_markIsRemoved() throws InterruptedException {
        pay(1);
        user.tellsOperations = false;
        user.without(CHANGELOG::equals, DELETE);

        assertThatThrownBy(() -> run(reset())).hasMessageContaining("refuses to delete topic " + CHANGELOG);

        assertThat(pay(10)).containsOnly(11L);
    }

    @Test
    void clusterDoesNotTellThatAnInputCannotBeRead_restoreChangesNothing() throws InterruptedException {
        pay(1);
        Savepoint saved = save();
        pay(10);
        Set<String> topics = harness.log().topics().names();
        user.tellsOperations = false;
        user.without("in"::equals, READ);

        assertThatThrownBy(() -> tool().restore(saved, RestoreOptions.defaults().overwriting()))
                .hasMessageContaining("lacks READ on topic in");

        assertThat(harness.log().topics().names()).isEqualTo(topics);
        assertThat(pay(100)).containsOnly(111L);
    }

    @Test
    void clusterDoesNotTellThatAnInputCannotBeRead_resetChangesNothing() throws InterruptedException {
        pay(1);
        Set<String> topics = harness.log().topics().names();
        user.tellsOperations = false;
        user.without("in"::equals, READ);

        assertThatThrownBy(() -> run(reset())).hasMessageContaining("lacks READ on topic in");

        assertThat(harness.log().topics().names()).isEqualTo(topics);
        assertThat(pay(10)).containsOnly(11L);
    }

    @Test
    void resetIsKilled_applicationThatSeesOnlyItsOwnTopicsRefusesToStart() throws InterruptedException {
        pay(1);
        user.beforeEachChange = () -> checkState(harness.log().topics().names().contains(CHANGELOG), "killed");
        assertThatThrownBy(() -> run(reset())).hasMessage("killed");

        LogProvider perTopic = new RestrictedLog()
                .without(topic -> topic.contains("-streamwright-"))
                .around(LogProviders.installed());
        try (var app = new StreamsApp(topology(), settings, perTopic)) {
            assertThatThrownBy(app::start).hasMessageContaining("a reset has not finished");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"fixed", "chosen", "not recorded"})
    void applicationWritesItsOwnInput_restoreAndResetAskAndThenSkipIt(String sink) throws InterruptedException {
        operators = builder -> {
            if (sink.equals("chosen")) {
                builder.stream("in").to((key, value, context) -> "mid");
            } else {
                builder.stream("in").to("mid");
            }
            sum(builder.stream("mid"));
        };
        Runnable forget = sink.equals("not recorded") ? this::forgetTopics : () -> {};
        pay(1);
        forget.run();
        Savepoint saved = save();
        pay(10);
        forget.run();

        assertRefused(() -> tool().restore(saved, OVERWRITING), "--intermediate-topics mid");
        assertRefused(() -> run(reset()), "--intermediate-topics mid");
        assertRefused(
                () -> run(reset().reading(Set.of("in", "mid"), StartingPoint.earliest())
                        .accepting("mid")),
                "--intermediate-topics mid");
        assertRefused(
                () -> Savepoints.of(harness.settings("application.id", "copy")).restore(saved, OVERWRITING),
                "--intermediate-topics mid");
        RestoreOptions skipping = OVERWRITING.withIntermediateTopics(MID);
        tool().restore(saved, sink.equals("fixed") ? skipping : skipping.accepting("reread:in"));
        assertThat(pay(100)).containsOnly(111L);

        assertRefused(() -> run(reset().reading(MID, StartingPoint.earliest())), "--accept reread:mid");
        run(reset().withIntermediateTopics(MID).accepting("reread:in"));
        assertRefused(() -> run(reset()), "--intermediate-topics mid");
        assertThat(pay(1_000)).containsOnly(1_111L);
    }

    @Test
    void offsetsHaveExpired_resetStillAsksAboutAnIntermediateTopic() throws InterruptedException {
        operators = builder -> {
            builder.stream("in").to("mid");
            sum(builder.stream("mid"));
        };
        pay(1);
        for (String topic : List.of("in", "mid")) {
            harness.log().topics().delete(topic);
            harness.createTopic(topic, 2);
            write(topic, 1);
        }

        assertRefused(() -> run(ApplicationReset.of(settings)), "--intermediate-topics mid");
        assertRefused(() -> run(reset()), "--intermediate-topics mid");
        assertRefused(
                () -> run(reset().withIntermediateTopics(Set.of("in", "mid"))), "not recorded that it writes topic in");
    }

    @Test
    void applicationWritesItsGlobalTable_readingInputAgainAsks() throws InterruptedException {
        operators = builder -> builder.stream("in")
                .leftJoin(builder.globalTable("out"), (key, value) -> key, (value, row) -> value)
                .to("out");
        pay(1);
        Savepoint saved = save();
        tool().restore(saved, OVERWRITING);
        pay(10);

        assertRefused(() -> tool().restore(saved, OVERWRITING), "global table");
        assertRefused(() -> run(reset()), "global table");
    }

    @Test
    void deletedChangelogIsCreatedOnDemand_restoreReplacesIt() throws InterruptedException {
        pay(1);
        Savepoint saved = save();
        var hasReappeared = new AtomicBoolean();
        user.beforeEachChange = () -> hasReappeared.set(
                hasReappeared.get() || harness.log().topics().createIfMissing(new TopicSpec(CHANGELOG, 1, Map.of())));

        tool().restore(saved, OVERWRITING);

        assertThat(hasReappeared).isTrue();
        assertThat(internalSettings().get(CHANGELOG)).containsEntry("cleanup.policy", "compact");
    }

    @Test
    void intermediateTopicHadUnreadRecords_theyCountOnce() throws InterruptedException {
        operators = builder -> {
            builder.stream("in").to("mid");
            sum(builder.stream("mid"));
        };
        pay(1);
        write("mid", 10);
        Savepoint saved = save();
        pay(100);

        tool().restore(saved, OVERWRITING.withIntermediateTopics(MID));

        assertThat(pay(1_000)).containsOnly(1_111L);
        try (var other = new AppHarness(directory.resolve("other"))) {
            assertThatThrownBy(() -> Savepoints.of(other.settings())
                            .restore(saved, OVERWRITING.startingAt(StartingPoint.earliest())))
                    .hasMessageContaining("topic mid that it had not read");
        }
    }

    @Test
    void resetWouldReadInputFromBeforeARescale_isRefusedWithTheRemedy() throws InterruptedException {
        pay(1);
        assertThat(tool().rescale(TO_THREE, directory)).anyMatch(line -> line.contains("global table"));
        pay(10);

        assertRefused(() -> run(reset()), "add repartition()");
        run(ApplicationReset.of(settings));
        pay(100);
        assertRefused(() -> run(reset()), "add repartition()");

        run(reset().accepting("misplaced:in"));
        operators = builder -> sum(builder.<String, String>stream("in").repartition());
        assertThat(pay(1_000)).containsOnly(1_111L);
    }

    @Test
    void twoQuestionsAboutOneTopic_eachHasItsName_andTheBareNameAnswersNeither() throws InterruptedException {
        pay(1);
        write("in", 10);
        Savepoint saved = save();
        harness.log().topics().delete("in");
        harness.createTopic("in", 2);
        RestoreOptions skipping =
                OVERWRITING.withIntermediateTopics(Set.of("in")).dryRun();

        assertRefused(
                () -> tool().restore(saved, skipping.accepting("skip:in").accepting("misplaced:in")),
                "--accept lose-unread:in");
        assertRefused(() -> tool().restore(saved, skipping.accepting("lose-unread:in")), "--accept skip:in");
        assertThat(tool().restore(saved, skipping.accepting("skip:in").accepting("lose-unread:in")))
                .noneMatch(line -> line.contains("--accept"));
        assertRefused(() -> tool().restore(saved, skipping.accepting("in")), "--accept skip:in");
        assertRefused(() -> tool().restore(saved, skipping.accepting("in")), "--accept lose-unread:in");
    }

    @Test
    void eachQuestion_isInTheManual() throws IOException {
        String manual = Files.readString(Path.of("../docs/change/repairs.md"));

        assertThat(Question.values()).allMatch(question -> manual.contains("| `" + question.answer()));
    }

    @Test
    void inputWasGrownByHand_resetToItsStartIsRefused() throws InterruptedException {
        pay(1);
        harness.log().topics().growTo("in", 3);

        assertRefused(() -> run(reset()), "before it got more partitions");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aclsHideAnotherReader_rescaleAsks(boolean isListed) throws InterruptedException {
        pay(1);
        harness.runToEnd(topology(), "application.id", "audit");
        user.describesCluster = isListed;

        assertRefused(() -> tool().rescale(Rescaling.to(3), directory), "--accept hidden-groups");
    }

    @Test
    void hiddenApplicationHasALongerId_itsTopicsAreNotDeleted() throws InterruptedException {
        pay(1);
        harness.createTopic("app-eu-orders-repartition", 1);

        assertThat(DisturbedReset.run(reset(), settings, user.around(LogProviders.installed()), true)
                        .deletedTopics())
                .containsOnly(CHANGELOG);
        forgetTopics();
        assertRefused(() -> run(reset()), "may belong to an application app-eu");
    }

    @Test
    void storeHasAHyphen_savepointAsksForNoOtherGroup() throws InterruptedException {
        pay(1);
        Set<String> asked = new HashSet<>();
        user.groups = group -> {
            asked.add(group);
            return group.equals("app");
        };
        user.describesCluster = true;

        save();

        assertThat(asked).containsOnly("app");
    }

    @Test
    void topicsHaveNoIds_savedOffsetsApplyOnlyInTheSameLog() throws InterruptedException {
        user.hasTopicIds = false;
        pay(1);
        Savepoint saved = save();
        assertThat(tool().restore(saved, OVERWRITING)).contains("continue input in at the saved offsets");
        closeLog();
        createTopics();
        write("in", 10);

        assertRefused(() -> tool().restore(saved, OVERWRITING), "has no id");
    }

    @Test
    void topicsHaveNoIdsAndTheRecordedOnesAreHidden_noConsentAllowsAReset() throws InterruptedException {
        pay(1);
        user.hasTopicIds = false;
        user.without(DeploymentTopic.nameFor("app")::equals);

        assertRefused(
                () -> run(reset().accepting("hidden-topics").accepting("own-topic:" + CHANGELOG)),
                "lacks READ on topic app-streamwright-deployment");
    }

    @Test
    void checkNamesTheAclsOfEachPurpose_andChangesNothing() throws InterruptedException {
        pay(1);
        user.without("out"::equals, WRITE).without("in"::equals, ALTER, WRITE).without(CHANGELOG::equals, DELETE);
        Object before = contents();
        var check = new ClusterCheck(
                new ApplicationLog("app", user.around(harness.log())), new StreamsConfig(settings), Set.of(), Set.of());

        assertThat(check.ofProcessing().get(1).missing()).contains(Preflight.Acl.onTopic(DESCRIBE_CONFIGS, CHANGELOG));
        assertThat(check.ofProcessing().get(0).missing()).hasToString("[WRITE on topic out]");
        assertThat(check.ofCommands())
                .extracting(result -> result.purpose() + " " + result.missing())
                .containsExactly(
                        "savepoint create []",
                        "savepoint restore [DELETE on topic " + CHANGELOG + "]",
                        "reset [DELETE on topic " + CHANGELOG + "]",
                        "rescale [DELETE on topic " + CHANGELOG + ", ALTER on topic in]",
                        "dead-letters replay []");
        assertThat(contents()).isEqualTo(before);
    }

    private void assertRefused(Runnable command, String message) {
        Object before = contents();
        assertThatThrownBy(command::run).hasMessageContaining(message);
        assertThat(contents()).isEqualTo(before);
    }

    private Object contents() {
        LogAdmin topics = harness.log().topics();
        return List.of(
                topics.topicIds(topics.names()),
                topics.endOffsets(new ApplicationLog("app", harness.log()).partitionsOf(topics.names())),
                topics.lastCommittedOffsets("app"));
    }

    private Map<String, Map<String, String>> internalSettings() {
        LogAdmin topics = harness.log().topics();
        return Maps.toMap(
                Sets.filter(topics.names(), topic -> topic.matches("app-(?!streamwright).*")),
                topic -> topics.ownConfig(topic).orElseThrow());
    }

    @Test
    void brokersBeginToReportTopicIds_theLedgerIsNotTakenForAnother() throws InterruptedException {
        pay(1);
        Savepoint saved = save();
        user.hasTopicIds = false;
        tool().restore(saved, RestoreOptions.defaults().overwriting());
        user.hasTopicIds = true;

        run(reset());

        assertThat(pay(10)).containsOnly(11L);
    }

    /** Leaves the deployment record as an earlier release wrote it. */
    private void forgetTopics() {
        try (TransactionalWriter writer = new ApplicationLog("app", harness.log()).openWriter()) {
            writer.begin();
            var topic = new DeploymentTopic(harness.log(), "app");
            Deployment recorded = topic.read().deployment();
            topic.append(writer, recorded.changesTo(Deployment.EMPTY.withState(recorded.state())));
            ApplicationLog.commit(writer);
        }
    }

    private Savepoints tool() {
        return Savepoints.of(settings, user.around(LogProviders.installed()));
    }

    private Savepoint save() {
        return Savepoint.open(tool().create(directory.resolve("saved")).directory());
    }

    private ApplicationReset reset() {
        return ApplicationReset.of(settings).readingAllInputs(StartingPoint.earliest());
    }

    private void run(ApplicationReset reset) {
        DisturbedReset.run(reset, settings, user.around(LogProviders.installed()), false);
    }

    /** Adds an amount to each key, runs the application, and returns the latest sums. */
    private Collection<Long> pay(int amount) throws InterruptedException {
        write("in", amount);
        try (StreamsApp app = harness.app(topology(), settings)) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
        Map<String, Long> sums = new HashMap<>();
        harness.read("out", new StringDeserializer())
                .forEach(record -> sums.put(record.key(), Long.valueOf(record.value())));
        return sums.values();
    }

    private void write(String topic, int amount) {
        harness.write(
                topic,
                IntStream.range(0, KEYS)
                        .boxed()
                        .flatMap(key -> Stream.of("k" + key, String.valueOf(amount)))
                        .toArray(String[]::new));
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        operators.accept(builder);
        return builder.build();
    }

    private static void allKinds(StreamsBuilder builder) {
        KStream<String, String> input = builder.stream("in");
        sum(input.repartition());
        input.groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .count();
        input.toTable(Materialized.as(Stores.persistentVersionedKeyValueStore("versions", Duration.ofDays(9))));
    }

    private static void sum(KStream<String, String> numbers) {
        numbers.groupByKey()
                .reduce(
                        (sum, number) -> String.valueOf(Long.parseLong(sum) + Long.parseLong(number)),
                        Materialized.as("my-sums"))
                .toStream()
                .to("out");
    }
}
