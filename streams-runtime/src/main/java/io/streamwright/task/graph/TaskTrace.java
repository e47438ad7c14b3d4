package io.streamwright.task.graph;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.Record;
import io.streamwright.task.output.TransactionOutput.Appending;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.Tracer;
import io.streamwright.topology.Tracer.Outcome;
import io.streamwright.topology.Tracer.Span;
import io.streamwright.topology.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * The spans of one task, each of which ends with the outcome of its transaction.
 *
 * <p><b>A record that passes from one node to the next has the running span's context in its headers.</b> One without a
 * context gets it. One with another context was held by a cache, buffer, call or processor, and resumes its own trace in a
 * new span. Operators that keep headers thus need to know nothing of traces.
 *
 * <p>Confined to the task's thread.
 */
public final class TaskTrace implements TransactionalState {
    /** The number of spans held by an instance from which its tasks commit early. */
    private static final int COMMIT_SPANS = 20_000;

    /** The smallest transaction that commits early, so that the spans of a stalled task do not stall the others. */
    private static final int MIN_TRANSACTION_SPANS = 64;

    /** The number from which results get no span of their own, since the results of one record cannot commit in parts. */
    private static final int MAX_SPANS = 2 * COMMIT_SPANS;

    private final Tracer tracer;
    private final AtomicInteger heldSpans;
    private final TaskId task;
    private final Runnable requestCommit;
    private final UndoLog undo;

    private List<Span> open = new ArrayList<>();
    private List<Span> sealed = List.of();
    private @Nullable Span running;
    private BooleanSupplier omitsSends = () -> false;

    TaskTrace(Tracing tracing, TaskId task, Runnable requestCommit, UndoLog undo) {
        this.undo = undo;
        this.tracer = tracing.tracer();
        this.heldSpans = tracing.heldSpans();
        this.task = task;
        this.requestCommit = requestCommit;
    }

    Tracer tracer() {
        return tracer;
    }

    /** Runs the work for an input record in its span. */
    public void process(TopicPartition partition, LogRecord raw, @Nullable Object key, Runnable work) {
        var input = new RawInput(partition, raw.offset(), raw.timestamp(), raw.key(), raw.value(), raw.headers());
        run(tracer.process(task, input, key), work);
    }

    /** Runs work in a span that continues the trace of the headers, or starts one. */
    void resume(String name, Header[] context, Runnable work) {
        run(tracer.resume(task, name, List.<Header[]>of(context)), work);
    }

    private void run(Span span, Runnable work) {
        hold(span);
        Span outer = running;
        Runnable leave = span.enter();
        running = span;
        try {
            work.run();
        } catch (Throwable e) {
            span.failed(e);
            throw e;
        } finally {
            running = outer;
            leave.run();
            span.stopClock();
        }
    }

    private void hold(Span span) {
        if (span.isRecording()) {
            open.add(span);
            if (heldSpans.incrementAndGet() >= COMMIT_SPANS && open.size() >= MIN_TRANSACTION_SPANS) {
                requestCommit.run();
            }
        }
    }

    private boolean isFull() {
        return open.size() >= 2 * MIN_TRANSACTION_SPANS && heldSpans.get() >= MAX_SPANS;
    }

    /** Returns whether a record can be forwarded as it is. Otherwise it must pass {@link #forward}. */
    boolean passes(Record<?, ?> record) {
        Header[] headers = record.headerArray();
        if (running != null && running.isIn(headers)) {
            return true;
        }
        return tracer.hasContext(headers) ? isFull() : running == null;
    }

    /** Delivers a copy of a record that {@link #passes}. */
    void forward(
            String node,
            Record<@Nullable Object, @Nullable Object> record,
            Consumer<Record<@Nullable Object, @Nullable Object>> delivery) {
        if (tracer.hasContext(record.headerArray())) {
            resume("emit " + node, record.headerArray(), () -> delivery.accept(withContext(record)));
        } else {
            delivery.accept(withContext(record));
        }
    }

    /** Returns a copy of a record with the context of the running span. */
    public Record<@Nullable Object, @Nullable Object> withContext(Record<@Nullable Object, @Nullable Object> record) {
        return record.withHeaders(new RecordHeaders(withContext(record.headerArray())));
    }

    Header[] withContext(Header[] headers) {
        return running == null ? headers : running.addTo(headers);
    }

    /** Gives output no spans while a condition holds. */
    public void omitSendsWhile(BooleanSupplier condition) {
        omitsSends = condition;
    }

    /** Returns an output that gives each record a span, whose context it then carries. */
    public Appending sendingTo(Appending transaction) {
        return (partition, timestamp, key, value, headers) -> {
            if (isFull() || omitsSends.getAsBoolean()) {
                transaction.append(partition, timestamp, key, value, headers);
                return;
            }
            Span span = tracer.send(task, partition, headers, value == null);
            try {
                transaction.append(partition, timestamp, key, value, span.addTo(headers));
            } catch (Throwable refusal) { // the transaction may commit without this record
                span.failed(refusal);
                span.end(Outcome.ABORTED);
                throw refusal;
            }
            hold(span);
            if (undo.isRecording() && span.isRecording()) {
                undo.add(() -> abortSend(span));
            }
        };
    }

    private void abortSend(Span span) {
        open.remove(open.lastIndexOf(span));
        heldSpans.decrementAndGet();
        span.end(Outcome.ABORTED);
    }

    /** Notes an error in the running span, although an exception handler may let the task continue. */
    public void failed(Throwable error) {
        if (running != null) {
            running.failed(error);
        }
    }

    @Override
    public void sealed() {
        sealed = open;
        open = new ArrayList<>();
    }

    @Override
    public void committed() {
        endSealed(Outcome.COMMITTED);
    }

    /** Called when all work since the last commit is known to be lost, including a commit that has failed. */
    @Override
    public void aborted() {
        endSealed(Outcome.ABORTED);
        rewound();
    }

    @Override
    public void closed() {
        rewound();
    }

    /** Ends all spans. */
    @Override
    public void rewound() {
        endSealed(Outcome.UNCONFIRMED);
        sealed();
        endSealed(Outcome.ABORTED);
    }

    private void endSealed(Outcome outcome) {
        List<Span> ending = sealed;
        sealed = List.of();
        heldSpans.addAndGet(-ending.size());
        ending.forEach(span -> span.end(outcome));
    }
}
