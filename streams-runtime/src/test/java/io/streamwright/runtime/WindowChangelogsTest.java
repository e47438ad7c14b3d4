package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.runtime.topics.WindowChangelogs;
import io.streamwright.state.WindowStore;
import io.streamwright.testing.Warnings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The changelog of a window or session store loses a record when stream time has expired it, and not before. */
final class WindowChangelogsTest {
    private static final Duration SIZE = Duration.ofMillis(100);
    private static final long EXTRA_MS = 1_000;
    private static final String CHANGELOG = "app-store-changelog";

    @TempDir
    Path directory;

    private AppHarness harness;
    private LogAdmin topics;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory);
        topics = harness.log().topics();
        harness.createTopic("in", 1);
        harness.createTopic("other", 1);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @EnumSource
    void expiredWindows_arePurged_andARestoreHasTheOpenOnes(Kind kind) throws InterruptedException {
        long endOfExpired;
        try (StreamsApp app = start(kind.topology(), "first")) {
            process(app, 0);
            endOfExpired = endOffset(kind.changelog);
            process(app, 500); // expires within the additional retention
            process(app, 1_400);
            awaitStartAt(kind.changelog, endOfExpired);
            process(app, 1_401);
        }

        try (StreamsApp app = start(kind.topology(), "empty")) {
            process(app, 1_402);
            harness.write("other", List.of(record("other", 1_402)));
            process(app, 5_000);
        }
        assertThat(harness.read("out")).containsSubsequence(kind.results);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "empty"})
    void windowsFromBeforeARestart_arePurgedOnTime(String disk) throws InterruptedException {
        long endOfExpired;
        try (StreamsApp app = start(counts(Map.of()), "first")) {
            process(app, 0);
            endOfExpired = endOffset(CHANGELOG);
            if (disk.equals("first")) { // a restore marks only the ends of its batches
                process(app, 600);
            }
        }
        try (StreamsApp app = start(counts(Map.of()), disk)) {
            process(app, 1_200);
            awaitStartAt(CHANGELOG, endOfExpired);
        }
    }

    @Test
    void localStoreBeforeTheStartOfItsChangelog_continues() throws InterruptedException {
        try (StreamsApp app = start(counts(Map.of()), "first")) {
            process(app, 0);
        }
        try (StreamsApp app = start(counts(Map.of()), "second")) {
            process(app, 100);
            long endOfExpired = endOffset(CHANGELOG);
            process(app, 5_000);
            awaitStartAt(CHANGELOG, endOfExpired);
        }
        try (StreamsApp app = start(counts(Map.of()), "first")) {
            process(app, 5_001);
        }

        assertThat(harness.read("out")).endsWith("key=2@5001");
    }

    @ParameterizedTest
    @CsvSource({
        // of the topic, of the store, refused, afterwards, purged, warning
        "1100,     ,               , -1,   true,  ",
        "50,       ,               , -1,   true,  ",
        "-1,       ,               , -1,   true,  ",
        "1101,     ,               , 1101, false, additional.retention.ms",
        "1100, 1100,               , 1100, false, ",
        "-1,   -1,                 , -1,   false, ",
        "50,   1100,               , 50,   false, Raise it",
        "1100,     , DELETE,         1100, false, Grant DELETE",
        "-1,       , DELETE,         -1,   true,  grows without limit",
        "1100,     , ALTER_CONFIGS,  1100, true,  Set it to -1",
        "1100,     , request,        1100, false, no DeleteRecords",
        "1100,     , if unlimited,   1100, true,  no DeleteRecords",
        "1100,     , policy,         1100, true,  must be finite",
    })
    void existingChangelog_isAdaptedUnlessItsUserHasChosenOtherwise(
            String before, String ofStore, String refused, String after, boolean purged, String warning) {
        topics.create(new TopicSpec(CHANGELOG, 1, Map.of("cleanup.policy", "compact,delete", "retention.ms", before)));
        Topology topology = counts(ofStore == null ? Map.of() : Map.of("retention.ms", ofStore));
        List<String> chosen = new ArrayList<>();

        List<String> warnings = Warnings.of(
                WindowChangelogs.class,
                () -> chosen.addAll(
                        new WindowChangelogs(without(refused), EXTRA_MS).prepare(topology.blueprint(), "app")));

        assertThat(topics.describe(CHANGELOG).orElseThrow().config()).containsEntry("retention.ms", after);
        assertThat(chosen).isEqualTo(purged ? List.of(CHANGELOG) : List.of());
        assertThat(warnings).hasSize(warning == null ? 0 : 1).allMatch(line -> line.contains(warning));
    }

    @Test
    void changelogThatIsOnlyCompacted_isNotPurged() {
        topics.create(new TopicSpec(CHANGELOG, 1, Map.of("cleanup.policy", "compact")));

        assertThat(new WindowChangelogs(topics, EXTRA_MS)
                        .prepare(counts(Map.of()).blueprint(), "app"))
                .isEmpty();
    }

    private LogAdmin without(String acl) {
        return Reflection.newProxy(LogAdmin.class, (proxy, method, arguments) -> {
            if (method.getName().equals("alterConfig") && "ALTER_CONFIGS".equals(acl)) {
                throw new TopicAuthorizationException(Set.of(CHANGELOG));
            }
            boolean isUnlimited = topics.ownConfig(CHANGELOG).orElseThrow().containsValue("-1");
            if (method.getName().equals("deleteRecordsBefore")
                    && ("request".equals(acl) || ("if unlimited".equals(acl) && isUnlimited))) {
                throw new UnsupportedVersionException("no DeleteRecords");
            }
            if (method.getName().equals("checkCreation") && "policy".equals(acl)) {
                throw new PolicyViolationException("must be finite");
            }
            return method.getName().equals("authorizedOperations") && "DELETE".equals(acl)
                    ? Optional.of(Set.of(AclOperation.READ))
                    : method.invoke(topics, arguments);
        });
    }

    private StreamsApp start(Topology topology, String disk) throws InterruptedException {
        StreamsApp app = harness.app(
                topology,
                harness.settings(
                        "state.dir",
                        directory.resolve(disk).toString(),
                        "windowstore.changelog.additional.retention.ms",
                        Long.toString(EXTRA_MS),
                        "repartition.purge.interval.ms",
                        "0",
                        "max.task.idle.ms",
                        "-1"));
        app.start();
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        return app;
    }

    private void process(StreamsApp app, long timestamp) throws InterruptedException {
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        harness.write("in", List.of(record("in", timestamp)));
        assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
    }

    private static ProducerRecord<String, String> record(String topic, long timestamp) {
        return new ProducerRecord<>(topic, null, timestamp, "key", Long.toString(timestamp));
    }

    private long endOffset(String changelog) {
        var partition = new TopicPartition(changelog, 0);
        return topics.endOffsets(List.of(partition)).get(partition);
    }

    /** Waits until the records before an end offset are deleted, and no later one. Their commit marker may stay. */
    private void awaitStartAt(String changelog, long endOffset) {
        var partition = new TopicPartition(changelog, 0);
        await().atMost(AppHarness.LONG)
                .untilAsserted(
                        () -> assertThat(topics.startOffsets(List.of(partition)).get(partition))
                                .isPositive()
                                .isBetween(endOffset - 1, endOffset));
    }

    private static Topology counts(Map<String, String> logConfig) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(SIZE))
                .count(Materialized.<String, Long, WindowStore<Bytes, byte[]>>as("store")
                        .withLoggingEnabled(logConfig))
                .toStream((window, count) -> window.key())
                .mapValues(String::valueOf)
                .to("out");
        return builder.build();
    }

    enum Kind {
        WINDOWS(CHANGELOG, "key=3@1402") {
            @Override
            Topology topology() {
                return counts(Map.of());
            }
        },
        FINAL_SESSIONS(CHANGELOG, "key=1@0", "key=1@500", "key=3@1402") {
            @Override
            Topology topology() {
                StreamsBuilder builder = new StreamsBuilder();
                builder.<String, String>stream("in")
                        .groupByKey()
                        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(SIZE))
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .count(Materialized.as("store"))
                        .toStream((window, count) -> window.key())
                        .mapValues(String::valueOf)
                        .to("out");
                return builder.build();
            }
        },
        JOIN("app-store-this-join-store-changelog", "key=1400@1402", "key=1401@1402", "key=1402@1402") {
            @Override
            Topology topology() {
                StreamsBuilder builder = new StreamsBuilder();
                KStream<String, String> other = builder.stream("other");
                builder.<String, String>stream("in")
                        .join(
                                other,
                                (left, right) -> left,
                                JoinWindows.ofTimeDifferenceWithNoGrace(SIZE),
                                StreamJoined.as("store"))
                        .to("out");
                return builder.build();
            }
        };

        final String changelog;

        @SuppressWarnings("ImmutableEnumChecker") // never changed
        final String[] results;

        Kind(String changelog, String... results) {
            this.changelog = changelog;
            this.results = results;
        }

        abstract Topology topology();
    }
}
