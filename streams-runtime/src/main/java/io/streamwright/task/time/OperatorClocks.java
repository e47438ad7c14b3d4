package io.streamwright.task.time;

import com.google.common.graph.Traverser;
import com.google.common.math.LongMath;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a separate event time, called a clock, for each operator of a task that closes windows or expires state.
 *
 * <p>Clocks and store expiry stand still while an operator has postponed due results to a later transaction. Otherwise
 * the record that made them due would overtake them and make them late downstream. Nor do records advance the clocks
 * while a commit propagates event time through the topology ({@link #pass}): there each clock advances only after the
 * operators upstream have emitted.
 *
 * <p>Confined to the task's thread.
 */
public final class OperatorClocks {
    private static final long FROZEN_LEAD_MS = Long.MAX_VALUE;
    private static final String PAUSED = "paused";
    private static final String TIMES_OMITTED = "clocks-omitted";

    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Map<String, SharedClock> clocks = new HashMap<>();

    private BooleanSupplier budget = () -> true;
    private Consumer<String> punctuator = node -> {};
    private SavedTimes committed = new SavedTimes();
    private long passTimeMs;
    private @Nullable Node advancing;
    private boolean paused;
    private boolean inPass;
    private boolean holdsResults;
    private @Nullable List<Node> entries;

    /**
     * Whether the current or next commit only emits results that operators postponed because too many were due at once.
     * No operator's event time advances until all of them are emitted.
     */
    private boolean resuming;

    /**
     * Creates the event-time tracking for the nodes of a sub-topology. Until configured further, time follows the
     * record timestamps alone and no results are postponed, as standby and global stores need.
     */
    public OperatorClocks(SubTopology subTopology) {
        subTopology.nodes().forEach(node -> nodes.put(node.name(), new Node(node)));
    }

    /**
     * Sets the check that operators call before emitting each result that event time has made due, such as a closed
     * window. If {@code takesResult} returns false, the remaining results are postponed to a later transaction.
     */
    public void limitEmissions(BooleanSupplier takesResult) {
        budget = takesResult;
    }

    public Node node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    /**
     * Returns the current event time of the operator clock named {@code clock}; {@link OperatorClock#NONE} if no
     * operator has created it.
     */
    public long timeMs(String clock) {
        SharedClock found = clocks.get(clock);
        return found == null ? OperatorClock.NONE : found.timeMs;
    }

    /**
     * Returns whether event time stands still because an operator has postponed due results to a later transaction. It
     * stays true until all of them are emitted and one further commit has advanced the clocks.
     */
    public boolean isPaused() {
        return paused;
    }

    /** Returns whether an operator has announced that it holds results back until event time advances. */
    boolean holdsResults() {
        return holdsResults;
    }

    /** Returns the operator whose announced result is due first, with the name that {@code labels} gives its node. */
    Optional<TimeStatus.Pending> firstPending(UnaryOperator<String> labels) {
        SharedClock first = null;
        long firstDueMs = Long.MAX_VALUE;
        for (SharedClock clock : clocks.values()) {
            long dueMs = clock.observedMs < 0 || clock.dueMs == null
                    ? OperatorClock.NONE
                    : clock.dueMs.applyAsLong(clock.observedMs);
            if (dueMs > clock.timeMs && dueMs < firstDueMs) {
                first = clock;
                firstDueMs = dueMs;
            }
        }
        return first == null
                ? Optional.empty()
                : Optional.of(new TimeStatus.Pending(labels.apply(first.lastUser.name), first.timeMs, firstDueMs));
    }

    /**
     * Returns the nodes at which the time of the task's inputs enters the topology: on each path from a source, the first
     * sink or operator with a clock, unless a user's processor comes before it. The operators must be initialized.
     */
    List<Node> entries() {
        if (entries == null) {
            entries = new ArrayList<>();
            Set<Node> beforeEntries = new HashSet<>();
            for (Node node : nodes.values()) {
                if (node.isSource() || (node.builtIn && !Collections.disjoint(beforeEntries, node.parents))) {
                    if (node.isSink || !node.clocks.isEmpty()) {
                        entries.add(node);
                    } else {
                        beforeEntries.add(node);
                    }
                }
            }
        }
        return entries;
    }

    static boolean isPaused(SavedTimes saved) {
        return saved.get(PAUSED) != SavedTimes.NONE;
    }

    /**
     * Advances event time through the topology during a commit, and runs the due punctuations of user processors.
     *
     * @param streamTimeMs the task's stream time after the pass
     * @param visitNodes must call {@link Node#advance} for each node, parents first
     * @param punctuateNode runs the due punctuations of the processor with the given name
     */
    void pass(long streamTimeMs, Runnable visitNodes, Consumer<String> punctuateNode) {
        passTimeMs = streamTimeMs;
        punctuator = punctuateNode;
        paused = false;
        inPass = true;
        try {
            visitNodes.run();
            boolean clocksAreBehind = resuming;
            resuming = paused;
            paused |= clocksAreBehind;
        } finally {
            inPass = false;
            advancing = null;
        }
    }

    void save(SavedTimes saved, boolean withTimes) {
        if (paused) {
            saved.put(PAUSED, 1);
        }
        if (!withTimes) {
            saved.put(TIMES_OMITTED, 1);
        }
        clocks.values().forEach(clock -> clock.save(saved, withTimes));
    }

    /**
     * Discards the operators' event times after a rollback. The recreated operators continue from the committed times
     * in {@code saved}.
     */
    void rewind(SavedTimes saved) {
        committed = saved;
        // Clocks without a saved time start from nothing, and must catch up before a late record can reopen a window.
        paused = isPaused(saved) || areTimesOmitted();
        resuming = paused;
        clocks.clear();
        entries = null;
        for (Node node : nodes.values()) {
            node.clocks.clear();
            node.floorMs = OperatorClock.NONE;
        }
    }

    private boolean areTimesOmitted() {
        return committed.get(TIMES_OMITTED) != SavedTimes.NONE;
    }

    /** Event time at one node of the topology. */
    public final class Node {
        private final String name;
        private final List<Node> parents;
        private final boolean builtIn;
        private final boolean isSink;
        private final List<SharedClock> clocks = new ArrayList<>();

        private LongSupplier storeLead = () -> 0;
        private LongSupplier clockLead = () -> 0;
        private BooleanSupplier sharedStoreIsBehind = () -> false;

        /**
         * A lower bound for the timestamps that this node will still forward, late records aside; {@link
         * Long#MAX_VALUE} before an entry node, or if its inputs are idle and never had a record.
         */
        private long floorMs = OperatorClock.NONE;

        /** The floor of the task's inputs if this is one of the {@link #entries}; otherwise {@link Long#MAX_VALUE}. */
        private long entryFloorMs = Long.MAX_VALUE;

        private Node(TopologyNode node) {
            this.name = node.name();
            // Time does not follow the backward edge on which a foreign-key join renews subscriptions.
            this.parents = node.parents().stream()
                    .filter(nodes::containsKey)
                    .map(OperatorClocks.this::node)
                    .toList();
            this.builtIn = !(node instanceof ProcessorNode processor)
                    || processor.work().isBuiltIn();
            this.isSink = node instanceof SinkNode;
        }

        String name() {
            return name;
        }

        private boolean isSource() {
            return parents.isEmpty();
        }

        boolean hasOnlySourcesAsParents() {
            return parents.stream().allMatch(Node::isSource);
        }

        /** Returns the highest timestamp that the node's operator has seen; -1 if it has none or no clock. */
        long observedMs() {
            return clocks.stream().mapToLong(clock -> clock.observedMs).reduce(OperatorClock.NONE, Math::max);
        }

        /**
         * Returns how far the node's input is ahead of the slowest upstream task in event time. Its stores subtract this
         * from a record's timestamp before they expire entries. Returns {@code Long.MAX_VALUE} while records must not
         * advance time at all.
         */
        public long leadMs() {
            return leadOfRecordMs(storeLead);
        }

        private long leadOfRecordMs(LongSupplier lead) {
            return paused || inPass ? FROZEN_LEAD_MS : lead.getAsLong();
        }

        /**
         * Returns the stream time for this node's operator. During its turn in a pass, that is already the time to which
         * the task advances, so that it expires rows before the operators behind it close their windows.
         */
        public long streamTimeMs(long taskTimeMs) {
            return advancing == this ? Math.max(taskTimeMs, passTimeMs) : taskTimeMs;
        }

        /**
         * Returns whether the node is a source, a sink or a built-in DSL operator, as opposed to a user's processor.
         */
        public boolean isBuiltIn() {
            return builtIn;
        }

        /**
         * Makes the node's time wait for upstream tasks.
         *
         * @param storeLeadMs supplies the value of {@link #leadMs}
         * @param clockLeadMs supplies the same for the node's clocks, which may wait for fewer inputs
         * @param storeIsBehind tells whether records that are older than the node's input may still reach a store that
         *     it shares with other nodes, such as the table of a join
         */
        void follow(LongSupplier storeLeadMs, LongSupplier clockLeadMs, BooleanSupplier storeIsBehind) {
            storeLead = storeLeadMs;
            clockLead = clockLeadMs;
            sharedStoreIsBehind = storeIsBehind;
        }

        long floorMs() {
            return floorMs;
        }

        /**
         * Returns how far below {@code receivedMs}, the highest timestamp that has reached this node, the timestamps of
         * results can be that operators upstream still hold back; 0 if there are no such operators.
         */
        long heldBackMs(long receivedMs) {
            long lagMs = 0;
            if (holdsResults) {
                for (Node ancestor :
                        Traverser.<Node>forGraph(node -> node.parents).breadthFirst(this)) {
                    for (SharedClock clock : ancestor.clocks) {
                        lagMs = Math.max(lagMs, clock.heldBackMs(receivedMs));
                    }
                }
            }
            return lagMs;
        }

        void setEntryFloor(long timeMs) {
            entryFloorMs = timeMs;
        }

        /**
         * Returns the named event-time clock for this node's operator, creating it on first use. Backs {@link
         * io.streamwright.topology.OperatorNotes#clock}.
         *
         * @param observedMs the highest timestamp that the operator has seen, according to its store
         * @param earliestResult maps an event time to the lowest timestamp that the operator may still emit after it
         * @param listener emits the due results when a commit has advanced the clock
         */
        public OperatorClock open(String name, long observedMs, LongUnaryOperator earliestResult, Runnable listener) {
            SharedClock clock = OperatorClocks.this.clocks.computeIfAbsent(
                    name, any -> new SharedClock(name, observedMs, earliestResult, this, listener));
            clock.users.add(this);
            clock.lastUser = this;
            clock.listener = listener;
            clocks.add(clock);
            return clock;
        }

        /**
         * Advances the node's event time and lets its operator emit the results that are due. Does nothing unless a
         * commit is propagating event time through the topology ({@link OperatorClocks#pass}).
         */
        public void advance() {
            if (!inPass || paused) {
                return;
            }
            floorMs = builtIn ? inputFloorMs() : OperatorClock.NONE;
            advancing = resuming ? null : this;
            if (!builtIn && !resuming) {
                punctuator.accept(name);
            }
            for (SharedClock clock : clocks) {
                // A shared clock waits until the parents of all its operators have had their turn.
                if (clock.lastUser == this) {
                    if (!resuming) {
                        clock.advance();
                    }
                    clock.listener.run();
                }
            }
        }

        private long inputFloorMs() {
            return parents.stream().mapToLong(Node::floorMs).reduce(entryFloorMs, Math::min);
        }
    }

    private final class SharedClock implements OperatorClock {
        private final String key;
        private final LongUnaryOperator earliestResult;
        private final Set<Node> users = new HashSet<>();
        private final Map<String, Long> notes = new HashMap<>();

        private Node lastUser;
        private Runnable listener;
        /** Null unless the operator holds results back. */
        private @Nullable LongUnaryOperator dueMs;

        private long observedMs;
        private long timeMs;

        SharedClock(String name, long observedMs, LongUnaryOperator earliestResult, Node user, Runnable listener) {
            this.key = "clock/" + name;
            this.earliestResult = earliestResult;
            this.lastUser = user;
            this.listener = listener;
            this.observedMs = observedMs;
            this.timeMs = committed.get(key, areTimesOmitted() ? NONE : observedMs);
        }

        @Override
        public long timeMs() {
            return timeMs;
        }

        @Override
        public long observe(long timestamp) {
            observedMs = Math.max(observedMs, timestamp);
            if (observedMs > timeMs) {
                timeMs = Math.max(timeMs, observedMs - lastUser.leadOfRecordMs(lastUser.clockLead));
            }
            return timeMs;
        }

        void advance() {
            timeMs = Math.max(timeMs, observedMs - lastUser.clockLead.getAsLong());
            long floorMs = users.stream().mapToLong(Node::inputFloorMs).min().orElseThrow();
            if (lastUser.sharedStoreIsBehind.getAsBoolean()) {
                floorMs = Math.min(floorMs, timeMs);
            }
            if (floorMs != Long.MAX_VALUE) {
                timeMs = Math.max(timeMs, floorMs);
                lastUser.floorMs = Math.max(NONE, Math.min(floorMs, earliestResult.applyAsLong(floorMs)));
            }
        }

        /**
         * Returns this operator's share of {@link Node#heldBackMs}. A timestamp above those that it has seen was shifted
         * by a processor or comes from another branch, and does not count. Otherwise an operator without input would stop
         * time downstream.
         */
        long heldBackMs(long receivedMs) {
            long earliestMs = dueMs == null ? Long.MIN_VALUE : earliestResult.applyAsLong(timeMs);
            return earliestMs == Long.MIN_VALUE
                    ? 0
                    : LongMath.saturatedSubtract(Math.min(receivedMs, observedMs), earliestMs);
        }

        @Override
        public boolean mayEmit() {
            if (!paused && !budget.getAsBoolean()) {
                paused = true;
                resuming |= !inPass;
            }
            return !paused;
        }

        @Override
        public void holdsResultsUntil(LongUnaryOperator due) {
            dueMs = due;
            holdsResults = true;
        }

        @Override
        public long note(String name) {
            return notes.computeIfAbsent(name, any -> committed.get(key + "/" + name));
        }

        @Override
        public void setNote(String name, long value) {
            notes.put(name, value);
        }

        /**
         * Adds this clock's event time and the operator's named values to {@code saved}, which is committed as offset
         * metadata. The time is omitted if it equals the highest timestamp seen, which the operator's store already
         * has.
         */
        void save(SavedTimes saved, boolean withTime) {
            if (withTime && timeMs != observedMs) {
                saved.put(key, timeMs);
            }
            notes.forEach((name, value) -> {
                if (value != NONE) {
                    saved.put(key + "/" + name, value);
                }
            });
        }
    }
}
