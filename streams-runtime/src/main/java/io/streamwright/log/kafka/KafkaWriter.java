package io.streamwright.log.kafka;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.errors.ProducerUnusableException;
import io.streamwright.errors.UnknownOutcomeException;
import io.streamwright.log.client.BatchRejectedException;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.RecordRejectedException;
import io.streamwright.log.client.WriterCallOrder;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.log.kafka.access.AclFailures;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes transactions with a dedicated producer.
 *
 * <p>Blocking transactional calls run in order on another thread. The producer's transaction begins lazily, with the
 * first record or offset.
 *
 * <p>Brokers report a timed-out transaction in three ways, one of which is fatal to the producer. The writer therefore
 * tracks the age itself, from just before the first record, and never tries to commit an expired transaction.
 *
 * <p>Each transaction is confined to one thread; another thread may begin the next.
 */
final class KafkaWriter implements GroupCommitSupport.Writer {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaWriter.class);

    private final Producer<byte[], byte[]> producer;
    private final AclFailures acls;
    private final RecordChecks checks;
    private final @Nullable SendWindow window;
    private final SendWindow recordWindow;
    private final OffsetLimits offsetLimits;
    private final Executor blockingCalls;
    private final Executor inOrder;
    private final TransactionEnds ends;
    private final MissingMarkers markers;
    private final StableOffsets stableOffsets;
    private final WriterOptions options;
    private final WriterOptions.Completion completion;
    private final long timeoutNanos;
    private final Clock clock;
    private final String transactionalId;
    private final WriterCallOrder<OpenTransaction> order;
    private final CountDownLatch producerClosed = new CountDownLatch(1);

    private OpenTransaction latest = new OpenTransaction();

    /** Whether {@link #trySettle} has succeeded since the producer's last transaction. */
    private boolean isSettled;
    /** Whether the producer may be in a transaction that this writer cannot end, or in a fatal state. */
    private boolean hasFailedToBegin;

    // Volatile: the owner and the producer's dying thread each set one and then read the other, so one sees both.
    private volatile @Nullable CompletableFuture<?> lastReply;
    private volatile @Nullable KafkaException death;
    /**
     * The partitions whose offsets the producer may still have. Some clients, such as 3.9.1, drop offsets only when the group's
     * coordinator has answered them. After an abort, they send the rest with the next offsets, which would commit input whose
     * output was aborted. Volatile: set by the thread that sends the offsets.
     */
    private volatile Set<TopicPartition> unsentOffsets = Set.of();

    // Volatile: any thread may close the writer.
    private volatile @Nullable TransactionTargets lastBegun;

    /**
     * Creates a writer that runs its transactions on {@code producer}.
     *
     * @param producer has completed {@code initTransactions()}; closed with the writer
     * @param window limits the bytes of unacknowledged records; null if {@code buffer.memory} does
     * @param blockingCalls runs each blocking producer call on a separate thread
     * @param ends waits until brokers have written a transaction's end markers
     */
    KafkaWriter(
            Producer<byte[], byte[]> producer,
            AclFailures acls,
            WriterOptions options,
            RecordChecks checks,
            @Nullable SendWindow window,
            SendWindow recordWindow,
            OffsetLimits offsetLimits,
            Executor blockingCalls,
            TransactionEnds ends,
            Clock clock) {
        this.producer = producer;
        this.acls = acls;
        this.transactionalId = options.transactionalId();
        this.checks = checks;
        this.window = window;
        this.recordWindow = recordWindow;
        this.offsetLimits = offsetLimits;
        this.blockingCalls = blockingCalls;
        this.inOrder = MoreExecutors.newSequentialExecutor(blockingCalls);
        this.ends = ends;
        this.markers = ends.missingMarkers();
        this.stableOffsets = markers.stableOffsets();
        this.options = options;
        this.completion = options.completion();
        this.timeoutNanos = options.transactionTimeout().toNanos();
        this.clock = clock;
        this.order = new WriterCallOrder<>(transactionalId);
    }

    @Override
    public String transactionalId() {
        return transactionalId;
    }

    /** Returns the producer's client instance id. Thread-safe. */
    Uuid instanceId(Duration timeout) {
        return producer.clientInstanceId(timeout);
    }

    /** Returns the producer's metrics. Thread-safe. */
    Map<MetricName, ? extends Metric> metrics() {
        return producer.metrics();
    }

    boolean isClosed() {
        return order.isClosed();
    }

    @Override
    public void begin() {
        order.begin(OpenTransaction::new);
        latest = order.current();
        recordWindow.reset();

        if (window != null) {
            window.reset();
        }
    }

    @Override
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        OpenTransaction open = writable();
        OpenTransaction.Destination destination;
        long bytes;
        try {
            destination = destination(open, partition);
            bytes = destination.check().checkedSize(timestamp, key, value, headers);
        } catch (UnknownTopicOrPartitionException | RecordTooLargeException | RecordRejectedException notSent) {
            throw notSent;
        } catch (KafkaException lookupFailure) {
            open.fail(lookupFailure);
            throw lookupFailure;
        }
        try {
            start(open);
            ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                    partition.topic(),
                    partition.partition(),
                    timestamp,
                    key,
                    value,
                    headers.length == 0 ? null : Arrays.asList(headers));
            destination.countSent();
            Callback callback = DeadLetterHeaders.areIn(headers)
                    ? learningLimit(open, partition.topic(), bytes, destination)
                    : destination;
            var sent = destination.check().fingerprints
                    ? open.validation(checks).send(producer, record, callback)
                    : producer.send(record, callback);
            recordWindow.sent(1, sent);
            if (window != null) {
                window.sent(bytes, sent);
            }
        } catch (RuntimeException failure) {
            refused(open, partition, failure);
        }
        requireWritable(open);
    }

    /**
     * Returns the callback of a dead letter. With compression or without DESCRIBE_CONFIGS, only the broker knows whether it fits.
     * Only a transaction's first failure counts, since the producer fails later records with the same exception.
     */
    private Callback learningLimit(OpenTransaction open, String topic, long bytes, Callback next) {
        return (written, failure) -> {
            if (failure instanceof RecordTooLargeException && open.failure() == null) {
                checks.deadLetterTooLarge(topic, bytes);
                open.fail(new BatchRejectedException("a dead letter is too large for topic " + topic, failure));
            }
            next.onCompletion(written, failure);
        };
    }

    private OpenTransaction.Destination destination(OpenTransaction open, TopicPartition partition) {
        OpenTransaction.Destination known = open.destination(partition);
        return known != null
                ? known
                : open.addDestination(partition, checks.of(partition), failure -> refused(open, partition, failure));
    }

    private void refused(OpenTransaction open, TopicPartition partition, Exception failure) {
        RuntimeException cause = KafkaFailures.of(failure);
        if (cause instanceof CommitFailedException) {
            return; // caused by the offset commit, which sendOffsets reports in more detail
        }

        if (RecordValidation.isRejectedBatch(cause)) {
            open.validation(checks).batchRejected(partition.topic());
            open.fail(new BatchRejectedException(
                    "the broker rejected a batch for partition " + partition + ": " + cause.getMessage(), cause));
            return;
        }
        if (mayComeFromTheTopic(failure)) {
            checks.forget(partition.topic());
        }
        RuntimeException reason =
                KafkaFailures.ofRecords("a batch of " + transactionalId + " for partition " + partition, failure);
        open.fail(refusedId(acls.explainTopic(reason, AclOperation.WRITE, Set.of(partition.topic()))));
    }

    /**
     * Returns whether a send failure suggests that the topic was deleted or its size limit lowered. A producer reports
     * a deleted topic as a timeout.
     */
    private static boolean mayComeFromTheTopic(Exception failure) {
        return failure instanceof RecordTooLargeException
                || failure instanceof RecordBatchTooLargeException
                || failure instanceof UnknownTopicOrPartitionException
                || failure instanceof TimeoutException;
    }

    private RuntimeException refusedId(RuntimeException failure) {
        return acls.explainTransactionalId(failure, transactionalId);
    }

    private void start(OpenTransaction open) {
        if (!open.isBegun()) {
            if (!isSettled) {
                markers.requireSettled(options);
            }
            isSettled = false;
            hasFailedToBegin = true;
            producer.beginTransaction();
            hasFailedToBegin = false;
            open.begun(clock.nanoTime());
            lastBegun = open.targets();
            markers.begun(transactionalId, open.targets());
        }
    }

    private static void throwFailureOf(OpenTransaction open) {
        RuntimeException failure = open.failure();
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Throws the failure that the transaction has already had, if any. A {@code RecordTooLargeException} is wrapped, or
     * the caller would attribute it to the current record.
     */
    private static void requireWritable(OpenTransaction open) {
        RuntimeException failure = open.failure();
        if (failure != null) {
            throw failure instanceof RecordTooLargeException
                    ? LogErrors.abortable("the broker rejected an earlier record: " + failure.getMessage(), failure)
                    : failure;
        }
    }

    /** Returns the open transaction if it can still be committed. */
    private OpenTransaction writable() {
        OpenTransaction open = order.current();
        if (!order.isEndRequested()) {
            failIfTooOld(open);
        }
        requireWritable(open);
        order.requireWritable();
        return open;
    }

    private void failIfTooOld(OpenTransaction open) {
        if (open.isOlderThan(timeoutNanos, clock.nanoTime())) {
            open.fail(new TransactionAbortableException("transaction of " + transactionalId
                    + " was open for longer than its timeout of "
                    + options.transactionTimeout().toMillis()
                    + " ms, after which the broker aborts it: abort it here too, then write it again; commit more often or"
                    + " raise the transaction timeout if that happens again"));
        }
    }

    @Override
    public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
        OpenTransaction open = writable();
        ConsumerGroupMetadata member = KafkaMembership.metadataOf(membership);
        Map<TopicPartition, OffsetAndMetadata> added = new HashMap<>(offsets);
        try {
            offsetLimits.check(added);
            open.targets().addOffsetsOf(member.groupId());
            start(open);
        } catch (RuntimeException failure) {
            open.fail(KafkaFailures.of(failure));
            throwFailureOf(open);
        }
        open.beforeCommit(() -> KafkaMembership.committing(membership, member, added));
        var _ = call(() -> sendOffsets(open, added, member, membership)).exceptionally(unexpected -> {
            open.fail(new KafkaException("the offsets of " + transactionalId + " were not sent", unexpected));
            return null;
        });
    }

    private @Nullable Void sendOffsets(
            OpenTransaction open,
            Map<TopicPartition, OffsetAndMetadata> offsets,
            ConsumerGroupMetadata member,
            GroupMembership membership) {
        if (!offsets.keySet().containsAll(unsentOffsets)) {
            open.fail(new ProducerUnusableException(
                    "the producer of " + transactionalId + " may still have aborted offsets for " + unsentOffsets
                            + ", and would commit them: reopen the transactional id"));
        }
        try {
            while (open.failure() == null) {
                try {
                    unsentOffsets = Set.copyOf(offsets.keySet());
                    OffsetsByName.send(producer, offsets, member);
                    unsentOffsets = Set.of();
                    break;
                } catch (TimeoutException noResponseYet) {
                    // The second request has the same offsets, and both precede the commit. The transaction timeout
                    // bounds the loop.
                    failIfTooOld(open);
                }
            }
        } catch (RuntimeException thrown) {
            open.fail(refusal(offsets, membership, member, thrown));
        }
        return null;
    }

    private RuntimeException refusal(
            Map<TopicPartition, OffsetAndMetadata> offsets,
            GroupMembership membership,
            ConsumerGroupMetadata member,
            RuntimeException thrown) {
        RuntimeException failure =
                OffsetLimits.explain(KafkaFailures.ofRecords("offsets of group " + member.groupId(), thrown), offsets);
        if (failure instanceof CommitFailedException refused) {
            unsentOffsets = Set.of(); // the coordinator has answered
            return KafkaMembership.refusal(membership, member, refused);
        }
        Set<String> topics =
                offsets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        return refusedId(acls.explainGroup(acls.explainTopic(failure, AclOperation.READ, topics), member.groupId()));
    }

    @Override
    public CompletableFuture<?> flush() {
        OpenTransaction open = writable();
        return call(() -> flush(open));
    }

    private @Nullable Void flush(OpenTransaction open) {
        throwFailureOf(open);
        try {
            producer.flush();
        } catch (RuntimeException failure) {
            open.fail(KafkaFailures.of(failure));
        }
        throwFailureOf(open);
        return null;
    }

    /** Runs the whole sequence on the thread that sends the offsets. */
    @Override
    public CompletableFuture<CommitResult> commitIf(BooleanSupplier mayCommit, Executor owner) {
        OpenTransaction open = writable();
        CompletableFuture<CommitResult> reply = call(() -> {
            flush(open);
            failIfTooOld(open);
            throwFailureOf(open);
            if (!mayCommit.getAsBoolean()) {
                throw new TransactionAbortableException("the commit was withdrawn");
            }
            return commit(open);
        });
        order.endsWith(true, reply);
        return reply;
    }

    @Override
    public Map<TopicPartition, Long> unacknowledged() {
        return latest.unacknowledged();
    }

    @Override
    public long throttleTimeMs() {
        return producer.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals("produce-throttle-time-max"))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .max()
                .orElse(0);
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        OpenTransaction open = order.current();
        if (!order.isEndRequested()) {
            failIfTooOld(open);
        }
        RuntimeException failure = open.failure();
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (!open.isBegun()) {
            order.endEmpty();
            return CompletableFuture.completedFuture(CommitResult.NOTHING_WRITTEN);
        }

        return order.end(true, call(() -> commit(open)));
    }

    private CommitResult commit(OpenTransaction open) {
        throwFailureOf(open);
        open.commitRequested();
        try {
            producer.commitTransaction();
        } catch (TimeoutException | InterruptException noResponse) {
            open.commitUnanswered(noResponse);
            throw noResponse;
        } catch (RuntimeException failure) {
            throwFailureOf(open); // a send failure is more informative
            throw refusedId(KafkaFailures.of(failure));
        }
        CommitResult result = open.result();
        open.targets().committed(stableOffsets.proofOf(result, open.targets().group()));
        ended(open);
        return result;
    }

    private void ended(OpenTransaction open) {
        open.targets().ended();
        switch (completion) {
            case VISIBLE -> ends.awaitVisible(transactionalId, open.targets());
            case DECIDED -> ends.defer(transactionalId, open.targets());
        }
    }

    @Override
    public boolean isReusable() {
        return unsentOffsets.isEmpty() && !hasFailedToBegin;
    }

    @Override
    public boolean trySettle() {
        isSettled = ends.settleByOffsets(transactionalId, latest.targets());
        return isSettled;
    }

    @Override
    public CompletableFuture<@Nullable Void> abort() {
        return order.abort(this::abort);
    }

    private CompletableFuture<@Nullable Void> abort(OpenTransaction open) {
        if (!open.isBegun()) {
            order.endEmpty();
            return CompletableFuture.completedFuture(null);
        }
        if (open.unansweredCommit() != null) {
            return CompletableFuture.failedFuture(new UnknownOutcomeException(
                    "whether the transaction of " + transactionalId
                            + " is committed is not known: reopen the transactional id, which decides it",
                    open.unansweredCommit()));
        }
        return order.end(false, this.<@Nullable Void>call(() -> abortWithProducer(open)));
    }

    private @Nullable Void abortWithProducer(OpenTransaction open) {
        try {
            producer.abortTransaction();
        } catch (RuntimeException failure) {
            throw KafkaFailures.ofAbort(transactionalId, failure);
        }
        ended(open);
        if (open.isOlderThan(timeoutNanos, clock.nanoTime())) {
            // A restarting broker may have aborted it, and skipped the markers.
            var _ = markers.settle(
                    Set.of(transactionalId), options, open.targets().group());
        }
        return null;
    }

    /** Makes a blocking call of the producer after those before it. */
    private <T extends @Nullable Object> CompletableFuture<T> call(Supplier<T> blocking) {
        CompletableFuture<T> reply = new CompletableFuture<>();
        lastReply = reply;
        failLastReplyIfDead();
        try {
            inOrder.execute(() -> {
                try {
                    reply.complete(blocking.get());
                } catch (Throwable failure) {
                    reply.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException logIsClosed) { // nothing was sent
            reply.completeExceptionally(logIsClosed);
        }
        return reply;
    }

    /** Fails the pending flush, commit or abort, and all later ones, because the producer cannot respond. Thread-safe. */
    void producerDied(KafkaException cause) {
        death = cause;
        failLastReplyIfDead();
    }

    private void failLastReplyIfDead() {
        CompletableFuture<?> reply = lastReply;
        KafkaException cause = death;
        if (reply != null && cause != null) {
            reply.completeExceptionally(cause);
        }
    }

    @Override
    public void close() {
        if (!order.isClosed()) {
            order.close();
            Optional.ofNullable(lastBegun).ifPresent(last -> markers.writerClosed(transactionalId, last));
            // The producer waits for its I/O thread, which may be waiting for a frozen broker.
            try {
                blockingCalls.execute(this::closeProducer);
            } catch (RejectedExecutionException logIsClosed) {
                closeProducer();
            }
        }
    }

    private void closeProducer() {
        try {
            producer.close(Duration.ZERO);
        } catch (RuntimeException failure) {
            LOG.warn("the producer of {} could not be closed", transactionalId, failure);
        } finally {
            producerClosed.countDown();
        }
    }

    /** Waits until the producer of a closed writer has ended its thread, and returns whether it has. Thread-safe. */
    boolean awaitClosed(Duration limit) {
        return Uninterruptibles.awaitUninterruptibly(producerClosed, limit);
    }
}
