package io.streamwright.harness.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsConfig;
import io.streamwright.cli.Streamwright;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.log.client.EngineLog;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.QueryableStoreTypes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/** Runs the {@link Counters} and their commands as child processes. Confined to the test's thread. */
final class CounterProcesses implements AutoCloseable {
    static final String ID = "counters";
    static final Duration LIMIT = Duration.ofMinutes(10);

    private static final Duration POLL = Duration.ofMillis(200);

    private final String address;
    private final Path directory;
    private final Map<String, String> moreSettings;
    private final Map<Integer, LedgerProcess> instances = new HashMap<>();

    CounterProcesses(String address, Path directory, Map<String, String> moreSettings) {
        this.address = address;
        this.directory = directory;
        this.moreSettings = moreSettings;
    }

    Map<String, String> settings(String applicationId, String instance) {
        return Map.of(
                StreamsConfig.APPLICATION_ID_CONFIG, applicationId,
                StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, address,
                StreamsConfig.CLIENT_ID_CONFIG, instance,
                StreamsConfig.STATE_DIR_CONFIG, directory.resolve(instance).toString());
    }

    /** Starts an instance, once its former process has ended. It reports each pause. */
    void start(int index) throws IOException, InterruptedException {
        try (LedgerProcess former = instances.get(index)) {
            if (former != null) {
                former.awaitEnd(LIMIT);
            }
        }
        String name = "instance-" + index;
        List<String> arguments = new ArrayList<>(KafkaLauncher.LOG_OPTIONS);
        arguments.addAll(List.of("-Xmx512m", Counters.class.getName()));
        Sets.union(settings(ID, name).entrySet(), moreSettings.entrySet())
                .forEach(setting -> arguments.add(setting.getKey() + "=" + setting.getValue()));
        instances.put(index, java(name, arguments, "pauses for a savepoint"));
    }

    LedgerProcess instance(int index) {
        return instances.get(index);
    }

    /** Runs the command line with 256 MB of heap, and returns its last output. */
    String command(String... words) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("-Xmx256m", Streamwright.class.getName()));
        arguments.addAll(List.of(words));
        arguments.addAll(List.of("--bootstrap-server", address, "--application-id", ID));
        try (LedgerProcess command = java("commands", arguments, "")) {
            assertThat(command.awaitEnd(LIMIT)).as(command::lastOutput).isZero();
            return command.lastOutput();
        }
    }

    private LedgerProcess java(String name, List<String> arguments, String report) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                LedgerProcess.JAVA, "-XX:+ExitOnOutOfMemoryError", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(arguments);
        return LedgerProcess.start(new ProcessBuilder(command), line -> line.contains(report), directory, name);
    }

    /** Restores a savepoint under a new id, runs that application to the end of the input, and returns its rows. */
    Map<String, String> rowsAfterRestoring(Savepoint savepoint, EngineLog log) {
        String id = "from-" + savepoint.directory().getFileName();
        Savepoints.of(settings(id, id)).restore(savepoint, RestoreOptions.defaults());
        try (StreamsApp restored = Counters.create(settings(id, id))) {
            restored.start();
            awaitCaughtUp(log, id);
            await("it runs", () -> restored.state() == StreamsApp.State.RUNNING);
            Map<String, String> rows = new HashMap<>();
            try (KeyValueIterator<String, String> all = restored.store(StoreQueryParameters.fromNameAndType(
                            Counters.STORE, QueryableStoreTypes.<String, String>keyValueStore()))
                    .all()) {
                all.forEachRemaining(row -> rows.put(row.key, row.value));
            }
            return rows;
        }
    }

    /** Waits until an application has counted the input that exists now. */
    void awaitCaughtUp(EngineLog log, String id) {
        for (String topic : List.of(Counters.INPUT, Counters.repartitionTopic(id))) {
            Map<TopicPartition, Long> ends = log.topics().endOffsets(partitionsOf(log, topic));
            await(id + " has read " + topic, () -> {
                Map<TopicPartition, Long> read =
                        Maps.transformValues(log.topics().lastCommittedOffsets(id), OffsetAndMetadata::offset);
                return ends.entrySet().stream().allMatch(end -> read.getOrDefault(end.getKey(), 0L) >= end.getValue());
            });
        }
    }

    static List<TopicPartition> partitionsOf(EngineLog log, String topic) {
        return IntStream.range(0, log.topics().partitionCounts(Set.of(topic)).get(topic))
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
    }

    void await(String goal, BooleanSupplier isReached) {
        Awaitility.await(goal)
                .pollInSameThread()
                .pollInterval(POLL)
                .atMost(LIMIT)
                .until(() -> {
                    instances
                            .values()
                            .forEach(each -> assertThat(each.isAlive())
                                    .as(each::lastOutput)
                                    .isTrue());
                    return isReached.getAsBoolean();
                });
    }

    void stopAll() throws InterruptedException {
        instances.values().forEach(LedgerProcess::sendStop);
        for (LedgerProcess instance : instances.values()) {
            instance.awaitEnd(LIMIT);
        }
        close();
    }

    @Override
    public void close() {
        instances.values().forEach(LedgerProcess::close);
        instances.clear();
    }
}
