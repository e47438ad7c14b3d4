package io.streamwright.change.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.SimulatedImage;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.testing.QuickShare;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A foreign-key join and the count behind it are rebuilt on two instances that crash, while a stream looks the count up. */
@Tag("slow")
final class RebuildRecoveryTest {
    private static final long ORDERS = 24;
    private static final long SELLER = 1;
    private static final long BUYER = 2;
    private static final int FAULTS = 4;

    private SimulatedApp app;
    private int commits;

    static LongStream seeds() {
        return QuickShare.seeds(2, 200);
    }

    @AfterEach
    void close() {
        app.close();
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void instancesCrashDuringARebuild_everyLookupSeesAllRows(
            long seed, @TempDir(factory = InMemoryTempDir.class) Path directory) {
        var random = new SplittableRandom(seed);
        app = new SimulatedApp(version(SELLER), settings(random), directory, seed);
        app.addInstance();
        List.of("orders", "cities", "events").forEach(topic -> app.createTopic(topic, 2));
        app.createTopic("found", 1);
        app.cluster().beforeEachCommit(transaction -> commits++);
        write("cities", SELLER, 10, 0);
        write("cities", BUYER, 20, 0);
        updateOrders(100);
        app.start();
        app.runUntilQuiet(2_000);
        updateOrders(200);
        runSomeCommits(random);
        app.stop(random.nextBoolean());
        write("events", 20, 0, 50);

        app.deploy(version(BUYER));
        for (int fault = 0; fault < FAULTS; fault++) {
            updateOrders(300 + fault);
            write("cities", SELLER, 11 + fault, 300);
            runSomeCommits(random);
            crash(random);
            write("events", 20, 0, 50);
        }
        app.runUntil("all events are joined", () -> app.read("found").size() > FAULTS);

        assertThat(app.read("found")).hasSize(FAULTS + 1).map(TestRecord::value).containsOnly(ORDERS);
        app.runUntil(
                "the fill is removed",
                () -> SimulatedImage.of(app.cluster(), app.id())
                        .deployment()
                        .fill()
                        .isEmpty());
    }

    private static Properties settings(SplittableRandom random) {
        var settings = new Properties();
        settings.put("dsl.store.suppliers.class", AppHarness.IN_MEMORY);
        settings.put("commit.interval.ms", random.nextBoolean() ? "0" : "100");
        settings.put("watermarks.enabled", random.nextBoolean());
        if (random.nextBoolean()) {
            settings.put("statestore.uncommitted.max.bytes", "1");
        }
        return settings;
    }

    private void runSomeCommits(SplittableRandom random) {
        int lastCommit = commits + random.nextInt(1, 12);
        long endMs = app.elapsedMs() + 15_000;
        app.at(endMs, () -> {});
        app.interruptWhen(() -> commits >= lastCommit || app.elapsedMs() >= endMs);
    }

    private void crash(SplittableRandom random) {
        if (random.nextBoolean()) {
            app.stop(true);
            app.deploy(version(BUYER));
        } else {
            SimulatedInstance instance = app.instances().get(random.nextInt(2));
            instance.crash();
            instance.start();
        }
    }

    private void updateOrders(long timestamp) {
        LongStream.range(0, ORDERS).forEach(order -> write("orders", order, timestamp, timestamp));
    }

    private void write(String topic, long key, long value, long timestamp) {
        app.write(List.of(new ProducerRecord<>(topic, null, timestamp, Long.toString(key), value)));
    }

    private static Topology version(long person) {
        var builder = new StreamsBuilder();
        KTable<String, Long> counts = builder.<String, Long>table("orders")
                .<Long, String, Long>join(
                        builder.table("cities"),
                        order -> Long.toString(person),
                        (order, city) -> city,
                        Materialized.as("city" + person))
                .groupBy((order, city) -> KeyValue.pair(city.toString(), city))
                .count(Materialized.as("counts"));
        builder.<String, Long>stream("events")
                .leftJoin(counts, (event, count) -> count == null ? 0 : count)
                .to("found");
        return builder.build();
    }
}
