package io.streamwright.transaction.committer;

import static io.streamwright.log.simulated.Partition.Availability.AVAILABLE;
import static io.streamwright.log.simulated.Partition.Availability.NO_LEADER;
import static io.streamwright.log.simulated.Partition.Availability.TOO_FEW_REPLICAS;
import static io.streamwright.transaction.committer.SteppedCommitters.TRANSACTION_TIMEOUT_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.errors.UnknownOutcomeException;
import io.streamwright.log.LogRecord;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.CommitterIds;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupCommitSupport.Writer;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.simulated.Network.Fault;
import io.streamwright.log.simulated.Network.Loss;
import io.streamwright.log.simulated.Network.Request;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Partition.Availability;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.SimulatedCluster;
import io.streamwright.log.simulated.Timeline;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.TaskWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Single situations of the committers, on a simulated cluster. */
class CommitterTest {
    private static final TopicPartition OUTPUT = new TopicPartition("out", 0);
    private static final TopicPartition SIDE = new TopicPartition("side", 0);

    @TempDir
    Path directory;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final Timeline time = cluster.timeline();

    @BeforeEach
    void createTopics() {
        Stream.of("in", "gone", "out", "side")
                .forEach(topic -> cluster.topics().create(new TopicSpec(topic, 64, Map.of())));
    }

    @Test
    void bundleTooLargeForTheTimeout_isHalved_andNoTaskIsToldToShrink() {
        SteppedCommitters instance = join(0);
        acceptOneRecordEvery(TRANSACTION_TIMEOUT_MS / 6);
        List<TaskWriter> writers =
                IntStream.range(0, 8).mapToObj(task -> sealed(instance, task)).toList();

        for (CompletableFuture<?> commit :
                writers.stream().map(CommitterTest::retried).toList()) {
            runUntil(commit::isDone, instance);
            assertThat(commit).isCompleted();
        }
        assertThat(committedValues(OUTPUT)).hasSize(8).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"40, false", "60, true"})
    void workerThatIsStillSealing_keepsTheBundleOpen_forALimitedTime(int tasks, boolean isSent) {
        SteppedCommitters instance = join(0);
        run(instance);
        var unusedWorker = instance.committers.attend(() -> {});

        for (int task = 0; task < tasks; task++) {
            var _ = sealed(instance, task).commit();
            long nextMs = time.elapsedMs() + 5;
            runUntil(() -> time.elapsedMs() >= nextMs, instance);
        }

        assertThat(cluster.partition(OUTPUT).recordCount() > 0).isEqualTo(isSent);
    }

    @Test
    void oneCommitTooLargeForTheTimeout_isToldToShrink_onlyAfterASecondAttempt() {
        SteppedCommitters instance = join(0);
        acceptOneRecordEvery(TRANSACTION_TIMEOUT_MS / 6);
        TaskWriter writer = sealed(instance, 0, "in", Collections.nCopies(8, OUTPUT));

        assertThat(failureOf(writer.commit(), instance)).isInstanceOf(TimeoutException.class);
        assertThat(failureOf(writer.commit(), instance))
                .isInstanceOf(TransactionAbortableException.class)
                .hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void partitionUnavailable_onlyItsWriterWaits_andIsNeverToldToShrink() {
        SteppedCommitters instance = join(0);
        set(SIDE, NO_LEADER);
        TaskWriter waiting = sealed(instance, 0, "in", List.of(OUTPUT, SIDE));
        CompletableFuture<?> first = waiting.commit();
        CompletableFuture<?> other = sealed(instance, 1).commit();

        runUntil(other::isDone, instance);
        assertThat(other).isCompleted();
        assertThat(first).isNotDone();
        int records = cluster.partition(OUTPUT).recordCount();

        assertThat(failureOf(first, instance)).isInstanceOf(TimeoutException.class);
        assertThat(failureOf(waiting.commit(), instance)).isInstanceOf(TimeoutException.class);
        assertThat(cluster.partition(OUTPUT).recordCount())
                .as("records that hold back readers")
                .isEqualTo(records);

        set(SIDE, AVAILABLE);
        runUntil(retried(waiting)::isDone, instance);
        assertThat(committedValues(OUTPUT)).containsExactly("1", "0");
    }

    @Test
    void partitionFallsSilentAfterOthersHaveResponded_theirCommitsWaitForOneStallLimit() {
        SteppedCommitters instance = join(0);
        run(instance);
        set(SIDE, NO_LEADER);
        long startMs = time.elapsedMs();

        var _ = sealed(instance, 0, "in", List.of(SIDE)).commit();
        runUntil(sealed(instance, 1).commit()::isDone, instance);

        long stallLimitMs = TRANSACTION_TIMEOUT_MS / 3;
        assertThat(time.elapsedMs() - startMs).isBetween(stallLimitMs, 2 * stallLimitMs - 1);
    }

    @Test
    void partitionUnavailableForAllCommits_theProducerIsKept() {
        SteppedCommitters instance = join(0);
        run(instance);
        set(OUTPUT, NO_LEADER);
        time.after(TRANSACTION_TIMEOUT_MS * 3 / 4, () -> set(OUTPUT, AVAILABLE));

        var both = CompletableFuture.allOf(
                sealed(instance, 0).commit(), sealed(instance, 1).commit());
        runUntil(both::isDone, instance);

        assertThat(both).isCompleted();
        assertThat(instance.client.writersOpened()).isEqualTo(SharedCommitters.MIN_COUNT);
    }

    @Test
    void partitionRecoversWhileAnotherFails_aCommitThatNeedsOnlyTheFirstIsNotHeldUp() {
        SteppedCommitters instance = join(0);
        run(instance);
        set(OUTPUT, NO_LEADER);
        TaskWriter recovering = sealed(instance, 1);
        TaskWriter failing = sealed(instance, 0, "in", List.of(OUTPUT, SIDE));
        CompletableFuture<?> timedOut = recovering.commit();
        var _ = failing.commit();
        assertThat(failureOf(timedOut, instance)).isInstanceOf(TimeoutException.class);

        set(OUTPUT, AVAILABLE);
        set(SIDE, NO_LEADER);
        CompletableFuture<?> recovered = recovering.commit();
        CompletableFuture<?> failed = failing.commit();
        runUntil(recovered::isDone, instance);

        assertThat(recovered).isCompleted();
        assertThat(failed).isNotDone();
        assertThat(failureOf(failed, instance)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void somePartitionIsSlowInEveryTransaction_theBundleIsGivenUpOnce() {
        SteppedCommitters instance = join(0);
        run(instance);
        cluster.throttle((isLastPartition, ageMs) -> !isLastPartition || ageMs >= TRANSACTION_TIMEOUT_MS / 2);

        var all = CompletableFuture.allOf(IntStream.range(0, 8)
                .mapToObj(task -> sealed(instance, task, "in", List.of(new TopicPartition("out", task))))
                .map(TaskWriter::commit)
                .toArray(CompletableFuture<?>[]::new));
        runUntil(all::isDone, instance);

        assertThat(all).isCompleted();
        assertThat(instance.client.writersOpened()).isEqualTo(SharedCommitters.MIN_COUNT + 1);
    }

    @Test
    void brokerThrottlesTheProducer_noRecordIsSentTwice() {
        long throttleMs = TRANSACTION_TIMEOUT_MS / 2;
        SteppedCommitters instance =
                joinWithWriters((method, arguments, call) -> method.equals("throttleTimeMs") ? throttleMs : call.get());
        run(instance);
        cluster.throttle((isLastPartition, ageMs) -> !isLastPartition || ageMs >= throttleMs);

        CompletableFuture<?> commit =
                sealed(instance, 0, "in", List.of(OUTPUT, SIDE)).commit();
        runUntil(commit::isDone, instance);

        assertThat(commit).isCompleted();
        assertThat(cluster.partition(OUTPUT).recordCount()).isOne();
    }

    @Test
    void transactionFailsWhileItsOffsetsAreSent_anotherTaskDoesNotCommitThem() {
        SteppedCommitters instance = join(0);
        cluster.reject(Request.OFFSETS, transaction -> transaction.partitions().contains(SIDE));
        assertThat(failureOf(sealed(instance, 0, "in", List.of(SIDE)).commit(), instance))
                .isInstanceOf(TransactionAbortableException.class);
        run(instance);

        runUntil(sealed(instance, 1).commit()::isDone, instance);
        run(instance);

        assertThat(cluster.committedOffsets("app")).containsOnlyKeys(new TopicPartition("in", 1));
    }

    @Test
    void inputDeleted_onlyItsTaskIsTold() {
        SteppedCommitters instance = join(0);
        cluster.topics().delete("gone");
        CompletableFuture<?> orphan =
                sealed(instance, 0, "gone", List.of(OUTPUT)).commit();
        CompletableFuture<?> other = sealed(instance, 1).commit();

        assertThat(failureOf(orphan, instance)).isInstanceOf(UnknownTopicOrPartitionException.class);
        runUntil(other::isDone, instance);

        assertThat(other).isCompleted();
        assertThat(committedValues(OUTPUT)).containsExactly("1");
    }

    @Test
    void instanceDropsOutWithAnOpenTransaction_anotherEndsItBeforeTheTimeout() {
        SteppedCommitters victim = join(0);
        SteppedCommitters survivor = join(1);
        run(victim, survivor);
        var _ = sealed(victim, 0).commit();
        runUntil(() -> !isStable(), victim);
        long killedMs = time.elapsedMs();

        victim.client.close();
        cluster.expel("app", "instance0");
        runUntil(this::isStable, survivor);

        assertThat(time.elapsedMs() - killedMs).isLessThan(TRANSACTION_TIMEOUT_MS / 2);
    }

    @Test
    void previousOwnerWithItsOwnIdLacksACommitMarker_theTaskOpens_andTheMarkerIsWrittenLater() {
        SteppedCommitters instance = join(0);
        Duration timeout = Duration.ofMillis(TRANSACTION_TIMEOUT_MS);
        TransactionalWriter previous =
                cluster.connect("previous").openWriter(new WriterOptions("app-0_0", timeout, timeout));
        previous.begin();
        previous.append(OUTPUT, 0, null, "committed".getBytes(UTF_8), LogRecord.NO_HEADERS);
        runUntil(previous.flush()::isDone);
        set(OUTPUT, Availability.SKIPS_MARKERS);
        runUntil(previous.commit()::isDone);
        run(instance);
        TaskWriter next = instance.committers.writerFor(new TaskId(0, 0), WriterLoad.UNKNOWN);
        Set<TopicPartition> inputs = Set.of(new TopicPartition("in", 0));

        CompletableFuture<?> opened = next.open(inputs);
        runUntil(opened::isDone, instance);
        assertThat(opened).isCompleted();

        set(OUTPUT, AVAILABLE);
        run(instance);
        assertThat(cluster.partition(OUTPUT).read(0, 10).records()).hasSize(1);
    }

    @Test
    void memberHasJoinedARebalance_recordsAreWrittenOnlyOnceTheOffsetsAreAccepted() {
        SteppedCommitters instance = joinWithDelays(Optional::empty);
        run(instance);
        cluster.offsetsPartition().become(NO_LEADER);

        CompletableFuture<?> commit = sealed(instance, 0).commit();
        run(instance);
        assertThat(cluster.partition(OUTPUT).recordCount()).isZero();

        cluster.offsetsPartition().become(AVAILABLE);
        runUntil(commit::isDone, instance);
        assertThat(commit).isCompleted();
        run(instance);
        assertThat(committedValues(OUTPUT)).containsExactly("0");
    }

    @Test
    void transactionIsWriting_delaysARebalanceUntilItsOffsetsAreAccepted() {
        var isDelayed = new AtomicBoolean();
        SteppedCommitters instance = joinWithDelays(() -> {
            isDelayed.set(true);
            return Optional.of(() -> isDelayed.set(false));
        });
        run(instance);
        cluster.offsetsPartition().become(NO_LEADER);

        CompletableFuture<?> commit = sealed(instance, 0).commit();
        runUntil(() -> cluster.partition(OUTPUT).recordCount() > 0, instance);
        assertThat(isDelayed).isTrue();

        cluster.offsetsPartition().become(AVAILABLE);
        runUntil(() -> !isDelayed.get(), instance);
        assertThat(commit).isNotDone();
    }

    @Test
    void noTrouble_onlyTwoCommittersOpenAProducer() {
        SteppedCommitters instance = join(0);

        for (int task = 0; task < 8; task++) {
            runUntil(sealed(instance, task).commit()::isDone, instance);
        }

        assertThat(instance.client.writersOpened()).isEqualTo(2);
        assertThat(instance.committers.mayHoldBackOutput()).isFalse();
    }

    @Test
    void partitionStalls_allCommittersOpenAProducer() {
        SteppedCommitters instance = join(0);
        run(instance);
        set(OUTPUT, NO_LEADER);

        CompletableFuture<?> commit = sealed(instance, 0).commit();
        run(instance);

        assertThat(commit).isNotDone();
        assertThat(instance.client.writersOpened()).isEqualTo(SharedCommitters.MIN_COUNT);
        assertThat(instance.committers.mayHoldBackOutput()).isFalse();
    }

    @ParameterizedTest(name = "describesTransactions={0}")
    @CsvSource({"true", "false"})
    void crashLeftATransactionOfACommitterWithoutAProducer_aRestartEndsIt(boolean describesTransactions) {
        Duration timeout = Duration.ofMinutes(1);
        String id = CommitterIds.prefix("app", "instance") + (SharedCommitters.MIN_COUNT - 1);
        TransactionalWriter crashed = cluster.connect("crashed").openWriter(new WriterOptions(id, timeout, timeout));
        crashed.begin();
        crashed.append(OUTPUT, 0, null, "aborted".getBytes(UTF_8), LogRecord.NO_HEADERS);
        runUntil(crashed.flush()::isDone);

        SteppedCommitters instance = joinWith(support -> Proxies.around(
                GroupCommitSupport.class,
                support,
                (method, arguments, call) ->
                        describesTransactions || !method.equals("settle") ? call.get() : Map.of()));
        assertThat(instance.committers.mayHoldBackOutput()).isTrue();
        runUntil(sealed(instance, 0).commit()::isDone, instance);
        run(instance);

        assertThat(cluster.partition(OUTPUT).read(0, 10).records()).hasSize(1);
        assertThat(instance.client.writersOpened()).isEqualTo(2);
        assertThat(instance.committers.mayHoldBackOutput()).isFalse();
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns it to the committer
    void writerAsksToCommitWhileTheTransactionIsGivenUp_isRefused() {
        var mayCommit = new AtomicReference<BooleanSupplier>();
        var decision = new CompletableFuture<Boolean>();
        var asking = new Thread(() -> decision.complete(mayCommit.get().getAsBoolean()));
        SteppedCommitters instance = joinWithWriters((method, arguments, call) -> {
            if (method.equals("commitIf") && mayCommit.compareAndSet(null, (BooleanSupplier) arguments[0])) {
                return new CompletableFuture<>();
            }
            if (method.equals("throttleTimeMs")) { // the committer has found the transaction expired
                asking.start();
                while (asking.isAlive() && asking.getState() != Thread.State.BLOCKED) {
                    Thread.onSpinWait();
                }
            }
            return call.get();
        });

        CompletableFuture<?> commit = retried(sealed(instance, 0));
        runUntil(commit::isDone, instance);
        Uninterruptibles.joinUninterruptibly(asking);

        assertThat(decision).isCompletedWithValue(false);
        assertThat(commit).isCompleted();
        assertThat(committedValues(OUTPUT)).containsExactly("0");
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the proxy returns it to the committer
    void commitIsDecidedDuringALookupOfItsInputs_doesNotWaitForIt_andOutlivesItsFailure() {
        var lookingUp = new AtomicBoolean();
        var isDecided = new AtomicBoolean();
        var mayCommit = new AtomicReference<BooleanSupplier>();
        var reply = new CompletableFuture<CommitResult>();
        SteppedCommitters instance = joinWith(
                writersWith((method, arguments, call) -> {
                    if (!method.equals("commitIf")) {
                        return method.equals("unacknowledged") ? Map.of() : call.get();
                    }
                    mayCommit.set((BooleanSupplier) arguments[0]);
                    return reply.copy();
                }),
                topics -> Proxies.around(LogAdmin.class, topics, (method, arguments, call) -> {
                    var asking = new Thread(() -> isDecided.set(mayCommit.get().getAsBoolean()));
                    asking.start();
                    while (asking.isAlive() && asking.getState() != Thread.State.BLOCKED) {
                        Thread.onSpinWait();
                    }
                    lookingUp.set(true);
                    throw new TimeoutException("no response to " + method);
                }));

        CompletableFuture<?> commit = sealed(instance, 0).commit();
        runUntil(lookingUp::get, instance);
        assertThat(isDecided).isTrue();
        reply.complete(CommitResult.NOTHING_WRITTEN);
        runUntil(commit::isDone, instance);

        assertThat(commit).isCompleted();
    }

    @Test
    void producerOfASpareIdIsDiscarded_itsLateRequestOpensNoTransaction() {
        SteppedCommitters instance = join(0);
        run(instance);
        set(SIDE, TOO_FEW_REPLICAS);
        CompletableFuture<?> parking = retried(sealed(instance, 0, "in", List.of(OUTPUT, SIDE)));
        run(instance);
        set(SIDE, AVAILABLE);
        runUntil(parking::isDone, instance);
        run(instance);
        long lateMs = TRANSACTION_TIMEOUT_MS + 500;
        cluster.network().onNext(Request.PRODUCE, sent -> new Fault(Loss.NOTHING, lateMs, 0));

        runUntil(retried(sealed(instance, 1))::isDone, instance);
        run(instance);

        Partition output = cluster.partition(OUTPUT);
        assertThat(output.stableOffset()).isEqualTo(output.endOffset());
    }

    @Test
    void commitIsDecidedButUnanswered_isNotSentAgain_andItsOutcomeIsUnknown() {
        SteppedCommitters instance = joinWithWriters((method, arguments, call) -> {
            Object result = call.get();
            return method.equals("commit") ? new CompletableFuture<>() : result;
        });
        TaskWriter writer = sealed(instance, 0);

        assertThat(failureOf(writer.commit(), instance)).isInstanceOf(TimeoutException.class);

        assertThat(failureOf(writer.commit(), instance)).isInstanceOf(UnknownOutcomeException.class);
        assertThat(failureOf(writer.abort(), instance)).hasCauseInstanceOf(UnknownOutcomeException.class);
        run(instance);
        assertThat(committedValues(OUTPUT)).containsExactly("0");
    }

    @Test
    void commitAndThenAbortFailAsAbortable_theOutcomeIsUnknown() {
        SteppedCommitters instance =
                joinWithWriters((method, arguments, call) -> method.equals("commit") || method.equals("abort")
                        ? CompletableFuture.failedFuture(new TransactionAbortableException(method))
                        : call.get());

        assertThat(failureOf(sealed(instance, 0).commit(), instance))
                .isInstanceOf(UnknownOutcomeException.class)
                .hasRootCauseMessage("abort");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitAndThenAbortFail_theErrorOfTheCommitIsKept(boolean isFenced) {
        var ofCommit = new TransactionAbortableException("commit");
        RuntimeException ofAbort =
                isFenced ? new ProducerFencedException("abort") : new TransactionAbortableException("abort");
        SteppedCommitters instance = joinWithWriters((method, arguments, call) -> switch (method) {
            case "commit" -> CompletableFuture.failedFuture(ofCommit);
            case "abort" -> CompletableFuture.failedFuture(ofAbort);
            default -> call.get();
        });

        assertThat(failureOf(sealed(instance, 0).commit(), instance)).hasSuppressedException(ofCommit);
    }

    @Test
    void repeatedCommitGetsNoResponse_theTimeoutHasTheFirstErrorAsItsCause() {
        var first = new ConcurrentTransactionsException("busy");
        var replies = List.of(CompletableFuture.failedFuture(first), new CompletableFuture<>())
                .iterator();
        SteppedCommitters instance =
                joinWithWriters((method, arguments, call) -> method.equals("commit") ? replies.next() : call.get());
        TaskWriter writer = sealed(instance, 0);

        assertThat(failureOf(writer.commit(), instance)).isSameAs(first);
        assertThat(failureOf(writer.commit(), instance))
                .isInstanceOf(TimeoutException.class)
                .hasCause(first);
    }

    @Test
    void commitIsWithdrawnWhileItsRecordsAreWritten_theOthersOfItsBundleAreSentAgain() {
        SteppedCommitters instance = join(0);
        run(instance);
        cluster.offsetsPartition().become(NO_LEADER);
        CompletableFuture<?> other = sealed(instance, 0).commit();
        TaskWriter withdrawing = sealed(instance, 1);
        var _ = withdrawing.commit();
        runUntil(() -> cluster.partition(OUTPUT).recordCount() == 2, instance);

        assertThat(withdrawing.abort()).isCompleted();
        cluster.offsetsPartition().become(AVAILABLE);
        runUntil(other::isDone, instance);

        assertThat(other).isCompleted();
        assertThat(committedValues(OUTPUT)).containsExactly("0");
    }

    private SteppedCommitters joinWithWriters(Proxies.Interceptor calls) {
        return joinWith(writersWith(calls));
    }

    private static UnaryOperator<GroupCommitSupport> writersWith(Proxies.Interceptor calls) {
        UnaryOperator<Writer> change = writer -> Proxies.around(Writer.class, writer, calls);
        return support -> Proxies.mapping(GroupCommitSupport.class, support, "openSharedWriter", change);
    }

    private SteppedCommitters joinWith(UnaryOperator<GroupCommitSupport> supports) {
        return joinWith(supports, topics -> topics);
    }

    private SteppedCommitters joinWith(UnaryOperator<GroupCommitSupport> supports, UnaryOperator<LogAdmin> topics) {
        var instance = new SteppedCommitters(cluster, "instance", directory, member -> member, supports, topics);
        runUntil(cluster::isGroupStable);
        return instance;
    }

    private SteppedCommitters joinWithDelays(Supplier<Optional<Runnable>> delays) {
        var instance = new SteppedCommitters(
                cluster,
                "instance",
                directory,
                member -> Proxies.around(
                        GroupMembership.class,
                        member,
                        (method, arguments, call) -> method.equals("delayRebalance") ? delays.get() : call.get()),
                support -> support,
                topics -> topics);
        runUntil(cluster::isGroupStable);
        return instance;
    }

    private boolean isStable() {
        try {
            return cluster.topics()
                    .committedOffsets("app", List.of(new TopicPartition("in", 0)))
                    .isEmpty();
        } catch (UnstableOffsetCommitException pending) {
            return false;
        }
    }

    private SteppedCommitters join(int number) {
        var instance = new SteppedCommitters(cluster, "instance" + number, directory);
        runUntil(cluster::isGroupStable);
        return instance;
    }

    private void acceptOneRecordEvery(long intervalMs) {
        var nextMs = new AtomicLong();
        cluster.throttle((isLastPartition, ageMs) -> {
            boolean accepts = time.elapsedMs() >= nextMs.get();
            if (accepts) {
                nextMs.set(time.elapsedMs() + intervalMs);
            }
            return accepts;
        });
    }

    private void set(TopicPartition partition, Availability availability) {
        cluster.partition(partition).become(availability);
    }

    private List<String> committedValues(TopicPartition name) {
        Partition partition = cluster.partition(name);
        return partition.committed(0, partition.endOffset()).stream()
                .map(record -> new String(record.value(), UTF_8))
                .toList();
    }

    private static TaskWriter sealed(SteppedCommitters instance, int task) {
        return sealed(instance, task, "in", List.of(OUTPUT));
    }

    private static TaskWriter sealed(SteppedCommitters instance, int task, String input, List<TopicPartition> outputs) {
        TaskWriter writer = instance.committers.writerFor(new TaskId(0, task), WriterLoad.UNKNOWN);
        byte[] value = Integer.toString(task).getBytes(UTF_8);
        outputs.forEach(output -> writer.append(output, 0, null, value, LogRecord.NO_HEADERS));
        writer.seal(Map.of(new TopicPartition(input, task), new OffsetAndMetadata(1)), true);
        return writer;
    }

    private Throwable failureOf(CompletableFuture<?> commit, SteppedCommitters instance) {
        runUntil(commit::isDone, instance);
        assertThat(commit).isCompletedExceptionally();
        return commit.handle((result, failure) -> failure).join();
    }

    /** Commits, and repeats that after retriable errors as the default handler does. */
    private static CompletableFuture<CommitResult> retried(TaskWriter writer) {
        return writer.commit()
                .exceptionallyCompose(error ->
                        error instanceof TimeoutException ? retried(writer) : CompletableFuture.failedFuture(error));
    }

    private void run(SteppedCommitters... instances) {
        long endMs = time.elapsedMs() + 1_000;
        runUntil(() -> time.elapsedMs() >= endMs, instances);
    }

    private void runUntil(BooleanSupplier done, SteppedCommitters... instances) {
        while (!done.getAsBoolean()) {
            assertThat(time.elapsedMs()).as("simulated time").isLessThan(60_000);
            time.advance(1);
            cluster.step();
            Arrays.stream(instances).forEach(SteppedCommitters::step);
        }
    }
}
