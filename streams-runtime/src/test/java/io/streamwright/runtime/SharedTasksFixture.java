package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.StreamsMetadata;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyProcessorContext;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.state.Stores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * Instances of one application that counts the records of each key, in this process, which share its tasks. The
 * application is named as the test, as several may share a broker.
 */
abstract class SharedTasksFixture {
    static final int PARTITIONS = 4;

    static final List<String> KEYS =
            IntStream.range(0, 24).mapToObj(number -> "key-" + number).toList();

    @TempDir
    Path directory;

    final Map<String, Integer> openings = new ConcurrentHashMap<>();
    String id;
    AppHarness harness;
    /** Called with each record before it is counted, and with the instance that does it. */
    volatile BiConsumer<String, FixedKeyRecord<String, String>> onRecord = (instance, record) -> {};

    /** Called with the instance whose processor is closed. */
    volatile Consumer<String> onClose = instance -> {};

    private final List<StreamsApp> apps = new ArrayList<>();
    private int rounds;

    /** Opens the log that the instances use. */
    abstract AppHarness open();

    @BeforeEach
    final void createTopics(TestInfo test) {
        id = test.getTestMethod().orElseThrow().getName();
        harness = open();
        harness.createTopic(id + "-in", PARTITIONS);
        harness.createTopic(id + "-out", 1);
    }

    @AfterEach
    void closeAll() {
        apps.forEach(StreamsApp::close);
        harness.close();
    }

    final void write() {
        rounds++;
        write("x");
    }

    /** Writes a record of each key, which is not counted by {@link #assertCountedOnce}. */
    void write(String value) {
        harness.write(
                id + "-in", KEYS.stream().flatMap(key -> Stream.of(key, value)).toArray(String[]::new));
    }

    private Topology counting(String instance) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(id + "-in", Consumed.with(Serdes.String(), Serdes.String()))
                .processValues(() -> new Noting(instance))
                .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                .count(Materialized.<String, Long>as(Stores.persistentKeyValueStore("counts"))
                        .withKeySerde(Serdes.String())
                        .withValueSerde(Serdes.Long()))
                .toStream()
                .mapValues(String::valueOf)
                .to(id + "-out");
        return builder.build();
    }

    final StreamsApp start(String instance) {
        StreamsApp app = prepare(instance);
        app.start();
        return app;
    }

    final StreamsApp prepare(String instance, String... more) {
        return prepare(counting(instance), instance, more);
    }

    final StreamsApp prepare(Topology topology, String instance, String... more) {
        Properties settings = harness.settings(more);
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, directory.resolve(instance).toString());
        settings.put(StreamsConfig.CLIENT_ID_CONFIG, instance);
        settings.put(StreamsConfig.APPLICATION_SERVER_CONFIG, instance + ":1");
        settings.put(StreamsConfig.consumerPrefix("heartbeat.interval.ms"), "300");
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, "0");
        StreamsApp app = harness.app(topology, settings);
        apps.add(app);
        return app;
    }

    static int tasksOf(StreamsApp app) {
        return app.metadataForLocalThreads().stream()
                .mapToInt(worker -> worker.activeTasks().size())
                .sum();
    }

    static void awaitShare(StreamsApp app, int tasks) {
        await().atMost(AppHarness.LONG)
                .untilAsserted(
                        () -> assertThat(app.state() + " with " + tasksOf(app)).isEqualTo("RUNNING with " + tasks));
    }

    /** Every record was counted once: each key went through all numbers, in order. */
    final void assertCountedOnce() {
        Map<String, List<String>> counts = new TreeMap<>();
        harness.read(id + "-out").forEach(line -> {
            String key = line.substring(0, line.indexOf('='));
            counts.computeIfAbsent(key, any -> new ArrayList<>())
                    .add(line.substring(line.indexOf('=') + 1, line.indexOf('@')));
        });
        List<String> numbers =
                IntStream.rangeClosed(1, rounds).mapToObj(String::valueOf).toList();
        Map<String, List<String>> expected = new TreeMap<>();
        KEYS.forEach(key -> expected.put(key, numbers));
        assertThat(counts).isEqualTo(expected);
    }

    static void awaitCaughtUp(StreamsApp... running) throws InterruptedException {
        for (StreamsApp app : running) {
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }
    }

    /** A second instance takes half of the tasks, and gives them back when it leaves: on each log. */
    final void checkThatASecondInstanceTakesItsShare() throws InterruptedException {
        StreamsApp first = start("first");
        awaitShare(first, PARTITIONS);
        write();
        awaitCaughtUp(first);

        StreamsApp second = start("second");
        awaitShare(first, 2);
        awaitShare(second, 2);
        write();
        awaitCaughtUp(first, second);
        assertCountedOnce();
        assertThat(openings.values())
                .as("openings of each task on each instance")
                .containsOnly(1);
        assertThat(first.metadataForAllStreamsClients())
                .hasSameSizeAs(second.metadataForAllStreamsClients())
                .extracting(StreamsMetadata::host)
                .containsExactlyInAnyOrder("first", "second");

        second.close();
        awaitShare(first, PARTITIONS);
        write();
        awaitCaughtUp(first);
        assertCountedOnce();
    }

    /** An instance that stands still in the middle of a record, until {@link #end}. */
    final class Halt {
        private final CountDownLatch reached = new CountDownLatch(1);
        private final CountDownLatch over = new CountDownLatch(1);

        /** Writes records, and returns when the instance has one of them. */
        Halt(String halted) {
            onRecord = (instance, record) -> {
                if (instance.equals(halted)) {
                    reached.countDown();
                    Uninterruptibles.awaitUninterruptibly(over);
                }
            };
            write();
            await().atMost(AppHarness.LONG).until(() -> reached.getCount() == 0);
        }

        void end() {
            over.countDown();
        }
    }

    /** Notes which instance has opened which task, and how often. */
    private final class Noting extends ContextualFixedKeyProcessor<String, String, String> {
        private final String instance;

        Noting(String instance) {
            this.instance = instance;
        }

        @Override
        public void init(FixedKeyProcessorContext<String, String> context) {
            super.init(context);
            TaskId task = context.taskId();
            openings.merge(instance + " " + task, 1, Integer::sum);
        }

        @Override
        public void process(FixedKeyRecord<String, String> record) {
            onRecord.accept(instance, record);
            context().forward(record);
        }

        @Override
        public void close() {
            onClose.accept(instance);
        }
    }
}
