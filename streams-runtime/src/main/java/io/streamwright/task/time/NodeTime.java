package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import io.streamwright.task.input.SavedTimes;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.TopologyNode;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Event time at one node of a task: derives the node's time from its parents, and the watermark for its children.
 *
 * <p>A node <em>waits</em> if older records can follow newer ones because of the topology: behind a repartition topic
 * with a watermark, or behind an operator that holds results. Its time then advances only in a pass. Any other node
 * follows its records, as in Kafka Streams.
 *
 * <p>Confined to the task's thread.
 */
public final class NodeTime {
    private final OperatorClocks task;
    private final String name;
    private final List<NodeTime> parents;
    private final boolean builtIn;
    private final boolean hasStores;

    /** The nodes with which this one shares a store that expires entries by time, itself included. */
    private List<NodeTime> storeUsers = List.of();

    /** The earlier nodes that write those stores. The node's clock waits for them as for its parents. */
    private List<NodeTime> storeWriters = List.of();

    private @Nullable SharedClock clock;
    private @Nullable OperatorWork work;
    private boolean hasWatermark;
    private boolean waits;
    private boolean storeWaits;
    private boolean punctuates;

    /** Null if no input partition of the task reaches the node. */
    private @Nullable Watermark input;

    private long newestMs = UNKNOWN;
    private long newestForwardedMs = UNKNOWN;
    /** The time of the watermark before the node at its last turn. */
    private long passedMs = UNKNOWN;

    private long shiftMs;
    private long storeLimitMs = UNKNOWN;

    NodeTime(OperatorClocks task, TopologyNode node, List<NodeTime> parents) {
        this.task = task;
        this.name = node.name();
        this.parents = parents;
        this.builtIn =
                !(node instanceof ProcessorNode processor) || processor.work().isBuiltIn();
        this.hasStores =
                node instanceof ProcessorNode processor && !processor.stores().isEmpty();
    }

    String name() {
        return name;
    }

    /** Returns whether the node is a source, a sink or a DSL operator, as opposed to a user's processor. */
    public boolean isBuiltIn() {
        return builtIn;
    }

    /** Notes a record that has reached the node. */
    public void received(long timestamp) {
        newestMs = Math.max(newestMs, timestamp);
    }

    /**
     * Notes a record that the node forwards, to learn by how much a user's processor shifts timestamps.
     *
     * @param causeMs the timestamp of the record being processed, or the time of the punctuation
     */
    public void forwarded(long timestamp, long causeMs) {
        if (!builtIn && timestamp >= newestForwardedMs) {
            newestForwardedMs = timestamp;
            shiftMs = timestamp - Math.min(causeMs, newestMs);
        }
    }

    /** Notes that the node's processor has scheduled a punctuation, from which it may forward records that it held. */
    public void schedulesPunctuation() {
        punctuates = true;
    }

    /**
     * Returns the named clock for this node's operator, creating it on first use. Backs {@link
     * io.streamwright.topology.OperatorNotes#clock}.
     *
     * @param loggedMs a time that the clock has reached according to its store, in case the offsets do not have it
     */
    public OperatorClock open(
            String clockName, long observedMs, long loggedMs, LongUnaryOperator earliestResult, Runnable listener) {
        SharedClock opened = task.clock(clockName, observedMs, loggedMs, earliestResult);
        opened.addUser(this, listener);
        clock = opened;
        return opened;
    }

    /** Returns the time beyond which the node's stores must not advance when they expire entries. */
    public long expiryLimitMs() {
        task.link();
        return task.standsStill() ? UNKNOWN : storeWaits ? storeLimitMs : Long.MAX_VALUE;
    }

    /**
     * Returns the stream time for this node's operator. During its turn in a pass, that is already the time to which the
     * task advances, so that it expires rows before the operators behind it close their windows.
     */
    public long streamTimeMs(long taskTimeMs) {
        return task.streamTimeMs(this, taskTimeMs);
    }

    /** Returns the time up to which the node has received its records; unlimited unless it waits. */
    public long receivedUpToMs() {
        task.link();
        return waits ? passedMs : Long.MAX_VALUE;
    }

    void waitFor(@Nullable OperatorWork newWork) {
        work = newWork;
    }

    boolean isBusy() {
        return work != null && work.isBusy();
    }

    /** Returns whether a pass would bring the node to the time of its next timer. */
    boolean wouldFireTimer() {
        return waits
                && work != null
                && input != null
                && passedMs < work.dueEventTimeMs()
                && work.dueEventTimeMs() <= input.timeMs();
    }

    /** Takes the node's turn in a pass, if one is running: advances its time, and lets it emit what is due. */
    public void advance() {
        if (task.startTurn(this)) {
            readParents();
            passedMs = Math.max(passedMs, input == null ? UNKNOWN : input.timeMs());
            // Only at its last node have the parents of all the clock's nodes had their turn.
            if (clock != null && clock.lastUser().equals(this)) {
                clock.advance();
            }
        }
    }

    // ---- the rule

    /** Sets the watermark of a source node's partitions. */
    void setInput(@Nullable Watermark watermark) {
        input = watermark;
    }

    /** Recomputes the watermark before this node. The parents must have done so. Changes no time. */
    void readParents() {
        input = parents.isEmpty() ? input : Watermark.of(parents, NodeTime::output);
    }

    @Nullable
    Watermark input() {
        return input;
    }

    private @Nullable Watermark output() {
        if (input == null || parents.isEmpty()) {
            return input;
        }
        Watermark held = work == null ? input : input.heldAt(work.earliestPendingMs(), work.isBusy());
        if (builtIn) {
            return clock == null ? held.withParent(UNKNOWN) : clock.behind(held);
        }
        boolean hasShift = newestForwardedMs != UNKNOWN || shiftMs != 0;
        return held.behindProcessor(
                hasShift ? shiftMs : task.shared(TimeFlow.shiftKey(name), 0), hasStores, punctuates);
    }

    /** Returns whether the node's time can only be derived from the newest timestamp that it got in any task. */
    boolean needsSharedNewest() {
        return parents.stream()
                .anyMatch(parent -> !parent.parents.isEmpty() && (parent.clock == null || parent.holdsResults()));
    }

    private boolean holdsResults() {
        return clock != null && clock.holdsResults();
    }

    /** Returns the time that the node's clock must not pass, because older records may still reach a store it reads. */
    long storeWritersMs() {
        return lowestInputMs(storeWriters);
    }

    private static long lowestInputMs(List<NodeTime> nodes) {
        long lowestMs = Long.MAX_VALUE;
        for (NodeTime node : nodes) {
            if (node.waits && node.input != null) {
                lowestMs = Math.min(lowestMs, node.input.timeMs());
            }
        }
        return lowestMs;
    }

    /** Lets the node's stores expire what no record still to come and no pending result needs. Call it after a pass. */
    void releaseStores() {
        if (storeWaits) {
            long ownMs = clock != null && clock.observedMs() != UNKNOWN
                    ? clock.timeMs()
                    : newestMs - (input == null ? 0 : input.leadMs());
            storeLimitMs = Math.max(storeLimitMs, Math.min(ownMs, lowestInputMs(storeUsers)));
        }
    }

    // ---- which nodes wait

    void shareStores(List<NodeTime> users, List<NodeTime> writers) {
        storeUsers = users;
        storeWriters = writers;
    }

    /** Decides whether the node waits. The parents must have done so. */
    void link(boolean isWatermarkedSource, boolean waitsForHeldResults) {
        hasWatermark = isWatermarkedSource || parents.stream().anyMatch(NodeTime::hasWatermark);
        waits = hasWatermark
                || parents.stream()
                        .anyMatch(parent ->
                                parent.waits || parent.work != null || (waitsForHeldResults && parent.holdsResults()));
    }

    /** Decides whether the node's stores wait, and returns whether they, its clock or its timers do. Call it after all links. */
    boolean linkStores() {
        storeWaits = storeUsers.stream().anyMatch(user -> user.waits);
        return storeWaits || (clock != null && clockWaits()) || (work != null && waits);
    }

    boolean hasWatermark() {
        return hasWatermark;
    }

    boolean clockWaits() {
        return waits || storeWriters.stream().anyMatch(writer -> writer.waits);
    }

    // ---- committed state

    void save(SavedTimes saved) {
        if (waits && work != null && work.dueEventTimeMs() <= passedMs) {
            saved.put("passed/" + name, passedMs); // its due timers must fire after a restart too
        }
        if (shiftMs != 0) {
            saved.put(TimeFlow.shiftKey(name), shiftMs);
        }
    }

    void rewind(SavedTimes saved) {
        clock = null;
        punctuates = false;
        newestMs = UNKNOWN;
        newestForwardedMs = UNKNOWN;
        shiftMs = builtIn ? 0 : saved.get(TimeFlow.shiftKey(name), 0);
        storeLimitMs = UNKNOWN;
        passedMs = saved.get("passed/" + name);
    }
}
