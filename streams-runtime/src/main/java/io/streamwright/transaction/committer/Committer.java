package io.streamwright.transaction.committer;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.UnknownOutcomeException;
import io.streamwright.log.client.BatchRejectedException;
import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.GroupCommitSupport.Writer;
import io.streamwright.log.client.LogErrors;
import io.streamwright.loop.Causes;
import io.streamwright.loop.SteppedLoop;
import io.streamwright.transaction.LogCallFailedException;
import io.streamwright.transaction.committer.Affected.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns one producer, and sends one {@link Bundle} of commits at a time in a transaction. It appends the records itself. The
 * writer then sends the offsets and commits, while the committer watches its progress.
 *
 * <p><b>Invariant: a transaction commits only if each of its tasks has been held by this instance from its opening until
 * the offsets were sent.</b> The broker checks the generation in which they are sent. {@link #mayCommit} checks the rest,
 * afterwards: the member has missed no rebalance, and no task has withdrawn its commit in order to close.
 *
 * <p><b>Invariant: an id begins a transaction only once its last one is closed in all of its partitions.</b> The writer or the
 * {@link ProducerSource} checks that after each transaction, while other committers take the next bundles.
 *
 * <p><b>Rule for waiting: a commit waits only for what it needs itself.</b> Whenever a transaction has had no
 * acknowledgement for the {@link StallLimit}, it is given up if it {@linkplain #holdsUpACommit holds up a commit}, and
 * otherwise waits on, until its timeout. Silence does not tell an unavailable partition from a slow one, so the next
 * attempt tests that: it waits twice as long, and writes to the silent partitions first. If they respond and it still
 * times out, it is too large. A broker that throttles the producer says so itself, and that needs no test.
 *
 * <p>A failure is reported only to the tasks that it concerns, according to {@link Affected}.
 *
 * <p>Confined to its thread, which a step may block, except for {@link #mayCommit}. Locks are taken in the order attempt,
 * queue, commit. Times are milliseconds of a monotonic clock.
 */
final class Committer implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(Committer.class);

    /** Acknowledgements are counted and not timed, so a silence is noticed late by the time between two checks. */
    private static final long CHECK_INTERVAL_MS = StallLimit.MIN_MS / 8;

    private static final long SETTLE_PAUSE_MS = 20;

    /** How often a committer that is appending looks whether a rebalance waits for it. */
    private static final long REBALANCE_CHECK_NANOS = 50_000_000;

    private final int number;
    private final ProducerSource producers;
    private final CommitterResources shared;
    private final long timeoutMs;
    private final long requestTimeoutMs;
    private final CommitQueue queue;
    private final TaskOpenings openings;
    private final DeletedInputs deletedInputs;
    private final StallLimit stallLimit;
    private final Runnable wake;

    /** What a writer has asked to be run on this thread. */
    private final Queue<Runnable> continuations = new ConcurrentLinkedQueue<>();

    // Volatile: any thread may set it.
    private volatile boolean needsNewProducer;

    private State state = State.CLOSED;
    private @Nullable Writer writer;
    private @Nullable Attempt attempt;

    /** The call that the state waits for. */
    private CompletableFuture<?> call = CompletableFuture.completedFuture(null);

    /** When the state must be looked at again, even if the call has not returned. */
    private long dueMs = AT_ONCE;

    private long endedMs;
    private int failuresInARow;

    Committer(
            int number,
            ProducerSource producers,
            CommitterResources shared,
            CommitQueue queue,
            TaskOpenings openings,
            DeletedInputs deletedInputs,
            StallLimit stallLimit,
            Runnable wake) {
        this.number = number;
        this.producers = producers;
        this.shared = shared;
        this.timeoutMs = shared.settings().transactionTimeout().toMillis();
        this.requestTimeoutMs = shared.errors().requestTimeoutMs();
        this.queue = queue;
        this.openings = openings;
        this.deletedInputs = deletedInputs;
        this.stallLimit = stallLimit;
        this.wake = wake;
    }

    /** See {@link Committers#renewProducers}. Thread-safe. */
    void renewProducer() {
        needsNewProducer = true;
        wake.run();
    }

    @Override
    public long step(long nowMs) {
        for (Runnable next = continuations.poll(); next != null; next = continuations.poll()) {
            next.run();
        }
        try {
            switch (state) {
                case CLOSED -> open(nowMs);
                case IDLE -> begin(nowMs);
                case PROBING, SENDING_OFFSETS -> awaitAcknowledgements(nowMs);
                case COMMITTING -> awaitCommit(nowMs);
                case COMMIT_BACKOFF -> repeatCommit(nowMs);
                case ABORTING -> awaitAbort(nowMs);
                case SETTLING -> settle();
            }
        } catch (RuntimeException e) {
            failed(e);
        }
        return switch (state) {
            case IDLE -> needsNewProducer ? AT_ONCE : queue.nextDueMs(number);
            case CLOSED -> Math.max(dueMs, producers.neededFromMs());
            case SETTLING -> dueMs;
            case PROBING, SENDING_OFFSETS, COMMITTING, COMMIT_BACKOFF, ABORTING -> call.isDone() ? AT_ONCE : dueMs;
        };
    }

    private void open(long nowMs) {
        if (nowMs < dueMs) {
            return;
        }
        try {
            producers.closeTransactions();
            if (nowMs < producers.neededFromMs()) {
                return;
            }
            needsNewProducer = false;
            writer = producers.open();
        } catch (RuntimeException e) {
            queue.needAllCommitters();
            dueMs = shared.nowMs() + shared.errors().backoffMs(++failuresInARow);
            LOG.warn("{} cannot be opened yet, attempt={}: {}", this, failuresInARow, e.toString());
            if (openings.producerFailed(e)) {
                queue.delayAll(e);
            }
            return;
        }
        failuresInARow = 0;
        state = State.IDLE;
        openings.producerOpened();
    }

    // ---- writing

    private void begin(long nowMs) {
        if (needsNewProducer) {
            queue.leave(number);
            closeWriter();
            state = State.CLOSED;
            return;
        }
        Bundle bundle = queue.take(number, nowMs);
        if (bundle == null) {
            return;
        }
        Attempt current = new Attempt(bundle, nowMs + timeoutMs);
        attempt = current;
        boolean isSendable = !bundle.commits.isEmpty() && !deletedInputs.areStillIn(bundle);
        for (TaskCommit commit : bundle.commits) {
            isSendable &= isHeld(commit) && bundle.obstacleTo(commit).isEmpty();
        }
        if (!isSendable) {
            sendAgain();
            return;
        }
        try {
            writer().begin();
        } catch (RuntimeException failure) {
            throw LogCallFailedException.inBegin(failure);
        }
        current.isBegun = true;
        if (bundle.stalled.isEmpty()) {
            write(current);
        } else {
            // These go first, so that the open transaction does not hold back the readers of other partitions.
            append(current, current.bundle.read(current.bundle.stalled::contains), () -> true);
            watch(State.PROBING, writer().flush());
        }
    }

    private Optional<RuntimeException> obstacleTo(TaskCommit commit) {
        Optional<RuntimeException> ofBundle = attempt().bundle.obstacleTo(commit);
        if (ofBundle.isPresent()) {
            return ofBundle;
        }
        return isHeld(commit) ? deletedInputs.errorOf(commit) : Optional.of(shared.droppedOut(commit.task));
    }

    private boolean isHeld(TaskCommit commit) {
        return commit.memberSince == shared.membership().memberSince();
    }

    /**
     * A rebalance waits for the offsets. Once it has begun, they go before the remaining records, so that their refusal aborts none. They
     * do not always go first, because they would then be pending most of the time.
     */
    private void write(Attempt current) {
        Optional<Runnable> delay = shared.membership().delayRebalance();
        current.endRebalanceDelay = delay.orElse(() -> {});
        long before = current.records;
        if (delay.isEmpty() || !append(current, current.unstalledRecords(), () -> !isRebalancing())) {
            writer().addOffsets(current.bundle.offsets(), shared.membership());
            watch(State.SENDING_OFFSETS, writer().flush());
            return;
        }
        if (current.records > before) {
            var _ = writer().flush(); // before the offsets, so that a stall shows which of the two it is
        }
        writer().addOffsets(current.bundle.offsets(), shared.membership());
        commit(current);
    }

    private boolean isRebalancing() {
        Optional<Runnable> delay = shared.membership().delayRebalance();
        delay.ifPresent(Runnable::run);
        return delay.isEmpty();
    }

    /**
     * Appends records, and returns whether that was all of them.
     *
     * @param goesOn is asked now and then
     */
    private boolean append(Attempt current, MergedRecords records, BooleanSupplier goesOn) {
        try {
            long uncheckedNanos = 0;
            while (records.hasNext()) {
                if (uncheckedNanos >= REBALANCE_CHECK_NANOS) {
                    if (!goesOn.getAsBoolean()) {
                        return false;
                    }
                    uncheckedNanos = 0;
                }
                long startNanos = shared.clock().nanoTime();
                int appended = records.appendChunk(writer());
                long nanos = shared.clock().nanoTime() - startNanos;
                queue.appendCost.appended(appended, nanos);
                uncheckedNanos += nanos;
                current.records += appended;
            }
            return true;
        } catch (RuntimeException failure) {
            // The task's own check will reject the record when it is produced again, and call the production handler.
            throw LogCallFailedException.beforeWriting(
                    LogErrors.rejectsOneRecord(failure)
                            ? new BatchRejectedException("a record was rejected: " + failure.getMessage(), failure)
                            : failure);
        }
    }

    private void awaitAcknowledgements(long nowMs) {
        if (!call.isDone()) {
            checkProgress(nowMs);
            return;
        }
        var _ = resultOf(call);
        if (state == State.PROBING) {
            write(attempt());
        } else {
            attempt().endRebalanceDelay.run();
            append(attempt(), attempt().unstalledRecords(), () -> true);
            commit(attempt());
        }
    }

    /** Waits for a call that ends when all records are acknowledged, or later. */
    private void watch(State next, CompletableFuture<?> started) {
        Attempt current = attempt();
        long nowMs = shared.nowMs();
        if (current.writtenMs == NEVER) {
            current.writtenMs = nowMs;
        }
        current.unacknowledged = null;
        current.silentSinceMs = nowMs;
        await(next, started, Math.min(nowMs + CHECK_INTERVAL_MS, current.expiryMs));
    }

    private void await(State next, CompletableFuture<?> started, long untilMs) {
        state = next;
        call = started;
        dueMs = untilMs;
        var _ = started.whenComplete((_, _) -> wake.run());
    }

    private void checkProgress(long nowMs) {
        if (nowMs < dueMs) {
            return;
        }
        Attempt current = attempt();
        Map<TopicPartition, Long> unacknowledged = writer().unacknowledged();
        if (current.unacknowledged != null && !unacknowledged.equals(current.unacknowledged)) {
            current.silentSinceMs = nowMs;
        }
        current.unacknowledged = unacknowledged;
        dueMs = Math.min(nowMs + CHECK_INTERVAL_MS, current.expiryMs);
        boolean hasExpired = nowMs >= current.expiryMs;
        long overdueMs = nowMs - current.silentSinceMs - stallLimit.msAfter(current.bundle.stalls());
        // The pause that a quota imposes is no stall, and sending the records again would only prolong it.
        if (!hasExpired && (overdueMs < 0 || (!unacknowledged.isEmpty() && overdueMs < writer().throttleTimeMs()))) {
            return;
        }
        current.silentSinceMs = nowMs;
        Set<TopicPartition> silent = unacknowledged.keySet();
        current.endRebalanceDelay.run();
        boolean isApart;
        synchronized (current) {
            if (current.commitDeadlineMs != NEVER) {
                return; // they have just been acknowledged
            }
            isApart = queue.stalled(current.bundle, silent);
        }
        if (!(hasExpired || holdsUpACommit(silent, isApart)) || !current.giveUpUnlessDecided()) {
            return;
        }
        if (hasExpired) {
            expire(unacknowledged);
        } else {
            LOG.warn("{} sets apart the tasks that wait for {}", this, describe(silent));
            current.bundle.commits.forEach(TaskCommit::stalled);
            closeWriter(); // an abort would wait for the same partitions
            sendAgain();
        }
    }

    /**
     * Returns whether another commit would end or be visible sooner without this transaction: one of its own that does
     * not write to the silent partitions, any whose records follow its records in a partition that works, or the next of its lane.
     * Waiting for offsets that will never be accepted holds up all.
     */
    private boolean holdsUpACommit(Set<TopicPartition> silent, boolean hasLeftItsLane) {
        Bundle bundle = attempt().bundle;
        if (silent.isEmpty()) {
            try {
                return deletedInputs.areFoundIn(bundle);
            } catch (RuntimeException e) { // it must not pass for the response to a commit that is decided meanwhile
                LOG.warn("{} waits for its offsets, and cannot look up their topics: {}", this, e.toString());
                return false;
            }
        }
        return !hasLeftItsLane
                || bundle.waitingFor(silent).size() < bundle.commits.size()
                || (state != State.PROBING && bundle.writesBeside(silent));
    }

    /** Gives up a transaction that has reached its timeout. */
    private void expire(Map<TopicPartition, Long> unacknowledged) {
        Attempt current = attempt();
        var timeout = new TimeoutException(describe(unacknowledged.keySet())
                + " were not acknowledged within producer.transaction.timeout.ms="
                + timeoutMs);
        long waiting =
                unacknowledged.values().stream().mapToLong(Long::longValue).sum();
        boolean isTooLarge = writer().throttleTimeMs() >= stallLimit.msAfter(0)
                || (!current.bundle.stalled.isEmpty() && waiting > 0 && waiting < current.records);
        if (isTooLarge) {
            shrink(timeout);
        } else {
            closeWriter();
            current.bundle.waitingFor(unacknowledged.keySet()).forEach(commit -> commit.delayed(timeout));
            sendAgain();
        }
    }

    private static String describe(Set<TopicPartition> unacknowledged) {
        return unacknowledged.isEmpty() ? "the offsets" : "records for " + unacknowledged;
    }

    // ---- committing

    private void commit(Attempt current) {
        watch(State.COMMITTING, writer().commitIf(() -> mayCommit(current), continuation -> {
            continuations.add(continuation);
            wake.run();
        }));
    }

    /** Decides the transaction once its records and offsets are acknowledged. Any thread may call it. */
    private boolean mayCommit(Attempt current) {
        synchronized (current) {
            if (current.isGivenUp) {
                return false;
            }
            long nowMs = shared.nowMs();
            current.endRebalanceDelay.run();
            stallLimit.acknowledgedAfter(nowMs - Math.min(nowMs, current.writtenMs));
            queue.acknowledged(current.bundle);
            for (TaskCommit commit : current.bundle.commits) {
                if (!isHeld(commit) || !commit.claim()) {
                    current.isGivenUp = true;
                    return false;
                }
            }
            current.commitDeadlineMs = nowMs + requestTimeoutMs;
            return true;
        }
    }

    private void awaitCommit(long nowMs) {
        Attempt current = attempt();
        boolean isDone = call.isDone(); // first: the decision precedes the response
        if (isDone && current.isGivenUp) {
            abort(this::sendAgain);
        } else if (isDone) {
            CommitResult result = (CommitResult) requireNonNull(resultOf(call));
            for (TaskCommit commit : current.bundle.commits) {
                commit.committed(result);
            }
            finish(List.of());
        } else if (current.commitDeadlineMs == NEVER) {
            checkProgress(nowMs);
        } else if (nowMs < current.commitDeadlineMs) {
            dueMs = current.commitDeadlineMs;
        } else {
            throw new TimeoutException(
                    "no response to a commit within request.timeout.ms=" + requestTimeoutMs, current.lastError);
        }
    }

    /** Repeats a commit when one of its tasks asks for that, or it has held up its lane for long enough. */
    private void repeatCommit(long nowMs) {
        if (attempt().bundle.commits.stream().allMatch(TaskCommit::isWithdrawn)) {
            abort(() -> finish(List.of()));
        } else if (call.isDone() || nowMs >= dueMs) {
            await(State.COMMITTING, writer().commit(), attempt().commitDeadlineMs);
        }
    }

    private void settle() {
        try {
            if (writer().trySettle() || producers.isSettled()) {
                state = State.IDLE;
                return;
            }
            if (shared.nowMs() - endedMs < stallLimit.msAfter(0)) {
                dueMs = shared.nowMs() + SETTLE_PAUSE_MS;
                return;
            }
        } catch (RuntimeException e) {
            LOG.warn("{} cannot check its last transaction: {}", this, e.toString());
        }
        closeWriter();
        state = State.CLOSED;
    }

    // ---- failures

    private void failed(RuntimeException thrown) {
        Attempt current = attempt();
        current.giveUpUnlessDecided();
        current.endRebalanceDelay.run();
        RuntimeException error = thrown instanceof LogCallFailedException tagged ? tagged.failure() : thrown;
        LOG.debug("{} has failed to commit {} in state {}", this, current.bundle, state, error);
        current.lastError = error;
        current.bundle.commits.forEach(commit -> commit.met(error));
        switch (Affected.by(error, current.stage(shared.nowMs()))) {
            case NOBODY -> abort(this::sendAgain);
            case ONE_COMMIT -> abort(() -> isolate(thrown));
            case SLOW_COMMITS -> shrink(new TimeoutException("the records were not written in time: " + error, error));
            case ALL_FOR_NOW -> backOff(current, error);
            case ALL -> {
                closeWriter();
                failAll(thrown);
            }
        }
    }

    private void backOff(Attempt current, RuntimeException error) {
        CompletableFuture<?>[] reactions = current.bundle.commits.stream()
                .map(commit -> commit.delay(error))
                .toArray(CompletableFuture<?>[]::new);
        long latestMs = producers.isExclusive()
                ? current.commitDeadlineMs
                : shared.nowMs() + shared.errors().backoffMs(++current.commitFailures);
        await(State.COMMIT_BACKOFF, CompletableFuture.anyOf(reactions), latestMs);
    }

    /** Aborts the transaction, and runs {@code next} once it is certain not to commit. */
    private void abort(Runnable next) {
        if (!attempt().isBegun) {
            if (!writer().isReusable()) {
                closeWriter();
            }
            next.run();
            return;
        }
        attempt().afterAbort = next;
        CompletableFuture<?> aborted;
        try {
            aborted = writer().abort();
        } catch (RuntimeException e) {
            aborted = CompletableFuture.failedFuture(e);
        }
        await(State.ABORTING, aborted, shared.nowMs() + requestTimeoutMs);
    }

    private void awaitAbort(long nowMs) {
        if (!call.isDone() && nowMs < dueMs) {
            return;
        }
        Attempt current = attempt();
        try {
            if (!call.isDone()) {
                throw new TimeoutException("no response to an abort within request.timeout.ms=" + requestTimeoutMs);
            }
            var _ = resultOf(call);
            if (!writer().isReusable()) {
                closeWriter();
            }
        } catch (RuntimeException error) {
            LOG.warn("{} reopens its transactional id, because it cannot abort: {}", this, error.toString());
            closeWriter();
            if (current.commitDeadlineMs != NEVER) {
                failAll(ofFailedAbort(error, requireNonNull(current.lastError)));
                return;
            }
        }
        current.bundle.commits.forEach(TaskCommit::aborted);
        current.afterAbort.run();
    }

    /** Returns an error that keeps both failures, and does not tell the tasks that the transaction is aborted. */
    private RuntimeException ofFailedAbort(RuntimeException ofAbort, RuntimeException ofCommit) {
        RuntimeException reported = Affected.by(ofAbort, Stage.OVERDUE) == Affected.ALL
                ? ofAbort
                : new UnknownOutcomeException(this + " cannot abort after a failed commit: " + ofAbort, ofAbort);
        if (Stream.concat(Causes.of(reported), Stream.of(reported.getSuppressed()))
                .noneMatch(ofCommit::equals)) {
            reported.addSuppressed(ofCommit);
        }
        return reported;
    }

    /** A task takes an abortable error with a retriable cause as the sign to make its transaction smaller. */
    private void shrink(TimeoutException timeout) {
        closeWriter();
        isolate(LogErrors.abortable("the transaction has timed out: " + timeout.getMessage(), timeout));
    }

    /** Reports an error to a task whose commit has failed alone, and halves a larger bundle. */
    private void isolate(RuntimeException error) {
        Bundle bundle = attempt().bundle;
        if (bundle.commits.size() == 1) {
            failAll(error);
            return;
        }
        LOG.warn("{} sends the commits of {} again in two halves: {}", this, bundle, error.toString());
        queue.split(bundle);
        endAttempt();
    }

    private void failAll(RuntimeException error) {
        attempt().bundle.commits.forEach(commit -> commit.failed(error));
        finish(List.of());
    }

    /** Queues the commits again, except those that cannot succeed. */
    private void sendAgain() {
        List<TaskCommit> again = new ArrayList<>();
        for (TaskCommit commit : attempt().bundle.commits) {
            obstacleTo(commit).ifPresentOrElse(commit::failed, () -> again.add(commit));
        }
        finish(again);
    }

    private void finish(List<TaskCommit> again) {
        queue.finish(attempt().bundle, again);
        endAttempt();
    }

    private void endAttempt() {
        Attempt ended = attempt();
        ended.endRebalanceDelay.run();
        attempt = null;
        dueMs = AT_ONCE;
        endedMs = shared.nowMs();
        if (writer == null) {
            state = State.CLOSED;
        } else {
            state = ended.isBegun ? State.SETTLING : State.IDLE;
        }
    }

    /** Discards the producer. The next one ends its transaction. */
    private void closeWriter() {
        if (attempt != null) {
            attempt.giveUpUnlessDecided();
        }
        Writer old = writer;
        if (old != null) {
            writer = null;
            dueMs = AT_ONCE;
            openings.producerClosed();
            queue.needAllCommitters();
            try {
                old.close();
            } catch (RuntimeException e) {
                LOG.warn("{} cannot close its producer", this, e);
            }
        }
    }

    @Override
    public void reset(RuntimeException cause) {
        closeWriter();
        if (attempt != null) {
            failAll(cause);
        }
        state = State.CLOSED;
    }

    private static @Nullable Object resultOf(CompletableFuture<?> done) {
        try {
            return done.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private Writer writer() {
        return requireNonNull(writer);
    }

    private Attempt attempt() {
        return requireNonNull(attempt);
    }

    @Override
    public String toString() {
        return "committer " + producers;
    }

    private enum State {
        /** There is no producer. Ends when the transactional id has been opened. */
        CLOSED,
        /** Ends when the queue has a bundle. */
        IDLE,
        /** Only the records for stalled partitions have been written. Ends when they are acknowledged. */
        PROBING,
        /** During a rebalance, the offsets have been sent before the remaining records. Ends when they are accepted. */
        SENDING_OFFSETS,
        /** All records and offsets have been written, and the writer commits once they are acknowledged. */
        COMMITTING,
        /** A commit has failed with a retriable error, and will be repeated unless all its tasks withdraw. */
        COMMIT_BACKOFF,
        /** An abort is in flight. */
        ABORTING,
        /** The transaction is decided. Ends when all of its partitions have its marker, or at the stall limit. */
        SETTLING
    }

    /**
     * One transaction for a bundle. It is either given up or committed, and that is decided under its lock. Its
     * volatile fields are shared with the thread that calls {@link #mayCommit}.
     */
    private static final class Attempt {
        private final Bundle bundle;
        private final long expiryMs;
        private boolean isBegun;
        private long records;
        private @Nullable MergedRecords unstalled;
        private long silentSinceMs;
        private @Nullable Map<TopicPartition, Long> unacknowledged;
        private int commitFailures;
        private @Nullable RuntimeException lastError;
        private Runnable afterAbort = () -> {};
        private Runnable endRebalanceDelay = () -> {};

        private volatile long writtenMs = NEVER;
        private volatile boolean isGivenUp;

        /** Set when the commit is first requested. */
        private volatile long commitDeadlineMs = NEVER;

        Attempt(Bundle bundle, long expiryMs) {
            this.bundle = bundle;
            this.expiryMs = expiryMs;
        }

        /** Returns the records for the partitions that have not stalled, as far as they are yet to be appended. */
        MergedRecords unstalledRecords() {
            if (unstalled == null) {
                unstalled = bundle.read(partition -> !bundle.stalled.contains(partition));
            }
            return unstalled;
        }

        /** Returns whether the transaction is given up, and so will never commit. */
        synchronized boolean giveUpUnlessDecided() {
            if (commitDeadlineMs == NEVER) {
                isGivenUp = true;
            }
            return isGivenUp;
        }

        synchronized Stage stage(long nowMs) {
            if (commitDeadlineMs == NEVER) {
                return nowMs < expiryMs ? Stage.WRITING : Stage.TIMED_OUT;
            }
            return nowMs < commitDeadlineMs ? Stage.COMMITTING : Stage.OVERDUE;
        }
    }
}
