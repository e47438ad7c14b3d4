package io.streamwright.task.time;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.reflect.Reflection;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskSpec;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.loop.ManualClock;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.input.TaskTime;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.SubTopology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two source tasks write a repartition topic. The test sets their offsets and the clock. */
class UpstreamMonitorTest {
    private static final long IDLE_MS = 1_000;
    private static final TopicPartition SHUFFLED = new TopicPartition("app-shuffle-repartition", 0);

    private final ManualClock clock = new ManualClock();
    private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
    private final Map<TopicPartition, Long> endOffsets = new HashMap<>();
    private final Map<TopicPartition, Long> startOffsets = new HashMap<>();
    private final InputQueue queue = new InputQueue(SHUFFLED, null);
    private final InputTime watermark =
            new InputTime(queue, Set.of(source(0), source(1)), true, false, -1, new OffsetValues());

    private Blueprint topology;
    private List<TaskSpec> tasks;
    private UpstreamMonitor monitor;
    private RuntimeException failure;
    private long requestMs;
    private String deletedTopic = "";
    private TopicPartition unavailable;
    private int requestsForUnavailable;
    private long commitIntervalMs = 100;
    private int sourcePartitions = 2;
    private int rebalances;
    private int samples;
    private int startOffsetRequests;
    private Object requestedPartitions;
    private boolean holdsResults;
    private boolean isThrottled;

    private LongUnaryOperator dueMs = newestMs -> newestMs + 1;
    private OperatorClock operatorClock;

    @BeforeEach
    void createMonitor() {
        monitor(true);
    }

    private void monitor(boolean suppresses) {
        holdsResults = suppresses;
        var builder = new StreamsBuilder();
        var counts = builder.stream(
                        "in", Consumed.with(Serdes.String(), Serdes.String()).withName("source"))
                .groupBy((key, value) -> value, Grouped.with("shuffle", Serdes.String(), Serdes.String()))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(1)))
                .count();
        if (suppresses) {
            counts.suppress(Suppressed.untilWindowCloses(
                    Suppressed.BufferConfig.unbounded().withLoggingDisabled()));
        }
        monitor(builder);
    }

    private void monitor(StreamsBuilder builder) {
        topology = builder.build()
                .blueprint(new StreamsConfig(Map.of("application.id", "app", "bootstrap.servers", "memory:unused")));
        layOutSources(2);
        monitor = new UpstreamMonitor(
                topology,
                () -> tasks,
                "app",
                new TimeSettings(true, IDLE_MS, -1, -1, -1, null, commitIntervalMs, true),
                Reflection.newProxy(
                        EngineLog.class,
                        (proxy, method, arguments) -> method.getName().equals("topics") ? topics() : isThrottled),
                clock,
                () -> rebalances++,
                Runnable::run);
        monitor.watch(Set.of(SHUFFLED));
    }

    @Test
    void watermark_isTheSlowestWriter_onceItsRecordsAreConsumed() {
        commit(0, 1, 900);
        commit(1, 1, 300);
        endOffsets.put(SHUFFLED, 4L);
        assertThat(watermarkAfter(0)).isEqualTo(-1);

        queue.reset(4, 900);

        assertThat(watermarkAfter(1)).isEqualTo(300);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyOrEndedPartition_holdsTimeBackForExactlyTheIdleTime(boolean hadRecords) {
        commit(0, 1, 900);
        if (hadRecords) {
            commit(1, 1, 300);
        }
        watermarkAfter(0);

        assertThat(watermarkAfter(IDLE_MS - 100)).isEqualTo(hadRecords ? 300 : -1);
        assertThat(watermarkAfter(100)).isEqualTo(900);
    }

    @Test
    void writerThatHasNotBegunItsFill_holdsTimeBackWithoutUnreadInput() {
        monitor.awaitRows((task, saved) -> task.id().subtopology() == 0 && saved.equals(new OffsetValues()));
        commit(0, 1, 900);
        committed.put(source(1), new OffsetAndMetadata(1, CommittedTime.encode(800)));
        endOffsets.put(source(1), 1L);

        assertThat(watermarkAfter(5 * IDLE_MS)).isEqualTo(-1);

        commit(1, 1, 800);
        assertThat(watermarkAfter(10 * IDLE_MS)).isEqualTo(900);
    }

    @Test
    void idleWriterThatGetsInput_holdsTimeBackAgainUntilItCommits() {
        commit(0, 1, 900);
        watermarkAfter(0);
        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(900);

        commit(0, 2, 5_000);
        endOffsets.put(source(1), 1L);
        watermarkAfter(IDLE_MS);

        assertThat(watermarkAfter(60_000)).isEqualTo(900);
        commit(1, 1, 2_000);
        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(2_000);
    }

    @Test
    void handedRecords_endIdleness_althoughNoOffsetMoves() {
        commit(0, 1, 900);
        watermarkAfter(2 * IDLE_MS);
        watermark.passed();
        assertThat(watermark.watermark().idle()).isTrue();
        assertThat(watermark.isNewlyIdle()).isFalse();

        queue.setHandedRecords(3);
        watermarkAfter(100);
        assertThat(watermark.watermark().idle()).as("before their commit").isFalse();

        var saved = new OffsetValues();
        watermark.save(saved, true);
        committed.put(SHUFFLED, new OffsetAndMetadata(0, new CommittedTime(950, Map.of(), saved).encode()));
        watermarkAfter(2 * IDLE_MS);
        assertThat(watermark.isNewlyIdle())
                .as("so that their results are emitted")
                .isTrue();
    }

    @Test
    void silentWriterWithLiveButOlderInput_holdsTimeAtThatInput() {
        commit(0, 1, 900);
        watermarkAfter(0);
        var nothingWritten = new OffsetValues();
        new WriterProgress(0, -1, -1, 300, 0).save(SHUFFLED.topic(), nothingWritten);
        committed.put(source(1), new OffsetAndMetadata(5, new CommittedTime(300, Map.of(), nothingWritten).encode()));
        endOffsets.put(source(1), 5L);

        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(300);
        assertThat(watermarkAfter(100)).as("its input has stopped").isEqualTo(900);
    }

    @Test
    void largeBacklog_isSampledLessOften() {
        commit(0, 1, 900);
        commit(1, 1, 300);
        endOffsets.put(source(1), 1_000_000L);
        watermarkAfter(0);

        commit(1, 1, 600);

        assertThat(watermarkAfter(100)).isEqualTo(300);
        assertThat(watermarkAfter(400)).isEqualTo(600);
        commit(1, 2, 700);
        assertThat(watermarkAfter(100)).as("caught up").isEqualTo(700);
    }

    @ParameterizedTest
    @CsvSource({"127, 10", "255, 5", "1023, 2"})
    void manyPartitions_areSampledLessOften(int partitions, int perSecond) {
        sourcePartitions = partitions;
        layOutSources(partitions);

        assertThat(samplesDuring(1_000)).isEqualTo(perSecond);
    }

    @Test
    void throttledInstance_samplesOnceASecond() {
        isThrottled = true;

        assertThat(samplesDuring(1_000)).isOne();
    }

    @Test
    void progressThatNoResultWaitsFor_isSampledTwiceASecond() {
        Progress first = monitor.latest(clock.nowMs(), false);
        clock.advanceMs(499);
        assertThat(monitor.latest(clock.nowMs(), false)).isSameAs(first);
        clock.advanceMs(1);
        Progress second = monitor.latest(clock.nowMs(), false);
        assertThat(second).isNotSameAs(first);

        clock.advanceMs(100);

        assertThat(monitor.latest(clock.nowMs(), false)).isSameAs(second);
        assertThat(monitor.latest(clock.nowMs(), true)).as("for another task").isNotSameAs(second);
    }

    @ParameterizedTest
    @CsvSource({"false, false, 2", "true, false, 10", "false, true, 10"})
    void task_asksForFrequentSamples_onlyIfResultsWaitForThem(boolean suppresses, boolean punctuates, int perSecond) {
        monitor(suppresses);
        EventTime time = downstreamTime(new TaskTime());

        for (; clock.nowMs() < 1_000; clock.advanceMs(EventTime.POLL_INTERVAL_MS)) {
            time.poll(clock.nowMs(), punctuates);
        }

        assertThat(samples).isEqualTo(perSecond);
    }

    @Test
    void task_pollsHalfAsOften_onlyWhileTheApplicationIsIdle() {
        EventTime time = downstreamTime(new TaskTime());
        assertThat(time.untilPollMs()).isEqualTo(50);

        samplesDuring(2 * IDLE_MS);
        assertThat(time.untilPollMs()).isEqualTo(100);

        time.transactionOpened(clock.nowMs());
        assertThat(time.untilPollMs()).isEqualTo(50);
    }

    /** A suppressed result is due at 60 s, and the slower writer holds the time at 1 s. */
    @ParameterizedTest
    @CsvSource({"2000, 2000, 2", "59600, 2000, 10", "61000, 2000, 10", "2000, 61000, 10"})
    void heldResults_needFrequentSamples_onlyOnceARecordIsNearTheirTime(
            long writtenMs, long receivedMs, int perSecond) {

        dueMs = any -> 60_000;
        EventTime time = downstreamTime(new TaskTime());
        commit(0, 1, writtenMs);
        commit(1, 1, 1_000);
        endOffsets.put(source(1), 2L);
        time.poll(clock.nowMs(), false);
        operatorClock.observe(receivedMs);
        time.advance(((SharedClock) operatorClock)::advance, () -> {}, (node, timeMs) -> {});
        assertThat(operatorClock.timeMs()).isEqualTo(1_000);

        for (; clock.nowMs() < 1_000; clock.advanceMs(EventTime.POLL_INTERVAL_MS)) {
            time.poll(clock.nowMs(), false);
        }

        assertThat(samples).isEqualTo(perSecond);
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 1, true", "false, 0, 1, false", "true, 1, 1, false", "true, 0, 2, false"})
    void recordAheadOfTheWatermark_countsAsInOrder_unlessABacklogMayFollow(
            boolean isSampled, int queuedBehind, int tasksWithInput, boolean isInOrder) {
        var taskTime = new TaskTime();
        EventTime time = downstreamTime(taskTime);
        IntStream.range(0, tasksWithInput).forEach(partition -> endOffsets.put(source(partition), 1L));
        var next = new LogRecord(0, 300, null, null, LogRecord.NO_HEADERS);
        queue.add(new FetchedRecords(SHUFFLED, Collections.nCopies(queuedBehind, next), queuedBehind), Long.MAX_VALUE);
        if (isSampled) {
            time.poll(clock.nowMs(), false);
        }

        time.onRecord(900);

        assertThat(taskTime.inOrderTime()).isEqualTo(isInOrder ? 900 : TaskTime.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"100, true", "30000, false"})
    void status_namesATaskAsLagging_onlyAfterTwoOfItsCommitIntervals(long intervalMs, boolean isNamed) {
        commitIntervalMs = intervalMs;
        monitor(true);
        EventTime time = downstreamTime(new TaskTime());
        time.poll(clock.nowMs(), false);

        endOffsets.put(source(1), 1L);
        clock.advanceMs(10_000);
        time.poll(clock.nowMs(), false);

        assertThat(time.status(node -> node).laggingWriter().isPresent()).isEqualTo(isNamed);
    }

    @Test
    void newPartition_holdsTimeBackWithoutMovingItBackwards() {
        commit(0, 1, 900);
        commit(1, 1, 900);
        watermarkAfter(0);

        layOutSources(3);
        endOffsets.put(source(2), 1L);
        commit(0, 2, 5_000);
        commit(1, 2, 5_000);

        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(900);
    }

    @Test
    void partitionWithoutATask_holdsTimeBackUntilTheRebalanceThatItRequests() {
        commit(0, 1, 900);
        commit(1, 1, 900);
        watermarkAfter(0);

        sourcePartitions = 3;
        clock.advanceMs(IDLE_MS);
        commit(0, 2, 5_000);
        commit(1, 2, 5_000);

        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(900);
        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(900);
        assertThat(rebalances).isEqualTo(1);
        assertThat(monitor.refresh())
                .isGreaterThan(monitor.latest(clock.nowMs(), true).version());

        layOutSources(3);
        commit(2, 1, 2_000);
        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(2_000);
    }

    @Test
    void writerWithoutProgress_countsWithItsPartitionTime_andBecomesIdleBeforeAMarker() {
        commit(0, 1, 900);
        committed.put(source(1), new OffsetAndMetadata(5, new CommittedTime(300, Map.of()).encode()));
        endOffsets.put(source(1), 6L);

        assertThat(watermarkAfter(0)).isEqualTo(300);
        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(900);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedReadings_countAsNoSilence_andFailNoTask(boolean isRetriable) {
        commit(0, 1, 900);
        commit(1, 1, 300);
        watermarkAfter(0);
        failure = isRetriable ? new TimeoutException("no broker") : new GroupAuthorizationException("denied");
        assertThat(watermarkAfter(10 * IDLE_MS)).isEqualTo(300);
        assertThat(monitor.latest(clock.nowMs(), true).failure()).contains("group app: " + failure);

        failure = null;

        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(300);
        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(900);
    }

    @Test
    void slowRequest_countsAsNoSilence() {
        commit(0, 1, 900);
        commit(1, 1, 300);
        watermarkAfter(0);

        requestMs = 5 * IDLE_MS;

        assertThat(watermarkAfter(100)).isEqualTo(300);
        requestMs = 0;
        assertThat(watermarkAfter(IDLE_MS - 200)).isEqualTo(300);
        assertThat(watermarkAfter(100)).isEqualTo(900);
    }

    @Test
    void pauseOfTheInstance_countsAsLessThanTheIdleTime() {
        commit(0, 1, 900);
        commit(1, 1, 300);
        watermarkAfter(0);

        clock.advanceMs(60 * IDLE_MS);

        assertThat(watermarkAfter(0)).isEqualTo(300);
    }

    @Test
    void deletedTopicOfAnotherPipeline_delaysNothing() {
        monitor.watch(Set.of(new TopicPartition("other", 0)));
        deletedTopic = "other";
        commit(0, 1, 900);
        commit(1, 1, 300);

        assertThat(watermarkAfter(0)).isEqualTo(300);
        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(900);
    }

    @Test
    void unavailableSourcePartition_isNeverIdle_andIsAskedOnce() {
        commit(0, 1, 900);
        commit(1, 1, 300);
        unavailable = source(1);

        assertThat(watermarkAfter(10 * IDLE_MS)).isEqualTo(300);
        assertThat(requestsForUnavailable).isEqualTo(1);
        assertThat(monitor.latest(clock.nowMs(), true).topic(SHUFFLED.topic()).failure())
                .contains("topic in: no response for in-1");
    }

    @Test
    void busyWriter_completesAReading_whenItHasCommittedItsEndOffsets() {
        endOffsets.put(source(0), 5L);
        watermarkAfter(0);
        Reading first = monitor.latest(clock.nowMs(), true).reading();
        commit(0, 4, 900);
        endOffsets.put(source(0), 9L);
        watermarkAfter(100);
        assertThat(watermark.complete()).isSameAs(Reading.NONE);

        commit(0, 5, 900);
        endOffsets.put(source(0), 12L);
        watermarkAfter(100);

        assertThat(watermark.complete()).isSameAs(first);
    }

    @ParameterizedTest
    @CsvSource({"0, 12", "1, 120"})
    void silentApplication_isSampledEveryFiveSeconds_unlessInputIsUnread(long unread, int samplesPerMinute) {
        commit(0, 1, 900);
        endOffsets.put(source(1), unread);
        samplesDuring(60_000);

        assertThat(samplesDuring(60_000)).isEqualTo(samplesPerMinute);
    }

    @Test
    void localTransactionAfterASilence_restoresFrequentSamplesAtOnce() {
        EventTime time = downstreamTime(new TaskTime());
        samplesDuring(60_000);
        monitor.refresh();
        samplesDuring(1_000);

        commit(0, 1, 900);
        time.transactionOpened(clock.nowMs());

        assertThat(samplesDuring(1_000)).isEqualTo(10);
    }

    @Test
    void startOffsetOfAnUncommittedPartition_isReadOnlyIfItHasHadRecords() {
        samplesDuring(10_000);
        assertThat(startOffsetRequests).isZero();

        commit(0, 1, 900);
        endOffsets.put(source(1), 5L);
        samplesDuring(10_000);
        assertThat(watermarkAfter(IDLE_MS)).isEqualTo(-1);

        startOffsets.put(source(1), 5L);
        watermarkAfter(IDLE_MS);
        assertThat(watermarkAfter(IDLE_MS)).as("after retention").isEqualTo(900);
    }

    @Test
    void windowsWithoutARepartition_haveNoOffsetsRead() {
        var builder = new StreamsBuilder();
        TimeWindows windows = TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(1));
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()).withName("source"))
                .groupBy((key, value) -> value, Grouped.with("shuffle", Serdes.String(), Serdes.String()))
                .windowedBy(windows)
                .count();
        builder.stream("direct", Consumed.with(Serdes.String(), Serdes.String()).withName("direct"))
                .groupByKey()
                .windowedBy(windows)
                .count();
        monitor(builder);
        tasks = new ArrayList<>(tasks);
        tasks.add(new TaskSpec(
                new TaskId(2, 0), topology.subTopologies().get(2), Map.of(new TopicPartition("direct", 0), "direct")));

        watermarkAfter(0);

        assertThat(requestedPartitions).isEqualTo(Set.of(source(0), source(1), SHUFFLED));
    }

    @Test
    void closedTask_hasNoMoreOffsetsRead() {
        var other = Set.of(new TopicPartition("other", 0));
        EventTime time = downstreamTime(new TaskTime());
        monitor.watch(other);
        monitor.unwatch(other);
        monitor.refresh();
        assertThat(requestedPartitions).isEqualTo(Set.of(source(0), source(1), SHUFFLED));

        time.close();
        monitor.refresh();

        assertThat(samples).isEqualTo(1);
    }

    private int samplesDuring(long durationMs) {
        int before = samples;
        for (long endMs = clock.nowMs() + durationMs;
                clock.nowMs() < endMs;
                clock.advanceMs(EventTime.POLL_INTERVAL_MS)) {
            monitor.latest(clock.nowMs(), true);
        }
        return samples - before;
    }

    private EventTime downstreamTime(TaskTime taskTime) {
        TaskSpec reader = tasks.getLast();
        SubTopology subTopology = topology.subTopologies().get(1);
        queue.reset(0, TaskTime.UNKNOWN);
        var clocks = new OperatorClocks(subTopology);
        var time = new EventTime(reader.id(), reader.inputs(), List.of(queue), taskTime, clocks, monitor);
        time.rewind(new OffsetValues(), () -> {
            operatorClock = Iterables.getLast(clocks.nodes()).open("store", -1, -1, timeMs -> timeMs, () -> {});
            if (holdsResults) {
                operatorClock.holdsResultsUntil(dueMs);
            }
        });
        return time;
    }

    /** Lets time pass in steps of one sample interval, and returns the watermark of the repartition topic. */
    private long watermarkAfter(long elapsedMs) {
        long leftMs = elapsedMs;
        do {
            clock.advanceMs(Math.min(leftMs, UpstreamMonitor.INTERVAL_MS));
            leftMs -= UpstreamMonitor.INTERVAL_MS;
            Progress sample = monitor.latest(clock.nowMs(), true);
            watermark.update(sample, false);
            watermark.follow(sample, Watermark.UNKNOWN);
            watermark.apply();
        } while (leftMs > 0);
        return watermark.timeMs();
    }

    private void commit(int partition, long records, long timestamp) {
        var saved = new OffsetValues();
        new WriterProgress(records, timestamp, timestamp, timestamp, 0).save(SHUFFLED.topic(), saved);
        committed.put(
                source(partition),
                new OffsetAndMetadata(records, new CommittedTime(timestamp, Map.of(), saved).encode()));
        endOffsets.put(source(partition), records);
    }

    private void layOutSources(int partitions) {
        tasks = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            tasks.add(new TaskSpec(
                    new TaskId(0, partition), topology.subTopologies().get(0), Map.of(source(partition), "source")));
        }
        tasks.add(new TaskSpec(
                new TaskId(1, 0), topology.subTopologies().get(1), Map.of(SHUFFLED, "shuffle-repartition-source")));
    }

    private static TopicPartition source(int partition) {
        return new TopicPartition("in", partition);
    }

    private LogAdmin topics() {
        return Reflection.newProxy(LogAdmin.class, (proxy, method, arguments) -> {
            if (failure != null) {
                throw failure;
            }
            return switch (method.getName()) {
                case "lastCommittedOffsets" -> {
                    samples++;
                    clock.advanceMs(requestMs);
                    requestedPartitions = arguments[1];
                    yield committed;
                }
                case "partitionCounts" -> Map.of("in", sourcePartitions);
                case "requestOffsets" -> offsets((Collection<?>) arguments[0], (OffsetQuery) arguments[1]);
                default -> throw new UnsupportedOperationException(method.getName());
            };
        });
    }

    private Map<?, CompletableFuture<Long>> offsets(Collection<?> partitions, OffsetQuery query) {
        if (partitions.contains(new TopicPartition(deletedTopic, 0))) {
            throw new UnknownTopicOrPartitionException(deletedTopic);
        }
        boolean isStart = query.equals(OffsetQuery.START);
        startOffsetRequests += isStart ? 1 : 0;
        requestsForUnavailable += partitions.stream().anyMatch(partition -> partition.equals(unavailable)) ? 1 : 0;
        return Maps.toMap(
                partitions,
                partition -> partition.equals(unavailable)
                        ? new CompletableFuture<>()
                        : CompletableFuture.completedFuture(
                                (isStart ? startOffsets : endOffsets).getOrDefault(partition, 0L)));
    }
}
