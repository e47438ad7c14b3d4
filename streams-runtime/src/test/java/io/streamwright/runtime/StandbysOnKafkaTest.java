package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.streamwright.KeyQueryMetadata;
import io.streamwright.LagInfo;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.StreamsMetadata;
import io.streamwright.TaskMetadata;
import io.streamwright.ThreadMetadata;
import io.streamwright.Topology;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.processor.StandbyUpdateListener;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.processor.TaskId;
import io.streamwright.query.FailureReason;
import io.streamwright.query.KeyQuery;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.query.StateQueryResult;
import io.streamwright.state.HostInfo;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Instances keep standbys of each other's tasks, and take over with that state. */
@Tag("broker")
final class StandbysOnKafkaTest extends SharedTasksFixture {
    private final AtomicLong restored = new AtomicLong();
    private final Set<String> events = ConcurrentHashMap.newKeySet();

    @Override
    AppHarness open() {
        return new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
    }

    @Test
    void stateOfTasksThatHaveLeft_isDeletedAfterTheDelay() {
        write();
        StreamsApp first = watch("1", StreamsConfig.STATE_CLEANUP_DELAY_MS_CONFIG, "300");
        awaitShare(first, PARTITIONS, 0);
        StreamsApp second = watch("2");
        awaitShare(first, PARTITIONS / 2, 0);
        awaitShare(second, PARTITIONS / 2, 0);

        Path state = directory.resolve("1").resolve(id);
        await().atMost(AppHarness.LONG).untilAsserted(() -> {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                TaskId task = new TaskId(0, partition);
                assertThat(Files.exists(state.resolve(task.toString())))
                        .isEqualTo(activeOf(first).contains(task));
            }
        });
    }

    /** Starts an instance, and notes what it restores and follows. */
    private StreamsApp watch(String instance, String... more) {
        return watch(prepare(instance, more), instance);
    }

    private StreamsApp watch(StreamsApp app, String instance) {
        app.setGlobalStateRestoreListener(new CountingRestores());
        app.setStandbyUpdateListener(new NotingUpdates(instance));
        app.start();
        return app;
    }

    private static Set<TaskId> activeOf(StreamsApp app) {
        return app.metadataForLocalThreads().stream()
                .flatMap(thread -> thread.activeTasks().stream())
                .map(TaskMetadata::taskId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<TaskId> copiesOf(StreamsApp app) {
        return app.metadataForLocalThreads().stream()
                .flatMap(thread -> thread.standbyTasks().stream())
                .map(TaskMetadata::taskId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static void awaitShare(StreamsApp app, int tasks, int copies) {
        await().atMost(AppHarness.LONG)
                .untilAsserted(() -> assertThat(app.state() + " with " + tasksOf(app) + " and copies "
                                + copiesOf(app).size())
                        .isEqualTo("RUNNING with " + tasks + " and copies " + copies));
    }

    /** Waits until every partition of a store is there, with nothing missing. */
    private static void awaitUpToDate(StreamsApp app, String store) {
        await().atMost(AppHarness.LONG).until(() -> {
            Map<Integer, LagInfo> lags = app.allLocalStorePartitionLags().getOrDefault(store, Map.of());
            return lags.size() == PARTITIONS && lags.values().stream().allMatch(lag -> lag.offsetLag() == 0);
        });
    }

    private static <V> ReadOnlyKeyValueStore<String, V> stale(StreamsApp app, String store) {
        return app.store(StoreQueryParameters.fromNameAndType(store, QueryableStoreTypes.<String, V>keyValueStore())
                .enableStaleStores());
    }

    @Test
    void copies_areReadWhileTheTaskRunsElsewhere_andTakeItOverWithoutRestoring() throws Exception {
        StreamsApp first = watch("first", StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, "1");
        StreamsApp second = watch("second", StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, "1");
        awaitShare(first, 2, 2);
        awaitShare(second, 2, 2);
        write();
        awaitCaughtUp(first);
        awaitCaughtUp(second);
        awaitUpToDate(first, "counts");
        awaitUpToDate(second, "counts");

        assertThat(copiesOf(first)).isEqualTo(activeOf(second));
        KEYS.forEach(key -> {
            assertThat(StandbysOnKafkaTest.<Long>stale(first, "counts").get(key))
                    .isEqualTo(1);
            assertThat(StandbysOnKafkaTest.<Long>stale(second, "counts").get(key))
                    .isEqualTo(1);
        });
        assertMetadataKnowsCopies(first);
        assertThat(first.status().tasks())
                .filteredOn(task -> task.role() == TaskReport.Role.STANDBY)
                .allMatch(task -> task.lag().isPresent())
                .extracting(TaskReport::id)
                .containsExactlyInAnyOrderElementsOf(copiesOf(first));
        assertStandbysServeQueries(first);
        assertThreadsNameTheirConsumers(first);
        restored.set(0);

        second.close();
        awaitShare(first, PARTITIONS, 0);
        write();
        awaitCaughtUp(first);

        assertThat(restored.get()).as("records restored by whoever took over").isZero();
        assertThat(events).contains("first started", "first loaded", "first PROMOTED", "second loaded");
        KEYS.forEach(key -> assertThat(
                        StandbysOnKafkaTest.<Long>stale(first, "counts").get(key))
                .isEqualTo(2));
    }

    private void assertMetadataKnowsCopies(StreamsApp app) {
        for (String key : KEYS) {
            KeyQueryMetadata who = app.queryMetadataForKey("counts", key, new StringSerializer());
            assertThat(who.standbyHosts()).hasSize(1).doesNotContain(who.activeHost());
            assertThat(Set.of(who.activeHost(), who.standbyHosts().iterator().next()))
                    .isEqualTo(Set.of(new HostInfo("first", 1), new HostInfo("second", 1)));
        }
        for (StreamsMetadata instance : app.metadataForAllStreamsClients()) {
            assertThat(instance.standbyStateStoreNames()).containsExactly("counts");
            assertThat(instance.standbyTopicPartitions())
                    .hasSize(2)
                    .doesNotContainAnyElementsOf(instance.topicPartitions());
        }
    }

    /** Compares the consumers that the threads name with those whose own metrics show them fetching. */
    private static void assertThreadsNameTheirConsumers(StreamsApp app) {
        await().atMost(AppHarness.LONG).untilAsserted(() -> {
            Set<ThreadMetadata> threads = app.metadataForLocalThreads();
            assertThat(threads).anyMatch(thread -> !thread.activeTasks().isEmpty());
            assertThat(threads).anyMatch(thread -> !thread.standbyTasks().isEmpty());
            for (ThreadMetadata thread : threads) {
                assertThat(fetchedBy(app, thread.consumerClientId()))
                        .containsExactlyInAnyOrderElementsOf(thread.activeTasks().stream()
                                .flatMap(task -> task.topicPartitions().stream())
                                .toList());
                assertThat(thread.restoreConsumerClientId()).isEmpty();
            }
        });
    }

    private static Set<TopicPartition> fetchedBy(StreamsApp app, String clientId) {
        return app.metrics().keySet().stream()
                .filter(metric -> metric.name().equals("records-lag"))
                .map(MetricName::tags)
                .filter(tags -> clientId.equals(tags.get("client-id")))
                .map(tags -> new TopicPartition(tags.get("topic"), Integer.parseInt(tags.get("partition"))))
                .collect(Collectors.toSet());
    }

    private void assertStandbysServeQueries(StreamsApp app) {
        int copied = copiesOf(app).iterator().next().partition();
        StateQueryRequest<ValueAndTimestamp<Long>> request = StateQueryRequest.inStore("counts")
                .withQuery(KeyQuery.<String, ValueAndTimestamp<Long>>withKey(KEYS.get(0)));
        StateQueryResult<ValueAndTimestamp<Long>> everywhere = app.query(request);
        assertThat(everywhere.getPartitionResults()).hasSize(PARTITIONS);
        assertThat(everywhere.getPartitionResults().values())
                .allSatisfy(result -> assertThat(result.isSuccess()).isTrue());
        StateQueryResult<ValueAndTimestamp<Long>> active =
                app.query(request.requireActive().withPartitions(Set.of(copied)));
        assertThat(active.getPartitionResults().get(copied).getFailureReason()).isEqualTo(FailureReason.NOT_ACTIVE);
        assertThatThrownBy(() -> app.store(StoreQueryParameters.fromNameAndType(
                                "counts", QueryableStoreTypes.<String, Long>keyValueStore())
                        .withPartition(copied)))
                .isInstanceOf(InvalidStateStoreException.class)
                .hasMessageContaining("another instance");
    }

    @Test
    void newInstance_warmsUpBeforeItRunsTasks_andNeedNotWaitForTheNextProbe() throws Exception {
        StreamsApp first = watch("first", StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, "0");
        awaitShare(first, PARTITIONS, 0);
        write();
        write();
        awaitCaughtUp(first);
        restored.set(0);

        StreamsApp second = watch("second", StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, "0");
        awaitShare(second, 2, 0);
        awaitShare(first, 2, 0);

        assertThat(events).contains("second loaded", "second PROMOTED");
        assertThat(restored.get()).as("records restored, not followed").isZero();
        write();
        awaitCaughtUp(first);
        awaitCaughtUp(second);
        for (String key : KEYS) {
            Long inFirst = StandbysOnKafkaTest.<Long>stale(first, "counts").get(key);
            Long inSecond = StandbysOnKafkaTest.<Long>stale(second, "counts").get(key);
            assertThat(inFirst == null ? inSecond : inFirst).as(key).isEqualTo(3);
        }
    }

    @Test
    void changelogIsTrimmed_newInstanceGetsTasksWithoutAWarmUp() throws Exception {
        StreamsApp first = watch("first", StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, "2");
        trimChangelogOf(first);

        StreamsApp second = watch("second", StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, "2");

        awaitShare(second, 2, 0);
        assertThat(events).doesNotContain("second started");
    }

    @Test
    void changelogIsTrimmedAfterTheAssignment_warmUpNeedNotWaitForTheNextProbe() throws Exception {
        harness.close();
        // The leader gets the start offsets from before the trimming.
        harness = new AppHarness(
                directory,
                Proxies.<LogProvider, EngineLog>mapping(
                        LogProvider.class,
                        LogProviders.installed(),
                        "open",
                        log -> Proxies.<EngineLog, LogAdmin>mapping(
                                EngineLog.class, log, "topics", StandbysOnKafkaTest::untrimmedForTheLeader)),
                KafkaBroker.shared().address());
        StreamsApp first = watch("first", StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, "2");
        trimChangelogOf(first);

        StreamsApp second = watch("second", StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, "2");

        awaitShare(second, 2, 0);
        assertThat(events).contains("second PROMOTED");
    }

    private static LogAdmin untrimmedForTheLeader(LogAdmin topics) {
        return Proxies.around(
                LogAdmin.class,
                topics,
                (method, arguments, call) -> method.equals("requestOffsets")
                                && OffsetQuery.START.equals(arguments[1])
                                && Thread.currentThread().getName().endsWith("-member")
                        ? Maps.toMap((Collection<?>) arguments[0], _ -> CompletableFuture.completedFuture(0L))
                        : call.get());
    }

    /** Leaves two offsets in each partition, as the purge of expired windows may. */
    private void trimChangelogOf(StreamsApp app) throws InterruptedException {
        awaitShare(app, PARTITIONS, 0);
        write();
        write();
        awaitCaughtUp(app);
        String changelog = id + "-counts-changelog";
        LogAdmin topics = harness.log().topics();
        topics.alterConfig(changelog, Map.of("cleanup.policy", "compact,delete"), Set.of());
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition(changelog, number))
                .toList();
        await().atMost(AppHarness.LONG)
                .until(() -> topics.stableOffsets(partitions).equals(topics.endOffsets(partitions)));
        topics.deleteRecordsBefore(Maps.transformValues(topics.endOffsets(partitions), end -> end - 2));
    }

    @Test
    void tasks_comeBackToWhereTheirStateLies() throws Exception {
        StreamsApp first = watch("first");
        write();
        awaitCaughtUp(first);
        first.close();
        restored.set(0);
        // another one that knows nothing is there first
        StreamsApp second = watch("second", StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, "0");
        awaitShare(second, PARTITIONS, 0);
        awaitCaughtUp(second);
        assertThat(restored.get()).as("records restored without state").isEqualTo(KEYS.size());
        restored.set(0);

        StreamsApp again = watch("first", StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG, "0");
        awaitShare(again, 2, 0);
        awaitShare(second, 2, 0);
        awaitCaughtUp(again);

        assertThat(restored.get()).as("records restored with state").isZero();
        assertThat(events).doesNotContain("first loaded");
    }

    @Test
    void sourceThatIsItsTablesChangelog_isFollowedAsFarAsItIsProcessed() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.table(
                id + "-in",
                Consumed.with(Serdes.String(), Serdes.String()),
                Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("rows"));
        Properties optimised = new Properties();
        optimised.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, StreamsConfig.OPTIMIZE);
        Topology topology = builder.build(optimised);
        String[] settings = {
            StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG,
            "1",
            StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG,
            StreamsConfig.OPTIMIZE
        };
        StreamsApp first = watch(prepare(topology, "first", settings), "first");
        StreamsApp second = watch(prepare(topology, "second", settings), "second");
        awaitShare(first, 2, 2);
        awaitShare(second, 2, 2);
        write();
        awaitCaughtUp(first);
        awaitCaughtUp(second);

        await().atMost(AppHarness.LONG)
                .until(() -> KEYS.stream()
                        .allMatch(key -> "x"
                                .equals(StandbysOnKafkaTest.<String>stale(first, "rows")
                                        .get(key))));
        assertThat(harness.log().topics().names()).noneMatch(topic -> topic.equals(id + "-rows-changelog"));
    }

    /** Counts restored records. Thread-safe. */
    private final class CountingRestores implements StateRestoreListener {
        @Override
        public void onRestoreStart(TopicPartition partition, String storeName, long startOffset, long endOffset) {}

        @Override
        public void onBatchRestored(TopicPartition partition, String storeName, long batchEndOffset, long numRestored) {
            restored.addAndGet(numRestored);
        }

        @Override
        public void onRestoreEnd(TopicPartition partition, String storeName, long totalRestored) {}
    }

    /** Records standby events. Thread-safe. */
    private final class NotingUpdates implements StandbyUpdateListener {
        private final String instance;

        NotingUpdates(String instance) {
            this.instance = instance;
        }

        @Override
        public void onUpdateStart(TopicPartition topicPartition, String storeName, long startingOffset) {
            events.add(instance + " started");
        }

        @Override
        public void onBatchLoaded(
                TopicPartition topicPartition,
                String storeName,
                TaskId taskId,
                long batchEndOffset,
                long batchSize,
                long currentEndOffset) {
            if (batchSize > 0) {
                events.add(instance + " loaded");
            }
        }

        @Override
        public void onUpdateSuspended(
                TopicPartition topicPartition,
                String storeName,
                long storeOffset,
                long currentEndOffset,
                SuspendReason reason) {
            events.add(instance + " " + reason);
        }
    }
}
