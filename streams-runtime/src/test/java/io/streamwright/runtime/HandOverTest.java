package io.streamwright.runtime;

import static com.google.common.base.Preconditions.checkArgument;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Partition.Availability;
import io.streamwright.log.simulated.Transaction;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.state.Stores;
import io.streamwright.task.Task;
import io.streamwright.testing.LongRuns;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two repartitions in a row on a simulated cluster. Each of a few series has the numbers 1, 2, 3 and so on, so that
 * the output shows any record that is lost, repeated or out of order.
 */
final class HandOverTest {
    private static final int PARTITIONS = 3;
    private static final int SERIES = 12;
    private static final long NONE = -1;
    private static final List<String> REPARTITIONS = List.of("app-first-repartition", "app-second-repartition");

    private final Properties settings = new Properties();
    private final List<Long> offsetsOfFailures = new ArrayList<>();

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private SimulatedApp app;
    private long lastNumber;
    private long writerCalls;
    private long repeatedWithoutRewind;
    private long failingNumber = NONE;
    private LongPredicate readerCommitsAt = number -> false;
    private Runnable inReader = () -> {};

    @AfterEach
    void close() {
        app.close();
    }

    @Test
    void localRecords_passBothRepartitionsInOneTransaction_andReachNoTopic() {
        startAndWarmUp(1, 1);
        long before = recordsInTopics();
        long handedBefore = handedOver();
        List<Transaction> transactions = new ArrayList<>();
        app.cluster().beforeEachCommit(transactions::add);

        write(5);
        app.runUntilQuiet(1_000);

        assertExact();
        assertThat(recordsInTopics()).isEqualTo(before);
        assertThat(handedOver() - handedBefore).isEqualTo(2 * 5 * SERIES);
        assertThat(transactions)
                .filteredOn(transaction -> transaction.partitions().size() > 1)
                .hasSize(1);
    }

    @Test
    void tasksWithTheirOwnTransactions_useTheTopics() {
        settings.put(StreamsConfig.TRANSACTION_SCOPE_CONFIG, StreamsConfig.TRANSACTION_SCOPE_TASK);
        startAndWarmUp(1, 1);

        writeRounds(3);

        assertExact();
        assertThat(recordsInTopics()).isEqualTo(2 * lastNumber * SERIES);
    }

    @Test
    void readerCommitsEarly_restGoesThroughTheTopic_inOrder() {
        startAndWarmUp(1, 1);
        long before = recordsInTopics();
        readerCommitsAt = number -> number % 7 == 0;

        writeRounds(10);

        assertExact();
        assertThat(recordsInTopics()).isGreaterThan(before);
        assertThat(handedOver() + recordsInTopics()).isEqualTo(2 * lastNumber * SERIES);
        assertThat(rewinds()).isZero();
    }

    @Test
    void recordFails_handlerSeesItOnceWithItsOffset_andTheWriterRunsOnce() {
        settings.put(StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG, Skipping.class);
        settings.put(Skipping.OFFSETS, offsetsOfFailures);
        startAndWarmUp(1, 1);
        failingNumber = 3;

        writeRounds(10);

        assertExact();
        assertThat(rewinds()).isPositive();
        assertThat(offsetsOfFailures).hasSize(SERIES).allMatch(offset -> offset >= 0);
        assertThat(writerCalls).isEqualTo(lastNumber * SERIES);
    }

    @Test
    void groupLeavesWithoutItsReaders_theyRewind_andLaterTakeOffersAgain() {
        startAndWarmUp(1, 1);
        inReader = () -> {
            app.instances().get(0).stallWorker(3_000);
            app.cluster().timeline().advance(2 * Task.TURN_MS);
            inReader = () -> {};
        };

        writeRounds(1);
        assertThat(rewinds()).isPositive();
        writeRounds(20);
        long before = recordsInTopics();
        writeRounds(1);

        assertExact();
        assertThat(recordsInTopics()).isEqualTo(before);
        assertThat(writerCalls).isEqualTo(lastNumber * SERIES);
    }

    @Test
    void readerIsSlowForGood_returnsToTheTopic_soThatWritersNoLongerWait() {
        startAndWarmUp(1, 1);
        inReader = () -> app.cluster().timeline().advance(2 * Task.TURN_MS);

        List<Long> commitsMs = new ArrayList<>();
        app.cluster().beforeEachCommit(transaction -> {
            if (app.tasksIn(transaction).stream().anyMatch(task -> task.id().subtopology() == 0)) {
                commitsMs.add(app.elapsedMs());
            }
        });
        long startMs = app.elapsedMs();
        for (int round = 0; round < 800; round++) {
            app.at(startMs + 50L * round, () -> write(1));
        }

        app.runUntilQuiet(5_000);

        Map<Long, Long> commitsByQuarter = commitsMs.stream()
                .collect(Collectors.groupingBy(timeMs -> (timeMs - startMs) / 10_000, Collectors.counting()));
        assertThat(commitsByQuarter.get(3L)).isGreaterThan(commitsByQuarter.get(0L) * 3 / 2);
        assertExact();
    }

    @Test
    void writersGetMoreInput_leaveTheirTurnsToTheReaders() {
        startAndWarmUp(1, 1);
        List<Long> writerCallsAtEachRead = new ArrayList<>();
        inReader = () -> {
            if (writerCallsAtEachRead.isEmpty()) {
                write(5);
            }
            writerCallsAtEachRead.add(writerCalls);
            app.cluster().timeline().advance(2);
        };

        write(5);
        app.runUntilQuiet(5_000);

        assertThat(writerCallsAtEachRead.subList(0, 5 * SERIES)).containsOnly(6L * SERIES);
        assertExact();
    }

    @Test
    void readersChangelogIsUnavailable_writersKeepCommitting() {
        startAndWarmUp(1, 1);
        Partition changelog = app.cluster().partition(new TopicPartition("app-last-changelog", 0));
        changelog.become(Availability.NO_LEADER);

        write(5);
        app.runFor(4_000);

        assertThat(app.instances().get(0).tasks())
                .filteredOn(task -> task.id().subtopology() == 0)
                .allMatch(Task::isIdle);
        assertThat(writerCalls).isEqualTo(lastNumber * SERIES);
        changelog.become(Availability.AVAILABLE);
        app.runUntilQuiet(5_000);
        assertExact();
    }

    static LongStream seeds() {
        return LongRuns.seeds(6, 300);
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    @Tag("slow")
    void steadyInputUnderFaults_arrivesOnceAndInOrder(long seed) {
        var random = new SplittableRandom(seed);
        startAndWarmUp(seed, random.nextInt(1, 4));
        readerCommitsAt = number -> random.nextInt(300) == 0;
        long mostHandedOver = 0;

        for (int round = 0; round < 300; round++) {
            write(random.nextInt(1, 4));
            app.runFor(random.nextInt(1, 200));
            disturb(app.instances().get(random.nextInt(app.instances().size())), random);
            mostHandedOver = round % 10 == 0 ? Math.max(mostHandedOver, handedOver()) : mostHandedOver;
        }
        app.instances().stream().filter(instance -> !instance.isUp()).forEach(SimulatedInstance::start);
        app.runUntilQuiet(15_000);

        assertExact();
        assertThat(mostHandedOver).isPositive();
    }

    private void disturb(SimulatedInstance instance, SplittableRandom random) {
        if (!instance.isUp()) {
            instance.start();
            return;
        }
        int durationMs = random.nextInt(50, 2_000);
        switch (random.nextInt(150)) {
            case 0 -> instance.crash();
            case 1 -> instance.requestRebalance();
            case 2 -> instance.stallCommitters(durationMs);
            case 3, 4 ->
                inReader = () -> {
                    instance.stallWorker(durationMs);
                    app.cluster().timeline().advance(2 * Task.TURN_MS);
                    inReader = () -> {};
                };
            case 5 -> {
                String topic = random.nextBoolean() ? "app-last-changelog" : REPARTITIONS.get(random.nextInt(2));
                Partition partition = app.cluster().partition(new TopicPartition(topic, random.nextInt(PARTITIONS)));
                partition.become(Availability.NO_LEADER);
                app.at(app.elapsedMs() + durationMs, () -> partition.become(Availability.AVAILABLE));
            }
            default -> {}
        }
    }

    /** The first commit to each partition goes through the topic. */
    private void startAndWarmUp(long seed, int instances) {
        var builder = new StreamsBuilder();
        builder.<String, Long>stream("in")
                .peek((series, number) -> writerCalls++)
                .selectKey((series, number) -> series + "a")
                .repartition(Repartitioned.as("first"))
                .processValues(Reader::new)
                .selectKey((series, number) -> series + "b")
                .groupByKey(Grouped.as("second"))
                .reduce(
                        Long::sum,
                        Materialized.<String, Long>as(Stores.inMemoryKeyValueStore("last"))
                                .withCachingDisabled())
                .toStream()
                .to("out");
        settings.put(StreamsConfig.REPARTITION_HAND_OVER_CONFIG, true);
        settings.put(StreamsConfig.REPARTITION_PURGE_INTERVAL_MS_CONFIG, Integer.MAX_VALUE);
        app = new SimulatedApp(builder.build(), settings, directory, seed);
        app.createTopic("in", PARTITIONS);
        app.createTopic("out", 1);
        for (int added = 1; added < instances; added++) {
            app.addInstance();
        }
        app.start();
        app.runUntilQuiet(1_000);
        write(1);
        app.runUntilQuiet(1_000);
    }

    private void writeRounds(int rounds) {
        for (int round = 0; round < rounds; round++) {
            write(5);
            app.runFor(50);
        }
        app.runUntilQuiet(5_000);
    }

    private void write(int numbers) {
        List<ProducerRecord<String, Long>> records = new ArrayList<>();
        for (int count = 0; count < numbers; count++) {
            lastNumber++;
            for (int series = 0; series < SERIES; series++) {
                records.add(new ProducerRecord<>("in", null, lastNumber, "series" + series, lastNumber));
            }
        }
        app.write(records);
    }

    private void assertExact() {
        long[] sums = LongStream.rangeClosed(1, lastNumber)
                .filter(number -> number != failingNumber)
                .toArray();
        Arrays.parallelPrefix(sums, Long::sum);
        Map<String, List<Long>> bySeries = app.read("out").stream()
                .collect(Collectors.groupingBy(
                        TestRecord::key, Collectors.mapping(TestRecord::value, Collectors.toList())));
        assertThat(bySeries.values()).hasSize(SERIES).containsOnly(Longs.asList(sums));
        assertThat(repeatedWithoutRewind)
                .as("records that a reader got twice without a rewind")
                .isZero();
    }

    private long recordsInTopics() {
        return app.cluster().partitions().stream()
                .filter(partition -> REPARTITIONS.contains(partition.name().topic()))
                .mapToLong(partition ->
                        partition.read(0, Integer.MAX_VALUE).records().size())
                .sum();
    }

    private long handedOver() {
        return app.instances().stream()
                .filter(SimulatedInstance::isUp)
                .flatMap(instance -> instance.metrics().values().stream())
                .filter(metric -> metric.metricName().name().equals("handed-over-records-total"))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .sum();
    }

    private long rewinds() {
        return app.instances().get(0).tasks().stream()
                .mapToLong(task -> task.status().transactions().aborts())
                .sum();
    }

    private final class Reader extends ContextualFixedKeyProcessor<String, Long, Long> {
        private final Set<String> seen = new HashSet<>(); // a rewind creates a new processor

        @Override
        public void process(FixedKeyRecord<String, Long> record) {
            repeatedWithoutRewind += seen.add(record.key() + record.value()) ? 0 : 1;
            inReader.run();
            checkArgument(record.value() != failingNumber, "a bad number");
            context().forward(record);
            if (readerCommitsAt.test(record.value())) {
                context().commit();
            }
        }
    }

    public static final class Skipping implements ProcessingExceptionHandler {
        static final String OFFSETS = "test.offsets";

        private List<Long> offsets;

        @Override
        @SuppressWarnings("unchecked") // the test's own setting
        public void configure(Map<String, ?> configs) {
            offsets = (List<Long>) configs.get(OFFSETS);
        }

        @Override
        public Response handleError(ErrorHandlerContext context, Record<?, ?> record, Exception exception) {
            offsets.add(context.offset());
            return Response.resume();
        }
    }
}
