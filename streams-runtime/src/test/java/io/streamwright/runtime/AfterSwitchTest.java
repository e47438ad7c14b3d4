package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Preconditions;
import com.google.common.collect.Iterables;
import io.streamwright.StreamsBuilder;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.control.topic.ExpiringRecords;
import io.streamwright.drain.ApplicationDrain;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.shadow.ShadowCleanup;
import io.streamwright.shadow.ShadowComparison;
import io.streamwright.shadow.ShadowSwitch;
import io.streamwright.testing.Warnings;
import io.streamwright.topology.ShadowTopics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The roles of {@code app} and its shadow {@code app-v2}, whose id begins with the original's, and clearing up after them. */
@Timeout(90)
@Tag("slow")
final class AfterSwitchTest {
    private static final String[] V2 = {"application.id", "app-v2", "shadow.of", "app"};
    private static final String[] V3 = {"application.id", "app-v3", "shadow.of", "app-v2"};
    private static final String RETIRED = "application app is retired, and app-v2 has its outputs";
    private static final String RECORD = DeploymentTopic.nameFor("app");
    private static final ShadowTopics COPIES = new ShadowTopics("app-v2");

    private final List<StreamsApp> started = new ArrayList<>();
    private Path directory;
    private AppHarness harness;
    private LogAdmin topics;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path temporary) {
        directory = temporary;
        harness = new AppHarness(directory.resolve("state"));
        topics = harness.log().topics();
        List.of("in", "out", "dead").forEach(topic -> harness.createTopic(topic, 1));
        harness.write("in", "a", "1");
    }

    @AfterEach
    void close() {
        started.forEach(StreamsApp::close);
        harness.close();
    }

    @Test
    void switchEnds_statusHealthAndMetricsShowTheRoles() throws InterruptedException {
        StreamsApp original = start(sums());
        StreamsApp shadow = start(sums(), V2);
        assertThat(original.role()).isEqualTo(ApplicationRole.PRODUCTION);
        assertThat(metrics(shadow)).containsExactly("shadow of app", 1, 0);
        assertThat(shadow.status().liveness().reason()).contains("shadow of app");

        switchTo(V2);

        await().atMost(LONG).until(() -> original.role().isRetired());
        assertThat(metrics(original)).containsExactly("retired for app-v2", 0, 1);
        assertThat(metrics(shadow)).containsExactly("production", 0, 0);
        InstanceStatus status = original.status();
        assertThat(status.liveness().ok()).isTrue();
        assertThat(status.readiness())
                .isEqualTo(
                        new InstanceStatus.Health(false, "The application is retired for app-v2. Stop this instance."));
        assertThat(status.tasks()).extracting(task -> task.waitingFor().kind()).containsOnly(Wait.Kind.RETIRED);
    }

    @Test
    void retiredIdIsUsed_everyCommandNamesTheSuccessor() throws InterruptedException {
        StreamsApp original = switched();
        Savepoints tool = Savepoints.of(settings());
        Savepoint saved = tool.savingRetired().create(directory.resolve("last"));
        Path unused = directory.resolve("unused");
        List<ThrowingCallable> commands = List.of(
                () -> tool.create(unused),
                () -> tool.savingRetired()
                        .restore(saved, RestoreOptions.defaults().overwriting()),
                () -> tool.restore(
                        saved, RestoreOptions.defaults().overwriting().dryRun()),
                () -> tool.rescale(Rescaling.to(2), unused),
                () -> tool.planRescale(Rescaling.to(2), unused),
                ApplicationReset.of(settings())::plan,
                ApplicationReset.of(settings())::run,
                () -> ApplicationDrain.of(settings()).drain(LONG),
                ApplicationDrain.of(settings())::resume,
                () -> DeadLetterQueue.of(settings()).replay(any -> true),
                () -> DeadLetterQueue.of(settings()).countReplayable(any -> true),
                ShadowSwitch.of(settings())::plan,
                ShadowComparison.of(settings())::run,
                () -> start(sums(), "application.id", "late", "shadow.of", "app"));

        for (Runnable step : List.<Runnable>of(() -> {}, original::close, cleanup(V2)::run)) {
            step.run();
            commands.forEach(command -> assertThatThrownBy(command).hasMessageContaining(RETIRED));
        }
        assertThat(topics.names()).noneMatch(topic -> topic.startsWith("late"));
        assertThatThrownBy(() -> tool.savingRetired().create(unused)).hasMessageContaining("are deleted");
    }

    @Test
    void twoSwitchesAreClearedUp_onlyRecordsAndForeignTopicsStay() throws InterruptedException {
        harness.createTopic("app-archive-changelog", 1);
        StreamsApp original = switched();
        StreamsApp second = Iterables.getLast(started);
        Set<String> before = Set.copyOf(topics.names());
        assertThatThrownBy(cleanup(V2)::run).hasMessageContaining("still runs");
        original.close();
        List<String> plan = cleanup(V2).plan();
        assertThat(topics.names()).isEqualTo(before);

        assertThat(cleanup(V2).run()).isEqualTo(plan);
        StreamsApp third = start(sums(), V3);
        switchTo(V3);
        second.close();
        interruptAfterEachDeletion(() -> {}, V3);

        assertThatThrownBy(() -> start(sums(), V2)).hasMessageContaining("app-v3 has its outputs");
        third.close();
        harness.write("in", "a", "2");
        start(sums(), V3);
        assertThat(harness.read("out")).last().asString().startsWith("a=12@");
        assertThat(topics.names())
                .containsExactlyInAnyOrder(
                        "in",
                        "out",
                        "dead",
                        "app-archive-changelog",
                        RECORD,
                        DeploymentTopic.nameFor("app-v2"),
                        DeploymentTopic.nameFor("app-v3"),
                        "app-v3-streamwright-shadow",
                        "app-v3-sums-changelog",
                        "app-v3-keys-repartition");
        assertThat(topics.groupIds()).contains("app-v3").doesNotContain("app", "app-v2");
        assertThat(cleanup(V3).run()).noneMatch(line -> line.startsWith("delete"));
        assertThat(ShadowSwitch.of(settings(V3)).run(LONG)).isFalse();
    }

    @Test
    void firstSwitchWasNotClearedUp_itsOriginalGoesToo() throws InterruptedException {
        switched();
        start(sums(), V3);
        switchTo(V3);
        started.forEach(StreamsApp::close);

        interruptAfterEachDeletion(() -> {}, V3);

        assertThat(topics.names())
                .filteredOn(topic -> !topic.startsWith("app-v3"))
                .containsOnly("in", "out", "dead", RECORD, DeploymentTopic.nameFor("app-v2"));
    }

    @Test
    void shadowIsGivenUp_cannotStartUntilAllIsDeleted() throws InterruptedException {
        start(sums());
        Set<String> before = Set.copyOf(topics.names());
        StreamsApp shadow = start(sums(), V2);
        assertThatThrownBy(cleanup(V2)::run).hasMessageContaining("still runs");
        assertThatThrownBy(cleanup()::run).hasMessageContaining("is in production");
        shadow.close();

        interruptAfterEachDeletion(
                () -> assertThatThrownBy(() -> start(sums(), V2)).hasMessageContaining("was given up"), V2);

        assertThat(topics.names()).isEqualTo(before);
        assertThat(cleanup(V2).run()).isEmpty();
        start(sums(), V2);
        assertThat(harness.read(COPIES.copyOf("out"))).isEqualTo(harness.read("out"));
    }

    @Test
    void switchIsUnfinished_clearingUpWaitsForItsRepetition() throws InterruptedException {
        StreamsApp original = start(sums());
        start(sums(), V2);
        ShadowSwitch failing = ShadowSwitch.of(settings(V2))
                .withProgress(line -> Preconditions.checkState(!line.endsWith("is retired")));
        assertThatThrownBy(() -> failing.run(LONG)).hasMessageContaining("unfinished");
        original.close();

        assertThatThrownBy(cleanup(V2)::run).hasMessageContaining("unfinished");
        assertThatThrownBy(cleanup()::run).hasMessageContaining("unfinished");
        switchTo(V2);

        assertThat(cleanup().run()).contains("delete topic app-sums-changelog", "delete group app");
    }

    @Test
    void deadLetterWaitsInACopy_copyStaysAlsoAfterItsReplay() throws InterruptedException {
        String copy = COPIES.copyOf("dead");
        harness.createTopic(copy, 1);
        harness.write(copy, "a", "no dead letter");
        harness.write("in", "a", "x");
        switched().close();
        ShadowCleanup byId = ShadowCleanup.of(harness.settings("application.id", "app-v2"));

        assertThat(byId.run()).anyMatch(line -> line.contains(copy + " stays: dead letters wait"));
        DeadLetterQueue.of(harness.settings("application.id", "app-v2", "errors.dead.letter.queue.topic.name", copy))
                .replay(any -> true);

        byId.run();
        assertThat(topics.names()).contains(copy);
    }

    @Test
    void successorReadsACopyAndAChangelogOfTheOriginal_bothStay() throws InterruptedException {
        StreamsApp original = start(sums());
        StreamsBuilder reading = sums();
        reading.stream(List.of("out", "app-sums-changelog")).foreach((key, value) -> {});
        start(reading, V2);
        ShadowSwitch.of(settings(V2))
                .accepting(Set.of("own-output", "other-inputs"))
                .run(LONG);
        original.close();

        cleanup(V2).run();

        assertThat(topics.names())
                .contains("app-sums-changelog", COPIES.copyOf("out"))
                .doesNotContain("app-keys-repartition");
    }

    @Test
    void aclsAreMissing_onlyThatOfTheGroupIsOptional() throws InterruptedException {
        switched().close();
        Set<String> before = Set.copyOf(topics.names());
        RestrictedLog user = new RestrictedLog().without(COPIES::isCopy, AclOperation.DELETE);
        ShadowCleanup tool = ShadowCleanup.of(settings(V2), user.around(LogProviders.installed()));

        assertThatThrownBy(tool::run).hasMessageContaining("lacks DELETE on topic");
        assertThat(topics.names()).isEqualTo(before);
        user.acls = (topic, operation) -> true;

        assertThat(tool.run())
                .contains("delete topic app-sums-changelog")
                .anyMatch(line -> line.startsWith("group app stays"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"app", "app-v2"})
    void deploymentTopicExpires_switchIsRefused(String id) throws InterruptedException {
        String topic = DeploymentTopic.nameFor(id);
        topics.create(new TopicSpec(topic, 1, Map.of("retention.ms", "604800000")));
        start(sums());
        start(sums(), V2);

        assertThatThrownBy(() -> switchTo(V2)).hasMessageContaining("retention deletes the records of topic " + topic);

        topics.alterConfig(topic, Map.of("cleanup.policy", "compact"), Set.of());
        assertThat(ShadowSwitch.of(settings(V2)).plan()).isNotEmpty();
    }

    @Test
    void deploymentTopicExpires_startWarns() {
        topics.create(
                new TopicSpec(RECORD, 1, Map.of("cleanup.policy", "compact,delete", "retention.bytes", "1000000")));

        try (StreamsApp app = harness.app(sums().build(), settings())) {
            assertThat(Warnings.of(RunningApp.class, app::start))
                    .anyMatch(line -> line.contains("retention deletes the records of topic " + RECORD));
        }
    }

    @Test
    void settingsAreHidden_lostRecordsShowTheRetention() {
        harness.createTopic(RECORD, 1);
        harness.write(RECORD, "a", "1");
        LogAdmin hidden =
                RestrictedLog.withUsualAcls("app").around(harness.log()).topics();
        assertThat(ExpiringRecords.findings(hidden, "app")).isEmpty();
        assertThat(ExpiringRecords.doubt(hidden, "app")).isPresent();

        topics.deleteRecordsBefore(Map.of(DeploymentTopic.partitionOf("app"), 1L));

        assertThat(ExpiringRecords.findings(hidden, "app")).hasSize(1);
    }

    @Test
    void successorHasLostItsRecord_isNotTakenForAShadow() throws InterruptedException {
        switched();
        started.forEach(StreamsApp::close);
        topics.delete(DeploymentTopic.nameFor("app-v2"));

        assertThatThrownBy(() -> start(sums(), V2)).hasMessageContaining("has lost the record of the switch");
        assertThatThrownBy(cleanup(V2)::run).hasMessageContaining("record of the switch is lost");

        topics.delete(COPIES.mark());
        harness.write("in", "a", "2");
        start(sums(), "application.id", "app-v2");
        assertThat(harness.read("out")).last().asString().startsWith("a=12@");
    }

    @Test
    void nameOfACopyIsTooLong_refusalSaysByHowMuch() {
        String output = "o".repeat(220);
        harness.createTopic(output, 1);
        var builder = new StreamsBuilder();
        builder.stream("in").to(output);

        assertThatThrownBy(() -> start(builder, V2)).hasMessageContainingAll("252 characters", "name by 3");
        assertThat(topics.names()).noneMatch(COPIES::isCopy);
    }

    /** Repeats the command, which fails at its second deletion each time. */
    private void interruptAfterEachDeletion(Runnable between, String... application) {
        var deletions = new AtomicInteger();
        LogProvider failing = Proxies.mapping(
                LogProvider.class,
                LogProviders.installed(),
                "open",
                (EngineLog log) -> Proxies.mapping(
                        EngineLog.class,
                        log,
                        "topics",
                        (LogAdmin plain) -> Proxies.around(LogAdmin.class, plain, (method, arguments, call) -> {
                            if (method.startsWith("delete") && deletions.incrementAndGet() % 2 == 0) {
                                throw new TimeoutException("interrupted");
                            }
                            return call.get();
                        })));
        while (catchThrowableOfType(TimeoutException.class, ShadowCleanup.of(settings(application), failing)::run)
                != null) {
            between.run();
        }
        assertThat(deletions).hasValueGreaterThan(6);
    }

    /** Returns the retired instance. */
    private StreamsApp switched() throws InterruptedException {
        StreamsApp original = start(sums());
        start(sums(), V2);
        switchTo(V2);
        return original;
    }

    private void switchTo(String... shadow) {
        ShadowSwitch.of(settings(shadow)).run(LONG);
    }

    private ShadowCleanup cleanup(String... application) {
        return ShadowCleanup.of(settings(application));
    }

    private StreamsApp start(StreamsBuilder builder, String... application) throws InterruptedException {
        StreamsApp app = harness.app(builder.build(), settings(application));
        started.add(app);
        app.start();
        assertThat(app.awaitCaughtUp(LONG)).isTrue();
        return app;
    }

    private Properties settings(String... application) {
        Properties settings = harness.settings(application);
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class.getName());
        return settings;
    }

    private static List<Object> metrics(StreamsApp app) {
        Map<String, Metric> byName = new HashMap<>();
        app.metrics().forEach((name, metric) -> byName.put(name.name(), metric));
        return Stream.of("role", "shadow", "retired")
                .map(name -> byName.get(name).metricValue())
                .toList();
    }

    private static StreamsBuilder sums() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .filter((key, value) -> Integer.parseInt(value) > 0)
                .repartition(Repartitioned.as("keys"))
                .groupByKey()
                .reduce(String::concat, Materialized.as("sums"))
                .toStream()
                .to("out");
        return builder;
    }
}
