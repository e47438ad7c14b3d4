package io.streamwright.testing;

import io.streamwright.errors.ProducerUnusableException;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogErrors;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterCallOrder;
import io.streamwright.loop.Causes;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into a writer, keeping the {@link TransactionalWriter} contract as if the log itself had failed.
 *
 * <p>Tracks only the effects of injected failures, which the wrapped writer does not see. Confined to the thread of the
 * open transaction, which the wrapped writer checks.
 */
final class FaultyWriter implements GroupCommitSupport.Writer {
    private final TransactionalWriter writer;
    private final Faults faults;

    /** False for a committer, whose tasks have checked their records. */
    private final boolean checksRecords;
    /** The faults whose record filter matched a record of the open transaction. */
    private final Set<Fault> byRecord = new HashSet<>();

    private Status status = Status.UNAFFECTED;
    /** The injected failure that requires an abort, if any. */
    private @Nullable KafkaException failure;

    /** The injected failure that took the place of the response to a commit or abort, if any. */
    private @Nullable RuntimeException lostReply;
    /**
     * The latest commit or abort request; null once {@link #settle} has applied its outcome to this writer's status.
     */
    private @Nullable Ending ending;

    FaultyWriter(TransactionalWriter writer, Faults faults, boolean checksRecords) {
        this.checksRecords = checksRecords;
        this.writer = writer;
        this.faults = faults;
    }

    /** The state left by a fault in a commit or abort. */
    private enum Status {
        /** No fault has failed a commit or abort. */
        UNAFFECTED,
        /**
         * An injected fault failed a commit before it reached the log. The state lasts until a commit or an abort
         * succeeds.
         */
        COMMIT_TRIED,
        /** An injected fault failed an abort. The state lasts until an abort succeeds. */
        ABORT_TRIED,
        /** A commit took effect but its response was lost. Final: the transactional id must be reopened. */
        COMMITTED_UNSEEN
    }

    @Override
    public String transactionalId() {
        return writer.transactionalId();
    }

    @Override
    public boolean isReusable() {
        boolean awaitsAbort = failure != null && ending == null;
        return !awaitsAbort && (!(writer instanceof GroupCommitSupport.Writer ofCommitter) || ofCommitter.isReusable());
    }

    @Override
    public void begin() {
        settle();
        if (failure != null || status != Status.UNAFFECTED) {
            throw WriterCallOrder.alreadyOpen(transactionalId());
        }
        Invocation call = Invocation.ofWriter(LogCall.BEGIN, transactionalId());
        faults.before(call);
        writer.begin();
        byRecord.clear();
        abortOnFailure(() -> faults.after(call));
    }

    /** Applies the outcome of the latest commit or abort. */
    private void settle() {
        Ending last = ending;
        if (last == null) {
            return;
        }
        if (!last.future.isDone()) {
            throw WriterCallOrder.endInFlight(transactionalId());
        }
        ending = null;
        if (last.lostReply != null) {
            lostReply = last.lostReply;
            status = last.call == LogCall.COMMIT ? Status.COMMITTED_UNSEEN : Status.ABORT_TRIED;
        } else if (!last.future.isCompletedExceptionally()) {
            status = Status.UNAFFECTED;
            failure = null;
        }
    }

    @Override
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        checkWritable();
        if (faults.isEmpty()) {
            writer.append(partition, timestamp, key, value, headers);
            return;
        }
        Invocation call = faults.append(transactionalId(), partition, timestamp, key, value, headers);
        try {
            if (checksRecords) {
                faults.check(call);
            }
            faults.before(call);
        } catch (RuntimeException injected) {
            if (!LogErrors.rejectsOneRecord(injected)) {
                failed(injected);
            }
            throw injected;
        }
        writer.append(partition, timestamp, key, value, headers);
        byRecord.addAll(call.byRecord());
        abortOnFailure(() -> faults.after(call));
    }

    private void checkWritable() {
        settle();
        if (failure != null) {
            throw failure;
        }
        if (status != Status.UNAFFECTED) {
            throw WriterCallOrder.writeAfterEnd(transactionalId());
        }
    }

    /** Runs a call whose failure requires an abort. */
    private void abortOnFailure(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException injected) {
            failed(injected);
            throw injected;
        }
    }

    /** Records the first reason why the transaction cannot commit, as the embedded log does. */
    private void failed(RuntimeException injected) {
        if (failure == null) {
            failure = injected instanceof KafkaException known && !(injected instanceof RetriableException)
                    ? known
                    : incomplete(injected);
        }
    }

    private TransactionAbortableException incomplete(RuntimeException cause) {
        return LogErrors.abortable(
                "a part of the transaction of " + transactionalId() + " was not written: " + Causes.message(cause)
                        + ": abort it, then write it again",
                cause);
    }

    @Override
    public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
        checkWritable();
        Invocation call = new Invocation(
                LogCall.ADD_OFFSETS,
                transactionalId(),
                Set.copyOf(Invocation.topicsOf(offsets.keySet())),
                Set.copyOf(byRecord));
        abortOnFailure(() -> faults.before(call));
        // The log accepts only its own membership objects.
        writer.addOffsets(offsets, membership instanceof FaultyMembership faulty ? faulty.membership() : membership);
        abortOnFailure(() -> faults.after(call));
    }

    @Override
    public CompletableFuture<?> flush() {
        checkWritable();
        return writer.flush();
    }

    @Override
    public Map<TopicPartition, Long> unacknowledged() {
        return writer.unacknowledged();
    }

    @Override
    public long throttleTimeMs() {
        return writer.throttleTimeMs();
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        settle();
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (status == Status.COMMITTED_UNSEEN) {
            return CompletableFuture.failedFuture(unusable());
        }
        Invocation call = ending(LogCall.COMMIT);
        try {
            faults.before(call);
        } catch (RuntimeException injected) {
            status = Status.COMMIT_TRIED;
            return CompletableFuture.failedFuture(injected);
        }
        return end(call, writer::commit);
    }

    @Override
    public CompletableFuture<@Nullable Void> abort() {
        settle();
        if (status == Status.COMMITTED_UNSEEN) {
            return CompletableFuture.failedFuture(unusable());
        }
        Invocation call = ending(LogCall.ABORT);
        try {
            faults.before(call);
        } catch (RuntimeException injected) {
            abortFailed(injected);
            return CompletableFuture.failedFuture(injected);
        }
        return end(call, writer::abort);
    }

    private Invocation ending(LogCall call) {
        return new Invocation(call, transactionalId(), Set.of(), byRecord);
    }

    /** Records that an abort failed with the exception {@code injected}, after which the transaction cannot commit. */
    private void abortFailed(RuntimeException injected) {
        status = Status.ABORT_TRIED;
        failed(injected);
    }

    private ProducerUnusableException unusable() {
        return new ProducerUnusableException(
                "the transaction of " + transactionalId()
                        + " was committed, and the response was lost: reopen the transactional id",
                lostReply);
    }

    private <T extends @Nullable Object> CompletableFuture<T> end(
            Invocation call, Supplier<CompletableFuture<T>> request) {
        CompletableFuture<T> reply = request.get();
        CompletableFuture<T> future = new CompletableFuture<>();
        Ending requested = new Ending(call.kind(), future);
        ending = requested;
        var _ = reply.whenComplete((result, failed) -> {
            if (failed == null) {
                reply(call, requested, future, result);
            } else {
                future.completeExceptionally(failed);
            }
        });
        return future;
    }

    private <T extends @Nullable Object> void reply(
            Invocation call, Ending requested, CompletableFuture<T> future, T result) {
        var _ = faults.afterReply(call).whenComplete((injected, broken) -> {
            if (broken != null) {
                future.completeExceptionally(broken);
            } else if (injected.isPresent()) {
                requested.lostReply = injected.get();
                future.completeExceptionally(injected.get());
            } else {
                future.complete(result);
            }
        });
    }

    @Override
    public boolean trySettle() {
        return false; // the wrapped writer does not know of injected failures
    }

    @Override
    public void close() {
        faults.run(Invocation.ofWriter(LogCall.CLOSE_WRITER, transactionalId()), writer::close);
    }

    /** A requested commit or abort. */
    private static final class Ending {
        private final LogCall call;
        private final CompletableFuture<?> future;
        // Volatile: set by a thread of the log before the future is completed, read by the owner after that.
        private volatile @Nullable RuntimeException lostReply;

        Ending(LogCall call, CompletableFuture<?> future) {
            this.call = call;
            this.future = future;
        }
    }
}
