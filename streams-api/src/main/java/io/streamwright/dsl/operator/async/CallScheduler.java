package io.streamwright.dsl.operator.async;

import com.google.common.base.Throwables;
import com.google.common.primitives.Longs;
import io.streamwright.dsl.operator.async.Attempts.Stage;
import io.streamwright.dsl.operator.async.PendingRecords.Entry;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.AsyncCall;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.InputId;
import io.streamwright.topology.NetworkFailures;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.Tracer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the first pending record of each key through its attempts: ready, in a call, in backoff and ready again, finished.
 * Its result is forwarded in the transaction that removes it, and only then does the next record of its key become ready.
 * A record whose call has an idempotency key first passes the {@link CommitGate}.
 *
 * <p>Confined to the task's thread.
 */
final class CallScheduler<K extends @Nullable Object, V extends @Nullable Object> implements OperatorWork {
    private static final Logger LOG = LoggerFactory.getLogger(CallScheduler.class);
    private static final long NOTICEABLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Input pauses when this fraction of the pending records allowed is in backoff, to spare a service that is down. */
    private static final int MAX_PENDING_PER_RETRY = 10;

    private final CallOperator<K, V> operator;
    private final Async<K, V> options;
    private final ProcessorContext<K, Object> context;
    private final Host host;
    private final RecordCodec<K, V> codec;
    private final PendingRecords pending;
    private final CommitGate gate;
    private final CallLimits limits;
    private final TaskCalls calls;

    private final Deque<Attempts> ready = new ArrayDeque<>();
    private final Queue<Attempts> inBackoff =
            new PriorityQueue<>((one, other) -> Long.signum(one.readyNanos - other.readyNanos));

    /** Records that have lost a result come first and commit together, so that further skips cannot starve them. */
    private final Queue<Attempts> finished = new PriorityQueue<>(
            Comparator.comparing((Attempts one) -> !one.hasLostResult).thenComparingLong(one -> one.finishOrder));

    private long nextWarningNanos;

    CallScheduler(CallOperator<K, V> operator, ProcessorContext<K, Object> context) {
        this.operator = operator;
        this.options = operator.options();
        this.context = context;
        this.host = OperatorNotes.of(context).host();
        this.codec = new RecordCodec<>(context, operator, host);
        this.pending = new PendingRecords(
                context.getStateStore(operator.store()),
                row -> host.skipsWholeRecords() ? row.callId(options.hasIdempotencyKey()) : null);
        long nowNanos = host.nanoTime();
        List<Entry> stored = pending.load(nowNanos);
        this.gate = new CommitGate(pending.nextSequence());
        this.limits =
                host.shared(CallLimits.class, () -> new CallLimits(options.concurrency(), options.rate(), nowNanos));
        this.calls = host.lasting(TaskCalls.class, () -> new TaskCalls(limits, host::wake, options.timeout()));
        this.nextWarningNanos = nowNanos;
        stored.forEach(first -> becomeReady(first, nowNanos));
    }

    void add(Record<K, V> record) {
        long nowNanos = host.nanoTime();
        becomeReady(pending.add(codec.write(record, host, pending.nextSequence()), nowNanos), nowNanos);
        if (!host.skipsWholeRecords()) { // otherwise the next poll does, when no other branch can fail any more
            startCalls(nowNanos);
        }
    }

    private void becomeReady(@Nullable Entry entry, long nowNanos) {
        if (entry != null && !(options.hasIdempotencyKey() && gate.hold(entry))) {
            entry.attempts = calls.claim(entry, gate.isCommitted(entry), nowNanos);
            enqueue(entry.attempts);
        }
    }

    private void enqueue(Attempts attempts) {
        switch (attempts.stage) {
            case READY -> ready.add(attempts);
            case BACKOFF -> inBackoff.add(attempts);
            case FINISHED -> finished.add(attempts);
            case RUNNING, SPENT -> {}
        }
    }

    @Override
    public boolean takesInput() {
        int maxPending = limits.share(options.maxPending());
        return pending.size() < maxPending
                && ready.size() / operator.batchSize() < limits.share(options.concurrency())
                && inBackoff.size() <= maxPending / MAX_PENDING_PER_RETRY;
    }

    @Override
    public long untilDueMs() {
        if (pending.size() == 0 && calls.running.isEmpty()) {
            return NEVER;
        }
        long nowNanos = host.nanoTime();
        long nanos = Longs.min(
                finished.isEmpty() ? calls.running.untilEndNanos(nowNanos) : 0,
                inBackoff.isEmpty() ? NEVER : inBackoff.element().readyNanos - nowNanos,
                untilCommitRequestNanos(nowNanos),
                Math.max(untilBatchNanos(nowNanos), calls.account.untilStartNanos(nowNanos)));
        return nanos == NEVER ? NEVER : nanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(nanos - 1) + 1;
    }

    private long untilCommitRequestNanos(long nowNanos) {
        return gate.untilRequestNanos(nowNanos, limits.share(options.maxPending()));
    }

    /** Returns when the next batch is full, can grow no more, or has waited long enough. */
    private long untilBatchNanos(long nowNanos) {
        Attempts first = ready.peek();
        if (first == null) {
            return NEVER;
        }
        boolean isComplete = ready.size() >= Math.min(first.maxBatch, operator.batchSize()) || !takesInput();
        return isComplete ? 0 : first.readyNanos + operator.batchWait().toNanos() - nowNanos;
    }

    @Override
    public @Nullable Step poll() {
        long nowNanos = host.nanoTime();
        for (var call = calls.running.poll(nowNanos); call != null; call = calls.running.poll(nowNanos)) {
            ended(call, nowNanos);
        }
        while (!inBackoff.isEmpty() && inBackoff.element().readyNanos - nowNanos <= 0) {
            inBackoff.element().stage = Stage.READY;
            ready.add(inBackoff.remove());
        }
        if (untilCommitRequestNanos(nowNanos) <= 0) {
            gate.requested();
            context.commit();
        }
        startCalls(nowNanos);
        Attempts next = finished.poll();
        return next == null ? null : finish(next, nowNanos);
    }

    private void startCalls(long nowNanos) {
        while (untilBatchNanos(nowNanos) <= 0) {
            if (!calls.account.tryStart(Math.max(1, ready.size() / operator.batchSize()), nowNanos)) {
                return;
            }
            List<Attempts> batch = new ArrayList<>();
            int size = operator.batchSize();
            while (!ready.isEmpty() && batch.size() < Math.min(size, ready.element().maxBatch)) {
                size = Math.min(size, ready.element().maxBatch);
                ready.element().count++;
                ready.element().stage = Stage.RUNNING;
                batch.add(ready.remove());
            }
            start(batch, nowNanos);
        }
        calls.account.giveUp();
    }

    private void start(List<Attempts> batch, long nowNanos) {
        Call.Starter starter;
        try {
            starter = starterOf(batch);
        } catch (Throwable e) { // also checked ones, which other languages throw undeclared
            limits.release();
            throw e;
        }
        calls.outages.started(batch);
        calls.running.start(batch, nowNanos, starter);
        host.clearInterrupt();
    }

    /** A failure of the store or an outage of a serde is thrown: it concerns the task, and must not use up the call's attempts. */
    private Call.Starter starterOf(List<Attempts> batch) {
        List<PendingRow> rows =
                batch.stream().map(one -> pending.read(one.entry)).toList();
        try {
            List<AsyncCall<K, V>> arguments = IntStream.range(0, rows.size())
                    .mapToObj(index -> codec.call(rows.get(index), batch.get(index).count))
                    .toList();
            return outcome -> callerFor(rows).start(arguments, host.blockingCalls(), outcome);
        } catch (Exception unreadable) { // also checked ones, which other languages throw undeclared
            if (ownCategory(unreadable)
                    .map(category -> category != ErrorCategory.ABORTABLE)
                    .orElseGet(() -> NetworkFailures.isIn(unreadable))) {
                throw unreadable;
            }
            return _ -> {
                throw unreadable;
            };
        }
    }

    private Caller<K, V> callerFor(List<PendingRow> rows) {
        Tracer tracer = host.tracer();
        if (tracer == null) {
            return operator.caller();
        }
        List<Header[]> causes =
                rows.stream().map(row -> row.content().headers()).toList();
        return operator.caller().within(tracer.resume(context.taskId(), "call " + operator.name(), causes));
    }

    private void ended(RunningCalls.Ended call, long nowNanos) {
        List<Attempts> records = call.records();
        Throwable failure = call.failure();
        boolean repeats = failure != null && repeats(records, failure, nowNanos);
        for (int index = 0; index < records.size(); index++) {
            Attempts attempts = records.get(index);
            attempts.failure = failure;
            if (failure == null) {
                attempts.result = call.results().get(index);
                calls.outages.succeeded(attempts);
                calls.finished(attempts);
            } else if (repeats && attempts.count < options.maxAttempts()) {
                backOff(attempts, failure, nowNanos);
            } else if (!repeats && records.size() > 1) {
                attempts.maxBatch = records.size() / 2; // until the record that causes it is alone
                attempts.readyNanos = nowNanos;
                attempts.stage = Stage.READY;
            } else {
                calls.finished(attempts);
            }
            if (!attempts.isUnclaimed) {
                enqueue(attempts);
            }
        }
    }

    /** Returns whether a failed call is repeated as it is, because none of its records is known to be at fault. */
    private boolean repeats(List<Attempts> records, Throwable failure, long nowNanos) {
        Optional<ErrorCategory> category = ownCategory(failure);
        if (category.isPresent()) {
            return isRetriable(category.get());
        }
        if (!NetworkFailures.isIn(failure)) {
            return false;
        }
        boolean isAnyAtFault = false;
        for (Attempts attempts : records) {
            isAnyAtFault |= calls.outages.failed(attempts, nowNanos);
        }
        return !isAnyAtFault;
    }

    /** A call is no part of the transaction, so repeating it is all that an abort could achieve. */
    private static boolean isRetriable(ErrorCategory category) {
        return category.compareTo(ErrorCategory.ABORTABLE) <= 0;
    }

    private Optional<ErrorCategory> ownCategory(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .flatMap(cause -> host.ownCategory(cause).stream())
                .findFirst();
    }

    private void backOff(Attempts attempts, Throwable failure, long nowNanos) {
        long backoffNanos = options.backoff(attempts.count).toNanos();
        // Up to a fifth less, so that the calls that failed together are not repeated together.
        attempts.readyNanos = nowNanos + backoffNanos - backoffNanos / 80 * (attempts.entry.sequence % 17);
        attempts.stage = Stage.BACKOFF;
        if (nowNanos - nextWarningNanos >= 0) {
            nextWarningNanos = nowNanos + WARNING_INTERVAL_NANOS;
            LOG.warn(
                    "task {} repeats a call of operator {} after attempt {}; pending={} (logged once a minute): {}",
                    context.taskId(),
                    operator.name(),
                    attempts.count,
                    pending.size(),
                    failure.toString());
        }
    }

    private Step finish(Attempts attempts, long nowNanos) {
        Entry entry = attempts.entry;
        PendingRow row = pending.read(entry);
        RawInput input = pending.inputOf(row);
        Derivation derivation = codec.derivationOfResult(row);
        becomeReady(pending.remove(entry), nowNanos);
        Throwable failure = attempts.failure;
        Object result = attempts.result;
        Runnable action = () -> forward(row, result);
        calls.forwarded(attempts);
        if (calls.isFull() || (attempts.hasLostResult && (finished.isEmpty() || !finished.element().hasLostResult))) {
            context.commit();
        }
        if (failure == null) {
            return new Step(
                    row.identity(), row.timestamp(), input, null, action, null, derivation, null, row::withoutInput);
        }
        Throwables.throwIfInstanceOf(failure, Error.class);
        Exception error = failure instanceof Exception exception ? exception : new StreamsException(failure);
        Optional<ErrorCategory> category = ownCategory(failure).filter(own -> !isRetriable(own));
        if (category.isPresent()) {
            Runnable escalation = () -> {
                throw category.get()
                        .exception("a call of operator " + operator.name() + " has failed: " + error, error);
            };
            return new Step(row.identity(), row.timestamp(), input, null, escalation, null);
        }
        return new Step(
                row.identity(),
                row.timestamp(),
                input,
                readable(row, error),
                action,
                error,
                derivation,
                null,
                row::withoutInput);
    }

    @SuppressWarnings("NullAway") // the graph is untyped, and a result may be null
    private void forward(PendingRow row, @Nullable Object result) {
        context.forward(new Record<>(
                codec.key(row),
                result,
                row.timestamp(),
                new RecordHeaders(row.content().headers())));
    }

    private Record<K, V> recordOf(PendingRow row) {
        return new Record<>(
                codec.key(row),
                codec.value(row),
                row.timestamp(),
                new RecordHeaders(row.content().headers()));
    }

    /** Returns the record for the exception handler; null if it cannot be deserialized, which is added to the error. */
    private @Nullable Record<K, V> readable(PendingRow row, Exception error) {
        try {
            return recordOf(row);
        } catch (RuntimeException e) {
            if (!e.equals(error)) {
                error.addSuppressed(e);
            }
            return null;
        }
    }

    @Override
    public boolean isBusy() {
        return pending.size() > 0;
    }

    @Override
    public BooleanSupplier notePendingCalls() {
        long next = pending.nextSequence();
        return () -> pending.oldest().filter(entry -> entry.sequence < next).isEmpty();
    }

    @Override
    public long earliestPendingMs() {
        return pending.earliestTimestamp();
    }

    @Override
    public void beforeCommit() {
        pending.inputs().deleteUnused(host::expectsRecordsOf);
        pending.storeAll();
        calls.sealed();
        gate.sealed(pending.nextSequence());
    }

    @Override
    public void afterCommit() {
        calls.committed();
        gate.committed(entry -> becomeReady(entry, entry.sinceNanos)); // that wait counts towards the wait of a batch
    }

    @Override
    public boolean hasRecordsOf(InputId input) {
        return pending.inputs().isUsed(input);
    }

    @Override
    public Optional<Resumed> resume(byte[] saved) {
        PendingRow row = PendingRow.decode(saved);
        return Optional.of(new Resumed(recordOf(row), row.ownDerivation().path(), row.ordinal()));
    }

    @Override
    public int pendingCalls() {
        return pending.size();
    }

    @Override
    public Optional<String> describeWait() {
        long nowNanos = host.nanoTime();
        return pending.oldest()
                .filter(oldest -> nowNanos - oldest.sinceNanos >= NOTICEABLE_NANOS || !takesInput())
                .map(oldest -> "has " + pending.size() + " pending " + (pending.size() == 1 ? "call" : "calls")
                        + (takesInput() ? "" : " and takes no more input") + "; " + originOf(oldest) + " has waited "
                        + TimeUnit.NANOSECONDS.toMillis(nowNanos - oldest.sinceNanos) + " ms"
                        + (oldest.attempts == null || oldest.attempts.failure == null
                                ? ""
                                : ", and its last attempt ended with " + oldest.attempts.failure)
                        + describeAbandoned());
    }

    private String describeAbandoned() {
        int calls = limits.abandonedCalls();
        return calls == 0
                ? ""
                : "; " + calls + " of its " + options.concurrency()
                        + " concurrent calls were given up but have not ended";
    }

    private String originOf(Entry entry) {
        PendingRow row = pending.read(entry);
        InputId input = row.inputId();
        return input.partition() == null
                ? "a record with timestamp " + row.timestamp()
                : "the record from offset " + input.offset() + " of " + input.partition();
    }

    @Override
    public boolean isDelayedByRewind() {
        return calls.wouldLoseResult(gate::isCommitted);
    }
}
