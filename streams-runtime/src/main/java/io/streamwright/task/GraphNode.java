package io.streamwright.task;

import io.streamwright.processor.api.Record;
import io.streamwright.task.time.OperatorClocks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A source, processor or sink as it runs in one task, with the children to which it forwards records.
 *
 * <p>Confined to the task's thread.
 */
abstract class GraphNode {
    private final String name;
    private final OperatorClocks.Node time;
    private final ForwardCall forwardCall = new ForwardCall();
    private GraphNode[] children = new GraphNode[0];

    GraphNode(String name, OperatorClocks.Node time) {
        this.time = time;
        this.name = name;
    }

    final OperatorClocks.Node time() {
        return time;
    }

    String name() {
        return name;
    }

    /** The nodes this one forwards to, in the order in which they were added to the topology. */
    final GraphNode[] children() {
        return children;
    }

    final ForwardCall forwardCall() {
        return forwardCall;
    }

    final void connect(List<GraphNode> children) {
        this.children = children.toArray(GraphNode[]::new);
    }

    /** Makes the node ready for records; called again after each {@link #close}. */
    abstract void init();

    /** Processes a record depth first, returning after all descendants have processed the results. */
    abstract void process(Record<@Nullable Object, @Nullable Object> record);

    /**
     * Forwards the results that this node must emit before a commit: cached table updates, and results that event time
     * has made due, such as closed windows.
     */
    void emitPending() {
        time.advance();
    }

    /** Forwards cached table updates ahead of the commit. */
    void flushCache() {}

    /** Releases the running processor. Does nothing if the node is not initialized. */
    abstract void close();
}
