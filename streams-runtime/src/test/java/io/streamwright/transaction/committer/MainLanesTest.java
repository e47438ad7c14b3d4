package io.streamwright.transaction.committer;

import static io.streamwright.log.simulated.Partition.Availability.AVAILABLE;
import static io.streamwright.log.simulated.Partition.Availability.NO_LEADER;
import static io.streamwright.transaction.committer.SteppedCommitters.TRANSACTION_TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommitterIds;
import io.streamwright.log.client.CompressorSize;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.log.simulated.Timeline;
import io.streamwright.loop.MemoryBudget;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Eight workers on a simulated cluster, where appending a record takes a millisecond. Task n belongs to worker n modulo eight. */
class MainLanesTest {
    private static final int WORKERS = 8;
    private static final int HEAVY = 60;

    @TempDir
    Path directory;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final Timeline time = cluster.timeline();
    private final List<Gathering.Attendee> workers = new ArrayList<>();
    private int transactions;
    private SteppedCommitters instance;

    @BeforeEach
    void createTopics() {
        Stream.of("in", "out", "side").forEach(topic -> cluster.topics().create(new TopicSpec(topic, 64, Map.of())));
        cluster.slowDownAppends(1);
        cluster.beforeEachCommit(transaction -> transactions++);
    }

    @Test
    void lightLoad_hasOneTransactionAndTwoProducers() {
        start();

        assertThat(transactionsOf(worker -> 5)).isOne();
        assertThat(instance.client.writersOpened()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"12, 2", "25, 4", "60, 8", "150, 8"})
    void heavierLoad_hasMoreLanes_upToOneForEachWorker(int records, int lanes) {
        start();

        assertThat(transactionsOf(worker -> records)).isEqualTo(lanes);
        assertThat(transactionsOf(worker -> records)).isEqualTo(lanes);
        assertThat(instance.client.writersOpened()).isEqualTo(lanes + 1);
    }

    @Test
    void twoBusyWorkers_getALaneEach_whichTheOthersShare() {
        start();

        assertThat(transactionsOf(worker -> worker % 4 == 0 ? HEAVY : 0)).isEqualTo(2);
    }

    @Test
    void loadFalls_theLanesBecomeOne() {
        start();
        transactionsOf(worker -> HEAVY);

        transactionsOf(worker -> 1);

        assertThat(transactionsOf(worker -> 1)).isOne();
    }

    @Test
    void transactionOfOneLane_holdsBackOnlyItsOwnWorker() {
        start();
        transactionsOf(worker -> HEAVY);

        var _ = sealed(3, "out", HEAVY).commit();
        runUntil(workers.get(3)::mustWait);

        assertThat(workers).filteredOn(Gathering.Attendee::mustWait).containsExactly(workers.get(3));
    }

    @Test
    void workerWithMoreThanATenthOfTheTimeout_sendsItInSeveralTransactions() {
        start();
        transactions = 0;

        commitAll(Stream.of(sealed(0, "out", 150), sealed(WORKERS, "out", 150)));

        assertThat(transactions).isEqualTo(2);
    }

    @Test
    void partitionStallsEveryLane_theOtherTasksOfTheirWorkersDoNotWaitForTheTimeout() {
        start();
        transactionsOf(worker -> HEAVY);
        cluster.partition(new TopicPartition("side", 0)).become(NO_LEADER);
        long startMs = time.elapsedMs();
        List<CompletableFuture<?>> stalled = IntStream.range(0, WORKERS)
                .<CompletableFuture<?>>mapToObj(
                        task -> sealed(task, "side", HEAVY).commit())
                .toList();
        runUntil(() -> workers.stream().allMatch(Gathering.Attendee::mustWait));

        commitAll(IntStream.range(WORKERS, 2 * WORKERS).mapToObj(task -> sealed(task, "out", 1)));

        assertThat(time.elapsedMs() - startMs).isLessThan(TRANSACTION_TIMEOUT_MS / 2);
        assertThat(stalled).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void oneMoreWorker_closesNoProducer() {
        instance = new SteppedCommitters(cluster, "instance", directory);
        workers.add(instance.committers.attend(() -> {}));
        runUntil(cluster::isGroupStable);
        commitAll(Stream.of(sealed(0, "out", 1)));

        workers.add(instance.committers.attend(() -> {}));
        commitAll(Stream.of(sealed(0, "out", 1)));

        assertThat(instance.client.writersOpened()).isEqualTo(2);
    }

    @Test
    void rebalanceBeginsDuringALongAppend_theOffsetsGoBeforeTheRemainingRecords() {
        var isWriting = new boolean[1];
        start(member -> Proxies.around(GroupMembership.class, member, (method, arguments, call) -> {
            boolean hasJoined = method.equals("delayRebalance") && isWriting[0];
            isWriting[0] |= method.equals("delayRebalance");
            return hasJoined ? Optional.empty() : call.get();
        }));
        Partition side = cluster.partition(new TopicPartition("side", 0));
        isWriting[0] = false;
        cluster.offsetsPartition().become(NO_LEADER);

        CompletableFuture<?> commit = sealed(0, "side", 180).commit();
        long endMs = time.elapsedMs() + 200;
        runUntil(() -> time.elapsedMs() >= endMs);
        assertThat(side.recordCount()).isZero();
        cluster.offsetsPartition().become(AVAILABLE);
        runUntil(commit::isDone);

        assertThat(commit).isCompleted();
        assertThat(side.recordCount()).isEqualTo(180);
    }

    @ParameterizedTest(name = "describesTransactions={0}, failedFences={1}")
    @CsvSource({"true, 0", "false, 0", "false, 2"})
    void crashLeftATransactionUnderEveryId_aRestartWithOneWorkerEndsThem(
            boolean describesTransactions, int failedFences) {
        var fences = new AtomicInteger();
        var output = new TopicPartition("out", 0);
        for (int number = 0; number < CommitterSettings.SHARED_IDS; number++) {
            Duration timeout = Duration.ofMinutes(1);
            TransactionalWriter crashed = cluster.connect("crashed")
                    .openWriter(new WriterOptions(CommitterIds.prefix("app", "instance") + number, timeout, timeout));
            crashed.begin();
            crashed.append(output, 0, null, new byte[1], LogRecord.NO_HEADERS);
            runUntil(crashed.flush()::isDone);
        }

        instance = new SteppedCommitters(
                cluster,
                "instance",
                directory,
                member -> member,
                support -> Proxies.around(GroupCommitSupport.class, support, (method, arguments, call) -> {
                    if (method.equals("fence") && fences.incrementAndGet() <= failedFences) {
                        throw new TimeoutException("no response");
                    }
                    return describesTransactions || !method.equals("settle") ? call.get() : Map.of();
                }),
                topics -> topics);
        runUntil(() -> !cluster.hasOpenTransactions());

        assertThat(cluster.partition(output).read(0, 200).records()).isEmpty();
    }

    @Test
    void oneIdOfAnEarlierRunCannotBeFenced_mostOthersAre() {
        String unreachable = CommitterIds.prefix("app", "instance") + 10;
        Set<Object> fenced = new HashSet<>();
        ParkedIds ids = idsWithFences(some -> {
            if (some.contains(unreachable)) {
                throw new TimeoutException("no response");
            }
            fenced.addAll(some);
        });
        ids.sequence(0, () -> 1).closeTransactions();

        long _ = ids.step(time.monotonicMs());

        assertThat(fenced).hasSizeGreaterThan(CommitterSettings.SHARED_IDS * 3 / 4);
    }

    @Test
    void laneOpensWhileTheIdsOfAnEarlierRunAreFencedAgain_itTakesAnotherThatTheNextRunEnds() {
        List<ProducerSource> lanes = new ArrayList<>();
        List<Set<?>> fenced = new ArrayList<>();
        ParkedIds ids = idsWithFences(some -> {
            fenced.add(some);
            if (fenced.size() == 1) {
                throw new TimeoutException("no response");
            }
            if (fenced.size() == 2) {
                lanes.get(2).open().close();
            }
        });
        IntStream.range(0, 3).forEach(committer -> lanes.add(ids.sequence(committer, () -> 3)));
        lanes.get(0).closeTransactions();

        long _ = ids.step(time.monotonicMs());

        String taken = lanes.get(2).toString();
        assertThat(taken)
                .isIn(IntStream.range(0, CommitterSettings.SHARED_IDS)
                        .mapToObj(number -> CommitterIds.prefix("app", "instance") + number)
                        .toList());
        assertThat(fenced.subList(1, fenced.size())).isNotEmpty().noneMatch(some -> some.contains(taken));
    }

    private ParkedIds idsWithFences(Consumer<Set<?>> beforeFence) {
        var member = new SteppedCommitters(
                cluster,
                "instance",
                directory,
                any -> any,
                support -> Proxies.around(GroupCommitSupport.class, support, (method, arguments, call) -> {
                    if (method.equals("fence")) {
                        beforeFence.accept((Set<?>) arguments[0]);
                    }
                    return call.get();
                }),
                topics -> topics);
        var queue = new CommitQueue(
                Gathering::new, new AppendCost(), MainLanes.Limits.UNDIVIDED, time::monotonicMs, List.of());
        return new ParkedIds(member.resources, "instance", WriterLoad.UNKNOWN, queue, () -> {});
    }

    @ParameterizedTest(name = "heap={0} MiB")
    @CsvSource({"128, 1, 4", "256, 7, 10", "1024, 29, 64", "16384, 29, 1024"})
    void lanesAndTheirBuffers_stayWithinTheMemory(long heap, int lanes, long bufferMebibytes) {
        CommitCapacity capacity =
                CommitCapacity.of(16, new MemoryBudget(OptionalLong.empty(), heap << 20), CompressorSize.NONE);

        assertThat(capacity.maxLanes()).isEqualTo(lanes);
        assertThat(capacity.maxBufferBytes() >> 20).isEqualTo(bufferMebibytes);
    }

    @ParameterizedTest(name = "{0}, limit={1} MiB, heap={2} MiB")
    @CsvSource({
        "none, 1024, 256, 7",
        "lz4, 1024, 256, 4",
        "zstd, 1024, 256, 3",
        "zstd, 1280, 1024, 1",
        "gzip, 1792, 1024, 13",
        "zstd, 8192, 4096, 29"
    })
    void compressorsOfAllLanes_stayWithinTheContainer(String compression, long limit, long heap, int lanes) {
        var memory = new MemoryBudget(OptionalLong.of(limit << 20), heap << 20);

        CommitCapacity capacity =
                CommitCapacity.of(16, memory, CompressorSize.of(compression).times(64));

        assertThat(capacity.maxLanes()).isEqualTo(lanes);
    }

    private void start() {
        start(member -> member);
    }

    /** Starts with one planned worker, as if the others were added later, and lets the committers measure their appends. */
    private void start(UnaryOperator<GroupMembership> members) {
        instance = new SteppedCommitters(cluster, "instance", directory, members, support -> support, topics -> topics);
        for (int worker = 0; worker < WORKERS; worker++) {
            workers.add(instance.committers.attend(() -> {}));
        }
        for (int task = 0; task < 2 * WORKERS; task++) {
            workers.get(task % WORKERS).add(new TaskId(0, task));
        }
        runUntil(cluster::isGroupStable);
        for (int round = 0; round < 16; round++) {
            transactionsOf(worker -> 3);
        }
    }

    /** Lets each worker commit so many records, and returns the number of transactions. */
    private int transactionsOf(IntUnaryOperator records) {
        transactions = 0;
        commitAll(IntStream.range(0, WORKERS)
                .filter(worker -> records.applyAsInt(worker) > 0)
                .mapToObj(worker -> sealed(worker, "out", records.applyAsInt(worker))));
        return transactions;
    }

    private void commitAll(Stream<TaskWriter> writers) {
        var all = CompletableFuture.allOf(writers.map(TaskWriter::commit).toArray(CompletableFuture<?>[]::new));
        runUntil(all::isDone);
        assertThat(all).isCompleted();
    }

    private TaskWriter sealed(int task, String topic, int records) {
        TaskWriter writer = instance.committers.writerFor(new TaskId(0, task), WriterLoad.UNKNOWN);
        for (int record = 0; record < records; record++) {
            writer.append(new TopicPartition(topic, 0), 0, null, new byte[1], LogRecord.NO_HEADERS);
        }
        writer.seal(Map.of(new TopicPartition("in", task), new OffsetAndMetadata(1)), true);
        return writer;
    }

    private void runUntil(BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            assertThat(time.elapsedMs()).as("simulated time").isLessThan(30_000);
            time.advance(1);
            cluster.step();
            workers.forEach(Gathering.Attendee::responded);
            if (instance != null) {
                instance.step();
            }
        }
    }
}
