package io.streamwright.benchmarks;

import static com.google.common.base.Verify.verify;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.math.Quantiles;
import com.google.common.primitives.Longs;
import io.streamwright.StreamsConfig;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Rows;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.EngineSettings;
import io.streamwright.benchmarks.trial.Footprint;
import io.streamwright.benchmarks.trial.Throughput;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.examples.Console;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.harness.broker.LocalCluster;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.store.snapshot.Bucket;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Bytes;

/**
 * Starts one engine's application on empty disks. A start is timed from the launch of its JVM until lookups in all
 * partitions have committed results. The checksum of all rows is then compared. Owned by the driver's main thread.
 */
final class RestoreRun implements AutoCloseable {
    private static final int BROKERS = 3;
    private static final int LOOKUPS = 1_000;
    private static final Duration TIME_LIMIT = Duration.ofMinutes(10);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    private static final ByteArraySerializer BYTES = new ByteArraySerializer();

    /** A restore reads only from the leaders, so further replicas would only slow down the preparation. */
    private static final Map<String, String> ONE_REPLICA =
            Map.of("default.replication.factor", "1", "min.insync.replicas", "1");

    private final Testbed testbed;
    private final Engine engine;
    private final Input input;
    private final String address;
    private final Rows rows;
    private final long[] checksums;
    private final LogClient log;
    private final KafkaProducer<byte[], byte[]> requests;
    private final TopicReader<byte[], byte[]> results;

    private RestoreRun(Testbed testbed, Engine engine, Input input, String address) {
        this.testbed = testbed;
        this.engine = engine;
        this.input = input;
        this.address = address;
        rows = new Rows(input.records());
        checksums = new long[input.partitions()];
        log = Logs.open(address, Map.of());
        log.topics().create(new TopicSpec(engine + "-input", input.partitions(), Map.of()));
        log.topics().create(new TopicSpec(engine + "-output", 1, Map.of()));
        requests = new KafkaProducer<>(
                Map.of("bootstrap.servers", address, "max.in.flight.requests.per.connection", 1), BYTES, BYTES);
        results =
                TopicReader.open(address, engine + "-output", new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Measures the engines in turn, and prints the medians. */
    static void compare(Testbed testbed, List<Engine> engines, Input input, int runs, Console console)
            throws IOException, InterruptedException {
        List<Path> directories = new ArrayList<>();
        while (directories.size() < BROKERS) {
            directories.add(testbed.newDirectory("broker"));
        }
        String location = testbed.overrides()
                .getOrDefault(
                        StreamsConfig.STATE_SNAPSHOT_LOCATION_CONFIG,
                        testbed.newDirectory("snapshots").toString());
        ListMultimap<String, Cost> costs = LinkedListMultimap.create();
        try (LocalCluster cluster = LocalCluster.start(
                        directories, KafkaLauncher.classPath(), List.of("-Xmx512m", "-XX:+UseSerialGC"), ONE_REPLICA);
                Closer closer = Closer.create()) {
            List<RestoreRun> applications = new ArrayList<>();
            for (Engine engine : engines) {
                console.err().println(engine + ": writing the changelog");
                var application = new RestoreRun(testbed, engine, input, cluster.address());
                closer.register(application::close);
                application.prepare(location);
                applications.add(application);
            }
            for (int run = 0; run < runs; run++) {
                for (RestoreRun application : applications) {
                    for (String source : application.engine.isKafkaStreams() ? List.of("") : List.of("", location)) {
                        String name = application.engine + (source.isEmpty() ? ", changelog" : ", snapshot");
                        Cost cost = application.measure(source);
                        console.err().println(name + ": all rows correct: " + cost);
                        costs.put(name, cost);
                    }
                }
            }
        }
        console.printLine(
                "%n### restore: %,d rows, %d partitions, %d brokers%n", input.records(), input.partitions(), BROKERS);
        console.printLine(
                "| engine and source | s | of the first | app CPU s | peak RSS MB |%n| --- | --: | --: | --: | --: |");
        double first = median(costs.asMap().values().iterator().next(), Cost::seconds);
        costs.asMap()
                .forEach((name, all) -> console.printLine(
                        "| %s | %.1f | %.2f | %.1f | %.0f |",
                        name,
                        median(all, Cost::seconds),
                        median(all, Cost::seconds) / first,
                        median(all, Cost::cpuSeconds),
                        median(all, Cost::peakRssMegabytes)));
    }

    private static double median(Collection<Cost> costs, ToDoubleFunction<Cost> figure) {
        return Quantiles.median().compute(costs.stream().mapToDouble(figure).toArray());
    }

    /** Lets the application create its changelog and commit offsets, and fills the changelog. The tail follows the snapshots. */
    private void prepare(String location) throws IOException, InterruptedException {
        requestRows();
        run("", process -> awaitResults(LOOKUPS, process));
        writeChangelog(false);
        if (!engine.isKafkaStreams()) {
            try (Bucket bucket = Bucket.at(location)) {
                long before = snapshotsIn(bucket);
                run(location, process -> {
                    for (long startNanos = System.nanoTime();
                            snapshotsIn(bucket) < before + input.partitions();
                            Thread.sleep(500)) {
                        requireProgress(startNanos, process);
                    }
                    return true;
                });
            }
        }
        writeChangelog(true);
    }

    private long snapshotsIn(Bucket bucket) throws IOException {
        return bucket.list(engine + "/").stream()
                .filter(name -> name.endsWith(".manifest"))
                .count();
    }

    private void writeChangelog(boolean tail) {
        String topic = engine + "-" + Rows.STORE + "-changelog";
        Map<String, Object> settings =
                new HashMap<>(Map.of("bootstrap.servers", address, "max.in.flight.requests.per.connection", 1));
        settings.putAll(EngineSettings.TUNED_PRODUCER);
        try (var writer = new KafkaProducer<>(settings, BYTES, BYTES)) {
            for (int row = 0; row < rows.count(); row++) {
                if (!tail || rows.isInTail(row)) {
                    byte[] key = rows.key(row);
                    byte[] value = rows.value(row, tail);
                    var _ = writer.send(new ProducerRecord<>(topic, key, value)); // a loss fails the checksum

                    if (tail == rows.isInTail(row)) {
                        checksums[KeyPartitioner.partition(key, checksums.length)] += Rows.checksum(key, value);
                    }
                }
            }
        }
    }

    private Cost measure(String location) throws IOException, InterruptedException {
        Map<Bytes, Bytes> expected = requestRows();
        verify(
                new ProcessBuilder("sync").start().waitFor() == 0,
                "sync failed"); // earlier writes would occupy the disk

        long startNanos = System.nanoTime();
        return run(location, process -> {
            Map<Bytes, Bytes> found = awaitResults(LOOKUPS, process);
            var cost = new Cost(
                    (System.nanoTime() - startNanos) / 1e9,
                    Throughput.cpuOf(process.pid()),
                    Throughput.peakRssOf(process.pid()));
            verify(found.equals(expected), "%s has returned wrong rows", engine);
            // One scan at a time, so that none outlasts a transaction.
            for (int partition = 0; partition < checksums.length; partition++) {
                request(partition, new byte[0]);
                verify(
                        awaitResults(1, process).containsValue(Bytes.wrap(Longs.toByteArray(checksums[partition]))),
                        "%s has wrong rows in partition %s",
                        engine,
                        partition);
            }
            return cost;
        });
    }

    private Map<Bytes, Bytes> requestRows() {
        Map<Bytes, Bytes> expected = new HashMap<>();
        for (int index = 0; index < LOOKUPS; index++) {
            int row = index * (rows.count() / LOOKUPS - 1);
            request(KeyPartitioner.partition(rows.key(row), input.partitions()), rows.key(row));
            expected.put(Bytes.wrap(rows.key(row)), Bytes.wrap(rows.value(row, true)));
        }
        requests.flush();
        return expected;
    }

    /** A request that is lost shows as a missing result. */
    private void request(int partition, byte[] key) {
        var _ = requests.send(new ProducerRecord<>(engine + "-input", partition, key, key));
    }

    private Map<Bytes, Bytes> awaitResults(int count, TrialProcess process) throws IOException {
        Map<Bytes, Bytes> found = new HashMap<>();
        for (long startNanos = System.nanoTime(); found.size() < count; requireProgress(startNanos, process)) {
            for (ConsumerRecord<byte[], byte[]> result : results.poll(POLL_TIMEOUT)) {
                verify(
                        found.put(Bytes.wrap(result.key()), Bytes.wrap(result.value())) == null,
                        "%s has repeated a result",
                        engine);
            }
        }
        return found;
    }

    private static void requireProgress(long startNanos, TrialProcess process) throws IOException {
        process.requireNoFailure();
        if (System.nanoTime() - startNanos > TIME_LIMIT.toNanos()) {
            throw process.failure("no result after " + TIME_LIMIT.toSeconds() + " s");
        }
    }

    /** Runs an instance on an empty disk. Afterwards the group is empty, so that the next one waits for no session timeout. */
    private <T> T run(String location, Observation<T> observation) throws IOException, InterruptedException {
        Map<String, String> settings = new HashMap<>(testbed.overrides());
        settings.put(StreamsConfig.STATE_SNAPSHOT_LOCATION_CONFIG, location);
        settings.put(StreamsConfig.STATE_SNAPSHOT_INTERVAL_MS_CONFIG, Long.toString(TimeUnit.DAYS.toMillis(1)));
        String id = engine.toString();
        Path home = testbed.newDirectory(id);
        T observed;
        try (TrialProcess process = testbed.launch(new Trial(
                id, engine, Trial.Mode.DRIVEN, input, address, id + "-input", home, 0, settings, testbed.seconds()))) {
            observed = observation.of(process);
            process.requestResult();
            process.awaitResult(Footprint.class);
        }
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            if (admin.describeConsumerGroups(List.of(id)).all().get().values().stream()
                    .anyMatch(group -> !group.members().isEmpty())) {
                admin.removeMembersFromConsumerGroup(id, new RemoveMembersFromConsumerGroupOptions())
                        .all()
                        .get();
            }
        } catch (ExecutionException e) {
            throw new IOException("cannot empty group " + id, e);
        }
        MoreFiles.deleteRecursively(home, RecursiveDeleteOption.ALLOW_INSECURE);
        return observed;
    }

    @Override
    public void close() {
        try (log;
                results) {
            requests.close();
        }
    }

    private interface Observation<T> {
        T of(TrialProcess process) throws IOException, InterruptedException;
    }

    private record Cost(double seconds, double cpuSeconds, double peakRssMegabytes) {}
}
