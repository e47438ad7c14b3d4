package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.StreamsApp.State;
import io.streamwright.testing.Fault;
import io.streamwright.testing.FaultyLog;
import io.streamwright.testing.LogCall;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A mistake in settings, topics or ACLs ends in one message that says what to change, and other tasks' work is
 * committed.
 */
@Tag("slow")
class ConfigMistakeTest {
    @TempDir
    Path directory;

    private final FaultyLog log = new FaultyLog();
    private AppHarness harness;

    @BeforeEach
    void openLog() {
        harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.createTopic("other", 1);
        harness.createTopic("other-out", 1);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @Test
    void outputTopicThatMayNotBeMade_isNamedWithTheSwitch() {
        Properties settings = harness.settings();
        settings.put(StreamsConfig.EMBEDDED_AUTO_CREATE_TOPICS_CONFIG, "false");

        assertThatThrownBy(new StreamsApp(copyingTo("nowhere"), settings, log)::start)
                .hasMessageContainingAll(
                        "topic nowhere does not exist",
                        "embedded.auto.create.topics is off",
                        "create it, or switch that on");
    }

    @Test
    void missingAclOnATopic_namesTopicAndAcls() {
        refuse(LogCall.APPEND, () -> new TopicAuthorizationException("not authorized", Set.of("out")));

        assertThat(failureOf(copyingTo("out"), harness.settings()))
                .contains("INVALID_CONFIGURATION")
                .contains("TopicAuthorizationException")
                .contains("an application needs READ on the topics that it reads, WRITE on those that it writes to");
    }

    @Test
    void missingAclOnTheTransactionalId_namesIt() {
        refuse(LogCall.OPEN_WRITER, () -> new TransactionalIdAuthorizationException("not authorized"));

        assertThat(failureAtTheStart(copyingTo("out"), harness.settings()))
                .contains("an application needs WRITE on the transactional id app-0_0");
    }

    @Test
    void missingAclOnTheGroup_namesIt() {
        refuse(LogCall.ADD_OFFSETS, () -> GroupAuthorizationException.forGroupId("app"));

        assertThat(failureOf(copyingTo("out"), harness.settings()))
                .contains("an application needs READ on the group that is named as its application.id");
    }

    @Test
    void commitIntervalAboveTheTransactionTimeout_namesBothAndTheirValues() {
        Properties settings = harness.settings();
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 30_000);
        settings.put(StreamsConfig.producerPrefix("transaction.timeout.ms"), 10_000);

        assertThatThrownBy(() -> new StreamsApp(copyingTo("out"), settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("commit.interval.ms", "30000", "transaction.timeout.ms", "10000");
    }

    /** FLIP-319's motivation. */
    @Test
    void transactionTimeoutAboveWhatTheLogAllows_namesBothValuesAndSettings_beforeARecordIsRead() {
        Map<String, String> shortTimeouts = Map.of("embedded.transaction.max.timeout.ms", "5000");
        try (EngineLog client = LogProviders.open("memory:short-timeouts", shortTimeouts)) {
            List.of("in", "out", "other", "other-out")
                    .forEach(topic -> client.topics().create(new TopicSpec(topic, 1, Map.of())));
            Fault read = log.at(LogCall.BEGIN).always().watch();
            Properties settings = harness.settings("bootstrap.servers", "memory:short-timeouts");
            settings.put(StreamsConfig.producerPrefix("transaction.timeout.ms"), 7_000);

            assertThat(failureAtTheStart(copyingTo("out"), settings))
                    .contains("INVALID_CONFIGURATION")
                    .contains("5000", "7000")
                    .contains("lower producer.transaction.timeout.ms")
                    .contains("raise the log's transaction.max.timeout.ms");
            assertThat(read.fired()).isZero();
        }
    }

    @Test
    void internalTopicWithOtherPartitions_namesTopicAndBothCounts() {
        harness.createTopic("app-counts-changelog", 3);
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupByKey(Grouped.with(null, null))
                .count(Materialized.as("counts"));

        StreamsApp app = new StreamsApp(builder.build(), harness.settings(), log);
        assertThatThrownBy(app::start)
                .hasMessageContainingAll("app-counts-changelog", "3")
                .hasMessageContaining("1");
        assertThat(app.state()).isEqualTo(State.ERROR);
    }

    @Test
    void logThatIsNotReadyAtTheStart_isAskedAgain() throws InterruptedException {
        harness.write("in", "a", "1");
        for (LogCall call :
                new LogCall[] {LogCall.JOIN, LogCall.CREATE_TOPIC, LogCall.COMMITTED_OFFSETS, LogCall.POLL}) {
            log.at(call).times(2).before().fail(() -> new TimeoutException("not yet"));
        }
        Fault beginning = log.at(LogCall.START_OFFSETS)
                .ofTopic("in")
                .times(2)
                .before()
                .fail(() -> new TimeoutException("not yet"));
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in").groupByKey().count(Materialized.as("counts"));

        try (StreamsApp app = new StreamsApp(builder.build(), harness.settings(), log)) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
        assertThat(beginning.fired()).isEqualTo(2);
    }

    @Test
    void applicationThatIsClosedWhileTheLogIsNotReady_startsNoMore() throws Exception {
        Fault lookUp = log.at(LogCall.DESCRIBE_TOPIC).always().before().fail(() -> new TimeoutException("not yet"));
        StreamsApp app = new StreamsApp(copyingTo("other-out"), harness.settings(), log);
        CompletableFuture<Void> start = CompletableFuture.runAsync(app::start);
        lookUp.awaitFired(AppHarness.LONG);

        assertThat(app.close(AppHarness.LONG)).isTrue();

        assertThat(start)
                .failsWithin(AppHarness.LONG)
                .withThrowableThat()
                .withRootCauseInstanceOf(TimeoutException.class);
        assertThat(app.state()).isEqualTo(State.NOT_RUNNING);
    }

    @Test
    void applicationThatCannotStartOnThisMachine_canBeClosed() {
        log.at(LogCall.JOIN).run(() -> {
            throw new UnsatisfiedLinkError("no library");
        });
        StreamsApp app = new StreamsApp(copyingTo("other-out"), harness.settings(), log);

        assertThatThrownBy(app::start).isInstanceOf(UnsatisfiedLinkError.class);

        assertThat(app.close(AppHarness.LONG)).isTrue();
        assertThat(app.state()).isEqualTo(State.ERROR);
        assertThat(app.failure()).containsInstanceOf(UnsatisfiedLinkError.class);
    }

    @Test
    void namesOfTopicsThatCannotBeToldAtTheStart_areAskedForAgain() throws InterruptedException {
        harness.write("in", "a", "1");
        Fault names = log.at(LogCall.TOPIC_NAMES).times(2).before().fail(() -> new TimeoutException("not yet"));
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(Pattern.compile("in")).to("other-out");

        try (StreamsApp app = new StreamsApp(builder.build(), harness.settings(), log)) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }

        assertThat(names.fired()).isEqualTo(2);
    }

    @Test
    void outputTopicThatCannotBeLookedUpYet_isAskedForAgain() throws InterruptedException {
        harness.createTopic("out", 1);
        harness.write("in", "a", "1");
        Fault lookUp = log.at(LogCall.DESCRIBE_TOPIC)
                .ofTopic("out")
                .times(2)
                .before()
                .fail(() -> new TimeoutException("not yet"));

        try (StreamsApp app = new StreamsApp(copyingTo("out"), harness.settings(), log)) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }

        assertThat(lookUp.fired()).isEqualTo(2);
        assertThat(harness.read("out")).containsExactly("a=1@0");
    }

    private void refuse(LogCall call, Supplier<RuntimeException> error) {
        log.at(call).ofWriter("app-0_0").always().before().fail(error);
    }

    private static Topology copyingTo(String topic) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("in").to(topic);
        builder.stream("other").to("other-out");
        return builder.build();
    }

    /** Runs until a record hits the mistake, and returns the error. The other task must have committed. */
    private String failureOf(Topology topology, Properties settings) {
        harness.write("other", "x", "1");
        StreamsApp app = new StreamsApp(topology, settings, log);
        app.start();
        await().atMost(AppHarness.LONG).until(() -> !harness.read("other-out").isEmpty());
        harness.write("in", "a", "1");
        Throwable failure = AppHarness.awaitFailure(app);
        assertThat(harness.read("other-out")).containsExactly("x=1@0");
        return failure.getMessage();
    }

    /** Runs until the mistake is found, before any record is read, and returns the error. */
    private String failureAtTheStart(Topology topology, Properties settings) {
        StreamsApp app = new StreamsApp(topology, settings, log);
        app.start();
        return AppHarness.awaitFailure(app).getMessage();
    }
}
