package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.change.deploy.RecordedIds;
import io.streamwright.change.deploy.SubstituteIds;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.loop.Clock;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.replay.DeadLetter;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.offsets.OffsetHistory;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.testing.InMemorySink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a service without topic ids, nothing that was stored for a topic is taken to be of its successor. */
@Tag("slow")
final class WithoutTopicIdsTest {
    private static final String DEPLOYMENT = DeploymentTopic.nameFor("app");
    private static final SavedStore<String, Long> COUNTS = new SavedStore<>("counts", Serdes.String(), Serdes.Long());

    private final AtomicLong restored = new AtomicLong();
    private Path directory;
    private AppHarness harness;
    private volatile boolean hidesDeployment;

    @BeforeEach
    void createTopics(@TempDir(factory = InMemoryTempDir.class) Path temporary) {
        directory = temporary;
        harness = new AppHarness(
                directory.resolve("state"), (address, config) -> withoutIds(LogProviders.open(address, config)));
        List.of("in", "out", "dead", "names").forEach(topic -> harness.createTopic(topic, 1));
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest(name = "hidden={0}")
    @ValueSource(booleans = {false, true})
    void editedCountIsRestored_oldDiskIsRebuilt(boolean hidden) throws InterruptedException {
        harness.write("in", "ann", "x");
        harness.runToEnd(counting());
        hidesDeployment = hidden;
        harness.runToEnd(counting());

        restoreWithCount(101);
        harness.write("in", "ann", "x");
        harness.runToEnd(counting());

        assertThat(lastOutput()).isEqualTo("102");
    }

    @Test
    void editedCountIsRestored_oldSnapshotIsNotLoaded() throws InterruptedException {
        Path bucket = directory.resolve("bucket");
        String location = bucket.toString();
        harness.write("in", "ann", "x");
        harness.runToEnd(counting());
        try (StreamsApp app = harness.app(counting(), harness.settings("state.snapshot.location", location))) {
            app.start();
            await().atMost(AppHarness.LONG)
                    .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                    .until(() -> hasManifest(bucket));
        }

        restoreWithCount(101);
        harness.write("in", "ann", "x");
        harness.runToEnd(counting(), "state.snapshot.location", location, "state.dir", otherDisk());

        assertThat(lastOutput()).isEqualTo("102");
    }

    @Test
    void restart_keepsLocalState() throws InterruptedException {
        harness.write("in", "ann", "x");
        harness.runToEnd(counting());

        try (StreamsApp app = harness.app(counting(), harness.settings())) {
            app.setGlobalStateRestoreListener(Reflection.newProxy(
                    StateRestoreListener.class,
                    (proxy, method, arguments) ->
                            method.getName().equals("onRestoreEnd") ? restored.addAndGet((Long) arguments[2]) : null));
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }

        assertThat(restored).hasValue(0);
    }

    @ParameterizedTest(name = "byHand={0}")
    @ValueSource(booleans = {false, true})
    void anotherInstanceHasRefilledTheChangelog_oldDiskIsRebuilt(boolean byHand) throws InterruptedException {
        harness.write("in", "ann", "x");
        harness.runToEnd(counting());
        if (byHand) {
            harness.log().topics().delete("app-counts-changelog");
        } else {
            ApplicationReset.of(harness.settings("state.dir", otherDisk())).run();
        }
        harness.write("in", "bob", "x");
        harness.runToEnd(counting(), "state.dir", otherDisk(), "deployment.accepted.changes", "counts");

        harness.write("in", "ann", "x");
        harness.runToEnd(counting());

        assertThat(lastOutput()).isEqualTo("1");
    }

    @Test
    void globalTopicIsRecreated_storeIsRebuilt() throws InterruptedException {
        harness.write("names", "ann", "former");
        harness.runToEnd(naming());
        recreate("names");
        harness.write("names", "ann", "present");

        harness.write("in", "ann", "x");
        harness.runToEnd(naming());

        assertThat(lastOutput()).isEqualTo("present");
    }

    @Test
    void globalTopicHasLostItsStart_storeKeepsItsRows() throws InterruptedException {
        harness.write("names", "ann", "Ann", "bob", "Bob");
        harness.runToEnd(naming());
        harness.log().topics().deleteRecordsBefore(Map.of(new TopicPartition("names", 0), 1L));

        harness.write("in", "ann", "x");
        harness.runToEnd(naming());

        assertThat(lastOutput()).isEqualTo("Ann");
    }

    @Test
    void restoredWithUnwrittenRecordsAndRestarted_sinkGetsEachRecordOnce() throws InterruptedException {
        var database = new InMemorySink<String, String>();
        harness.write("in", "ann", "a");
        harness.runToEnd(writingTo(database));
        harness.write("in", "ann", "b", "ann", "c", "ann", "d");
        Topology failing = writingTo(partition -> {
            throw new ProducerRetriableTransactionException("the database is down");
        });
        try (StreamsApp app = harness.app(failing, harness.settings())) {
            app.start();
            await().atMost(AppHarness.LONG).until(() -> harness.read("out").size() == 4);
        }

        restore(save());
        harness.runToEnd(writingTo(database));
        harness.write("in", "ann", "e");
        harness.runToEnd(writingTo(database));

        assertThat(database.records()).map(record -> record.value()).containsExactly("a", "b", "c", "d", "e");
    }

    @Test
    void reset_sinkWithFormerResultsIsRefused() throws InterruptedException {
        var database = new InMemorySink<String, String>();
        harness.write("in", "ann", "a");
        harness.runToEnd(writingTo(database));
        ApplicationReset.of(harness.settings())
                .readingAllInputs(StartingPoint.earliest())
                .run();

        try (StreamsApp app = harness.app(writingTo(database), harness.settings())) {
            app.start();
            assertThat(AppHarness.awaitFailure(app)).hasMessageContaining("an earlier topic of that name");
        }
    }

    @Test
    void internalTopicsAreDeletedByAnotherTool_theirDeadLettersAreVoid() throws InterruptedException {
        var app = new SummingApp(harness, "app", "in", "dead", true);
        harness.write("in", "ann", "100");
        app.run();
        app.run();
        assertThat(app.statuses()).containsExactly(DeadLetter.Status.WAITING);

        harness.log().topics().names().stream()
                .filter(name -> name.matches("app-.*-(changelog|repartition)"))
                .forEach(harness.log().topics()::delete);

        assertThat(app.statuses()).containsExactly(DeadLetter.Status.VOID);
    }

    @Test
    void offsetsAreGone_historyRefusesAnInputButNotARepartitionTopic() {
        var input = new TopicPartition("in", 0);
        var internal = new TopicPartition("app-x-repartition", 0);
        harness.createTopic(internal.topic(), 1);
        List.of(input, internal).forEach(partition -> harness.write(partition.topic(), "ann", "x"));
        var history = new OffsetHistory(harness.log(), "app", directory, Clock.system());
        history.note(() -> Map.of(input, 1L, internal, 1L), true);

        history.checkUncommittedInput(internal);
        assertThatThrownBy(() -> history.checkUncommittedInput(input)).hasMessageContaining("this instance saw");
    }

    @Test
    void topicIsRecreated_writerDoesNotContinueAtItsFormerPosition() {
        try (TopicWriter<String, String> writer = loader()) {
            writer.write("ann", "x", 0);
            writer.commit("line 1");
        }
        recreate("in");

        try (TopicWriter<String, String> writer = loader()) {
            assertThat(writer.committedPosition()).isEmpty();
            harness.write("in", "bob", "x");
            assertThatThrownBy(writer::committedPosition).hasMessageContainingAll("line 1", "recreated");
        }
    }

    @Test
    void memberWasOutOfItsGroup_getsOtherTemporaryIds() {
        var since = new AtomicInteger();
        var ids = new SubstituteIds(
                new RecordedIds(harness.log(), "app"),
                Reflection.newProxy(
                        GroupMembership.class,
                        (proxy, method, arguments) -> method.getName().equals("memberSince") ? since.get() : "member"));
        Uuid before = ids.of("in");
        assertThat(ids.of("in")).isEqualTo(before);

        since.incrementAndGet();

        assertThat(ids.of("in")).isNotEqualTo(before);
    }

    private EngineLog withoutIds(EngineLog log) {
        LogAdmin topics = Proxies.around(LogAdmin.class, log.topics(), (method, arguments, call) -> {
            if (hidesDeployment && Arrays.toString(arguments).contains(DEPLOYMENT)) {
                throw new TopicAuthorizationException(Set.of(DEPLOYMENT));
            }
            return switch (method) {
                case "topicIds" -> Map.of();
                case "expiresOffsets" -> true;
                case "names" -> Sets.filter(log.topics().names(), name -> !hidesDeployment || !name.equals(DEPLOYMENT));
                default -> call.get();
            };
        });
        return Proxies.around(EngineLog.class, log, (method, arguments, call) -> switch (method) {
            case "topics" -> topics;
            case "forBookkeeping" -> withoutIds(log);
            default -> call.get();
        });
    }

    private TopicWriter<String, String> loader() {
        return TopicWriter.open(harness.log(), "in", new StringSerializer(), new StringSerializer(), "loader");
    }

    private void recreate(String topic) {
        harness.log().topics().delete(topic);
        harness.createTopic(topic, 1);
    }

    private static boolean hasManifest(Path bucket) throws IOException {
        try (Stream<Path> files = Files.walk(Files.createDirectories(bucket))) {
            return files.anyMatch(file -> file.toString().endsWith("manifest"));
        }
    }

    private Savepoint save() {
        return Savepoints.of(harness.settings()).create(directory.resolve("saved"));
    }

    private void restoreWithCount(long count) {
        try (SavepointEdit edit = save().edit(directory.resolve("edited"))) {
            edit.put(COUNTS, "ann", count);
            restore(edit.commit());
        }
    }

    private void restore(Savepoint savepoint) {
        Savepoints.of(harness.settings("state.dir", otherDisk()))
                .restore(savepoint, RestoreOptions.defaults().overwriting());
    }

    private String otherDisk() {
        return directory.resolve("other").toString();
    }

    private String lastOutput() {
        return Iterables.getLast(harness.read("out", new StringDeserializer())).value();
    }

    private static Topology counting() {
        var builder = new StreamsBuilder();
        builder.stream("in")
                .groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to("out");
        return builder.build();
    }

    private static Topology naming() {
        var builder = new StreamsBuilder();
        builder.stream("in")
                .join(builder.globalTable("names"), (key, value) -> key, (value, name) -> name)
                .to("out");
        return builder.build();
    }

    private static Topology writingTo(TransactionalSink<String, String> sink) {
        var builder = new StreamsBuilder();
        KStream<String, String> input = builder.stream("in");
        input.to("out");
        input.writeTo("db", sink);
        return builder.build();
    }
}
