package io.streamwright.task.graph;

import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogRecord;
import io.streamwright.loop.Clock;
import io.streamwright.metrics.BusyTimer;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.metrics.Sampler;
import io.streamwright.metrics.Samples;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.Record;
import io.streamwright.task.fault.RecordFault;
import io.streamwright.task.fault.Suspects;
import io.streamwright.task.time.NodeTime;
import io.streamwright.topology.UndoLog;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * A source, processor or sink as it runs in one task, with the children to which it forwards records.
 *
 * <p>Confined to the task's thread.
 */
public abstract class GraphNode {
    private final String name;
    private final NodeTime time;
    private final Clock clock;

    private final Sampler received = new Sampler();
    private final Samples ageMs = new Samples();
    private GraphNode[] children = new GraphNode[0];
    private boolean isForwardedTo;
    private long withoutValue;
    private long onlyWithValue;
    private long finishedResults;

    /** Whether the node's time {@linkplain NodeTime#needsRecords needs its records}. Set before {@link #init}. */
    boolean followsTime;

    /** Whether closing it runs user code: a processor, a transformer, or a wrapper's decorator. */
    boolean hasUserCode;

    /** Whether the running processor is a user's or a wrapper's, and so may catch the exception of {@code forward}. */
    boolean mayCatch;

    /** Null unless the node's details are published. */
    @Nullable
    BusyTimer busy;

    /** Null unless something waits for the end of this node's calls of {@code forward}. */
    @Nullable
    ForwardCall forwardCall;

    /** Null unless some records are not meant for all nodes. */
    @Nullable
    Router router;

    private @Nullable Interceptor interceptor;

    /** Whether it has a router or an interceptor. */
    private boolean isDiverted;

    /** Null unless a failure behind this node must wait until it has finished its record. */
    @Nullable
    PostponedFault postponed;

    GraphNode(String name, NodeTime time, Clock clock) {
        this.clock = clock;
        this.time = time;
        this.name = name;
    }

    final NodeTime time() {
        return time;
    }

    public String name() {
        return name;
    }

    /** The nodes this one forwards to, in the order in which they were added to the topology. */
    final GraphNode[] children() {
        return children;
    }

    /** Tracks this node's calls of {@code forward} from now on. */
    final ForwardCall followForwards() {
        if (forwardCall == null) {
            forwardCall = new ForwardCall();
        }
        return forwardCall;
    }

    final void connect(List<GraphNode> children) {
        this.children = children.toArray(GraphNode[]::new);
        children.forEach(child -> child.isForwardedTo |= !isSource());
    }

    final void route(@Nullable Router next) {
        router = next;
        isDiverted = router != null || interceptor != null;
    }

    /** Puts an interceptor before any that the node has. */
    final void intercept(Interceptor outer) {
        Interceptor inner = interceptor;
        interceptor = inner == null
                ? outer
                : (Record<@Nullable Object, @Nullable Object> record,
                        Consumer<Record<@Nullable Object, @Nullable Object>> process) -> outer.deliver(
                        record, (Record<@Nullable Object, @Nullable Object> passed) -> inner.deliver(passed, process));
        isDiverted = true;
    }

    /** Returns whether one of the parents is a processor. */
    final boolean isForwardedTo() {
        return isForwardedTo;
    }

    /** Adds this node's metrics. Only sources and nodes without children measure end-to-end latency (KIP-613). */
    void publishMetrics(MetricGroup node) {
        node.total("process", "records that reached the node", received::count);
        if (isSource()) { // as in Kafka Streams; a rate for every node would double the metrics of a large topology
            node.rate("process", "records that reached the node", received::count);
        }
        if (isSource() || children.length == 0) {
            node.sampleWith(received);
            node.avgMinAndMax("record-e2e-latency", "time in ms from a record's timestamp to this node", ageMs);
        }
    }

    /** Adds the metrics that only the inspector and the recording level DEBUG need. */
    final void publishDetails(MetricGroup node) {
        node.total("forward", "records that left the node", this::forwarded);
        busy = new BusyTimer(node);
        node.total("busy-time-ns", "nanoseconds spent on records in the node, estimated from a sample", busy::nanos);
    }

    /** Returns the number of records that have left this node. Other threads may see a slightly older number. */
    long forwarded() {
        return received.count();
    }

    boolean isSource() {
        return false;
    }

    /** Called before the node works. Gives the log up, unless that can cover the node's effects. */
    void prepareUndo(UndoLog log) {
        log.giveUp();
    }

    /** Counts a record that has reached this node. */
    final void receive(Record<?, ?> record) {
        if (followsTime) {
            time.received(record.timestamp());
        }
        if (received.next()) {
            ageMs.record((double) (clock.nowMs() - record.timestamp()));
        }
        if (record.value() == null) {
            withoutValue++;
        } else if (record.key() == null) {
            onlyWithValue++;
        }
    }

    final void resultFinished() {
        finishedResults++;
    }

    /** See {@link Suspects.Nodes#count}. */
    final long count(Suspects.Control control) {
        return switch (control) {
            case RECORD -> received.count() - withoutValue;
            case KEYED_RECORD -> received.count() - withoutValue - onlyWithValue;
            case RESULT -> finishedResults;
        };
    }

    /**
     * Passes a record to some of this node's children in turn. Each receives the headers as they are now, whatever an
     * earlier one does to them. The record is copied only if headers are in use.
     */
    static void deliver(Record<@Nullable Object, @Nullable Object> record, GraphNode[] children, Cursor cursor) {
        TaskTrace trace = cursor.trace();
        if (trace != null && deliverInTrace(trace, record, children, cursor)) {
            return;
        }
        GraphNode sender = cursor.node();
        Header[] headers = children.length > 1 ? record.headerArray() : LogRecord.NO_HEADERS;
        Record<@Nullable Object, @Nullable Object> own = record;
        for (int index = 0; index < children.length; index++) {
            if (index > 0 && (headers.length > 0 || own.headerArray().length > 0)) {
                own = record.withHeaders(new RecordHeaders(headers));
                cursor.record(own);
            }
            cursor.moveTo(children[index]);
            GraphNode child = children[index];
            try {
                if (child.isDiverted) {
                    child.divert(own, cursor);
                } else if (child.busy == null) {
                    child.process(own);
                } else {
                    child.processTimed(own);
                }
            } catch (RecordFault fault) {
                if (sender == null || sender.postponed == null || !sender.postponed.take(fault, child.name)) {
                    throw fault;
                }
                cursor.timestamp(own.timestamp());
                cursor.record(own);
            }
        }
    }

    private void divert(Record<@Nullable Object, @Nullable Object> record, Cursor cursor) {
        if (router == null) {
            processIntercepted(record);
        } else {
            cursor.undoLog().giveUp(); // a fill keeps track of the rows that pass
            router.deliver(name, record, this::processIntercepted);
        }
    }

    private void processIntercepted(Record<@Nullable Object, @Nullable Object> record) {
        if (interceptor == null) {
            processTimed(record);
        } else {
            interceptor.deliver(record, this::processTimed);
        }
    }

    private void processTimed(Record<@Nullable Object, @Nullable Object> record) {
        BusyTimer timer = busy;
        if (timer == null) {
            process(record);
            return;
        }
        timer.start();
        try {
            process(record);
        } finally {
            timer.stop();
        }
    }

    /** Delivers a record that lacks the running span's context, and returns whether it was one. */
    private static boolean deliverInTrace(
            TaskTrace trace, Record<@Nullable Object, @Nullable Object> record, GraphNode[] children, Cursor cursor) {
        GraphNode sender = cursor.node();
        // The record of a source has its span already, or restores a store and gets none.
        if (sender == null || sender.isSource() || children.length == 0 || trace.passes(record)) {
            return false;
        }
        trace.forward(sender.name, record, traced -> {
            cursor.record(traced);
            deliver(traced, children, cursor);
        });
        return true;
    }

    /** Makes the node ready for records; called again after each {@link #close}. */
    abstract void init();

    /** Processes a record depth first, returning after all descendants have processed the results. */
    abstract void process(Record<@Nullable Object, @Nullable Object> record);

    /** Takes the node's turn in a pass, and forwards the results that event time has made due, such as closed windows. */
    void advanceTime() {
        time.advance();
    }

    /** Forwards the results that this node must emit before a commit, such as cached table updates. */
    void emitPending() {}

    /** Returns the list for the processors that a wrapper's decorator creates in this node; null if it runs no processor. */
    @Nullable
    List<EmitOnCommit> decorated() {
        return null;
    }

    /** Forwards cached table updates ahead of the commit. */
    void flushCache() {}

    /** Loads the cached table updates for the keys with these hashes into the CPU cache. */
    void prefetchCache(int[] keyHashes) {}

    /** Closes the node's user code while it may still forward and write. */
    void finish() {}

    final StreamsException failureToClose(TaskId task, Throwable cause) {
        return new StreamsException("processor " + name + " of task " + task + " failed to close", cause);
    }

    /** Releases the running processor. Does nothing if the node is not initialized. */
    abstract void close();
}
