package io.streamwright.examples.queries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Suppliers;
import com.google.common.collect.Lists;
import io.streamwright.harness.ProcessPause;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.harness.broker.LocalCluster;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.StartingPoint;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Routed queries between processes that are killed and frozen. {@code -Dpartitions=128} sets another size. */
@Tag("process")
@Timeout(900)
@EnabledIfSystemProperty(named = "long", matches = "true", disabledReason = "part of the long run")
final class QueryFailoverTest {
    private static final int PARTITIONS = Integer.getInteger("partitions", 32);
    private static final int KEYS = 96 + PARTITIONS;
    private static final int RECORDS_PER_SECOND = 300;
    private static final int QUERIES_PER_SECOND = 25;
    private static final String SECRET = UUID.randomUUID().toString();
    private static final String TIMEOUT = "TimeoutException: no instance served the key";
    private static final ConditionFactory EVENTUALLY =
            await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(250));

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(5);
    private final List<Future<?>> loops = new ArrayList<>();
    private final List<Service> services = new ArrayList<>();
    private final AtomicLongArray sent = new AtomicLongArray(KEYS);
    private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
    private LocalCluster cluster;
    private KafkaProducer<String, String> producer;

    @TempDir(cleanup = org.junit.jupiter.api.io.CleanupMode.ON_SUCCESS)
    Path directory;

    private void startCluster(int brokers, int partitions) throws Exception {
        List<Path> directories = new ArrayList<>();
        for (int broker = 0; broker < brokers; broker++) {
            directories.add(Files.createDirectory(directory.resolve("broker-" + broker)));
        }
        cluster = LocalCluster.start(directories, KafkaLauncher.classPath(), Map.of());
        try (LogClient log = Logs.open(cluster.address(), Map.of())) {
            Stream.of("in", "out").forEach(topic -> log.topics().create(new TopicSpec(topic, partitions, Map.of())));
            EVENTUALLY
                    .ignoreExceptions()
                    .until(() -> log.topics()
                                    .endOffsets(IntStream.range(0, partitions)
                                            .mapToObj(partition -> new TopicPartition("in", partition))
                                            .toList())
                                    .size()
                            == partitions);
        }
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.address(), "linger.ms", 100),
                new StringSerializer(),
                new StringSerializer());
    }

    @AfterEach
    void stop() {
        clients.shutdownNow();
        services.forEach(Service::kill);
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void instancesAreFrozenAndKilled_valuesAreCommittedAndNeverGoBack() throws Exception {
        startCluster(3, PARTITIONS);
        Service asked = new Service();
        Service frozen = new Service();
        Service killed = new Service();
        awaitShared(PARTITIONS, asked, frozen, killed);
        repeat(RECORDS_PER_SECOND, this::send);
        awaitProgress(asked);
        for (String mode : List.of("active", "standby")) {
            repeat(QUERIES_PER_SECOND, key -> asked.read(mode, key).join());
            repeat(QUERIES_PER_SECOND, key -> frozen.read(mode, key).join());
        }
        long startNanos = System.nanoTime();
        int before = reads.size();
        EVENTUALLY.until(() -> reads.size() > before + 400);
        startNanos = report("no fault", asked, startNanos);

        frozen.signal("STOP");
        awaitShared(PARTITIONS, asked, killed);
        awaitProgress(asked);
        wakeWithWaitingQueries(frozen);
        awaitShared(PARTITIONS, asked, frozen, killed);
        awaitProgress(asked);
        startNanos = report("SIGSTOP and SIGCONT", asked, startNanos);

        killed.kill();
        awaitProgress(asked);
        report("kill -9", asked, startNanos);

        assertThat(loops).noneMatch(Future::isDone);
        clients.shutdown();
        assertThat(clients.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        awaitCounted(asked);
        auditOrder();
        EVENTUALLY.untilAsserted(this::auditOutput);
        assertThat(services)
                .allSatisfy(service -> assertThat(service.log)
                        .content()
                        .contains("query.secret=[hidden]")
                        .doesNotContain(SECRET));
    }

    @Test
    void applicationIsResetWhileTheOwnerIsFrozen_itsFormerStateIsNotServed() throws Exception {
        startCluster(1, 2);
        Service frozen = new Service();
        awaitProgress(frozen);
        awaitProgress(frozen);
        frozen.signal("STOP");
        var reset = ApplicationReset.of(Map.of(
                "application.id",
                "counter",
                "bootstrap.servers",
                cluster.address(),
                "state.dir",
                directory.resolve("reset").toString()));
        EVENTUALLY.ignoreExceptions().untilAsserted(reset.readingAllInputs(StartingPoint.latest())::run);
        IntStream.range(0, KEYS).forEach(key -> sent.set(key, 0));
        reads.clear();
        awaitProgress(new Service());

        wakeWithWaitingQueries(frozen);

        auditOrder();
        assertThat(reads)
                .filteredOn(read -> read.at() == frozen)
                .isNotEmpty()
                .allMatch(read -> read.isServed() && read.count() == 1);
    }

    @Test
    @EnabledIfSystemProperty(named = "long", matches = "true", disabledReason = "starts a cluster of its own")
    void groupHasAnInstanceWithoutRoutedQueries_onlyItsKeysFail() throws Exception {
        startCluster(1, 2);
        assertMixedGroup(new Service(), new Service(List.of()), "its instance serves no queries");
        auditOrder();
        EVENTUALLY.untilAsserted(this::auditOutput);
    }

    private void assertMixedGroup(Service asked, Service silent, String reason) {
        awaitShared(2, asked, silent);
        IntStream.range(0, KEYS).forEach(this::send);
        EVENTUALLY.untilAsserted(() -> assertThat(asked.readSome("impatient"))
                .map(CompletableFuture::join)
                .anyMatch(Read::isServed)
                .anyMatch(read -> read.body().contains(reason)));
        silent.kill();
        awaitProgress(asked);
    }

    /** The queries wait in its socket, and reach its former tasks before it can learn that it has lost them. */
    private static void wakeWithWaitingQueries(Service frozen) throws Exception {
        List<CompletableFuture<Read>> waiting = frozen.readSome("active");
        frozen.signal("CONT");
        waiting.forEach(CompletableFuture::join);
    }

    private void repeat(int perSecond, IntConsumer ofKey) {
        loops.add(clients.scheduleWithFixedDelay(
                () -> ofKey.accept(ThreadLocalRandom.current().nextInt(KEYS)),
                0,
                1_000_000 / perSecond,
                TimeUnit.MICROSECONDS));
    }

    private void send(int key) {
        var _ = producer.send(new ProducerRecord<>("in", String.valueOf(key), "")); // the audit finds a loss
        sent.incrementAndGet(key);
    }

    private static void awaitShared(int partitions, Service... group) {
        EVENTUALLY.ignoreException(NumberFormatException.class).until(() -> {
            var tasks = Stream.of(group)
                    .mapToInt(service ->
                            Integer.parseInt(service.get("/tasks").join().body()))
                    .summaryStatistics();
            return tasks.getSum() == partitions && tasks.getMin() > 0;
        });
    }

    /** Waits until a new record of every key can be read. */
    private void awaitProgress(Service at) {
        IntStream.range(0, KEYS).forEach(this::send);
        awaitCounted(at);
    }

    private void awaitCounted(Service at) {
        Map<Integer, Long> missing = new HashMap<>();
        IntStream.range(0, KEYS).forEach(key -> missing.put(key, sent.get(key)));
        EVENTUALLY.until(() -> {
            for (List<Integer> keys : Lists.partition(List.copyOf(missing.keySet()), 32)) {
                for (var response :
                        keys.stream().map(key -> at.read("active", key)).toList()) {
                    Read read = response.join();
                    if (read.isServed() && read.count() >= missing.get(read.key())) {
                        missing.remove(read.key());
                    }
                }
            }
            return missing.isEmpty();
        });
    }

    /** Compares each read with those that had ended before it, on any instance. */
    private void auditOrder() {
        assertThat(reads).allMatch(read -> read.isServed() || read.body().contains(TIMEOUT));
        for (List<Read> ofKey : reads.stream()
                .filter(Read::isServed)
                .collect(Collectors.groupingBy(Read::key))
                .values()) {
            for (Read read : ofKey) {
                long boundNanos = read.mode().equals("standby") ? CountingService.MAX_STALENESS.toNanos() : 0;
                assertThat(ofKey)
                        .as("newer values that were read before %s", read)
                        .noneMatch(seen -> seen.mode().equals("active")
                                && seen.endNanos() < read.startNanos() - boundNanos
                                && seen.count() > read.count());
            }
        }
    }

    private void auditOutput() {
        long[] counts = new long[KEYS];
        Set<String> committed = new HashSet<>();
        try (var out = TopicReader.open(cluster.address(), "out", new StringDeserializer(), new StringDeserializer())) {
            for (var record : out.readAll()) {
                assertThat(CountingService.count(record.value())).isEqualTo(++counts[Integer.parseInt(record.key())]);
                committed.add(record.key() + "=" + record.value());
            }
        }
        assertThat(sent).hasArray(counts);
        assertThat(reads)
                .filteredOn(read -> read.isServed() && read.count() > 0)
                .allMatch(read -> committed.contains(read.key() + "=" + read.body()));
        System.out.printf(
                "%d records counted once; %d queries, of which %d timed out%n",
                committed.size(),
                reads.size(),
                reads.stream().filter(read -> !read.isServed()).count());
    }

    /** Prints the latencies since the start of a phase, and returns its end. */
    private long report(String phase, Service at, long startNanos) {
        for (String mode : List.of("active", "standby")) {
            double[] ms = reads.stream()
                    .filter(read -> read.at() == at && read.mode().equals(mode) && read.endNanos() > startNanos)
                    .mapToDouble(read -> (read.endNanos() - read.startNanos()) / 1e6)
                    .sorted()
                    .toArray();
            assertThat(ms).isNotEmpty();
            System.out.printf(
                    "%d partitions, %s, %s: %d queries, median %.1f ms, longest %.0f ms%n",
                    PARTITIONS, phase, mode, ms.length, ms[ms.length / 2], ms[ms.length - 1]);
        }
        return System.nanoTime();
    }

    private record Read(
            Service at, String mode, int key, long startNanos, long endNanos, boolean isServed, String body) {
        long count() {
            return CountingService.count(body);
        }
    }

    /** A {@link CountingService} in a process of its own. */
    private final class Service {
        private final Path home = Files.createDirectory(directory.resolve("service-" + services.size()));
        private final Path log = home.resolve("log");
        private final Path portFile = Files.createFile(home.resolve("port"));
        private final Supplier<String> port =
                Suppliers.memoize(() -> EVENTUALLY.until(() -> Files.readString(portFile), text -> !text.isEmpty()));
        private final Process process;

        Service() throws IOException {
            this(List.of("inspect.listen=127.0.0.1:0", "query.secret=" + SECRET));
        }

        Service(List<String> settings) throws IOException {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx512m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Djava.io.tmpdir=" + home,
                    "-Dsun.net.httpserver.nodelay=true",
                    "-Dorg.slf4j.simpleLogger.log.io.streamwright=info",
                    "-Dorg.slf4j.simpleLogger.showDateTime=true",
                    "-cp",
                    System.getProperty("java.class.path"),
                    CountingService.class.getName(),
                    portFile.toString(),
                    "application.id=counter",
                    "bootstrap.servers=" + cluster.address(),
                    "state.dir=" + home.resolve("state"),
                    "commit.interval.ms=1000",
                    "num.standby.replicas=1"));
            command.addAll(settings);
            process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            services.add(this);
        }

        CompletableFuture<HttpResponse<String>> get(String path) {
            return http.sendAsync(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.get() + path))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }

        CompletableFuture<Read> read(String mode, int key) {
            long startNanos = System.nanoTime();
            return get("/" + mode + "/" + key).thenApply(response -> {
                var read = new Read(
                        this, mode, key, startNanos, System.nanoTime(), response.statusCode() == 200, response.body());
                reads.add(read);
                return read;
            });
        }

        List<CompletableFuture<Read>> readSome(String mode) {
            return IntStream.range(0, 32).mapToObj(key -> read(mode, key)).toList();
        }

        void signal(String name) {
            ProcessPause.signal(name, process.pid());
        }

        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }
}
