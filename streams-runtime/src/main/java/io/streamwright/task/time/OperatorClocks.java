package io.streamwright.task.time;

import io.streamwright.task.input.SavedTimes;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks event time separately for the operators of a task, which use it to close windows and expire state.
 *
 * <p>Clocks and store expiry stand still while an operator has postponed due results to a later transaction. Otherwise
 * the record that made them due would overtake them and make them late downstream. Records do not advance the clocks
 * during {@link #pass} either, where each clock advances only after the operators upstream have emitted.
 *
 * <p>Confined to the task's thread.
 */
public final class OperatorClocks {
    private static final long FROZEN_LEAD_MS = Long.MAX_VALUE;
    private static final String PAUSED = "paused";

    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<String, SharedClock> clocks = new HashMap<>();

    private BooleanSupplier budget = () -> true;
    private Consumer<String> punctuator = node -> {};
    private SavedTimes committed = new SavedTimes();
    private boolean paused;
    private boolean inPass;

    /**
     * Whether the current or next {@link #pass} only emits postponed results. No clock advances until all of them are
     * emitted.
     */
    private boolean resuming;

    /** Creates clocks that follow the records and never pause, as those of standby and global stores do. */
    public OperatorClocks(SubTopology subTopology) {
        subTopology.nodes().forEach(node -> nodes.put(node.name(), new Node(node)));
    }

    /**
     * Sets the check that is called before each due result. If it returns false, the remaining results are postponed.
     */
    public void limitEmissions(BooleanSupplier takesResult) {
        budget = takesResult;
    }

    public Node node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    /** Returns the time of a clock; {@link OperatorClock#NONE} if no operator has opened it. */
    public long timeMs(String clock) {
        SharedClock found = clocks.get(clock);
        return found == null ? OperatorClock.NONE : found.timeMs;
    }

    /** Returns whether an operator has due results left, or the clocks have yet to catch up after that. */
    public boolean isPaused() {
        return paused;
    }

    static boolean isPaused(SavedTimes saved) {
        return saved.get(PAUSED) != SavedTimes.NONE;
    }

    /**
     * Advances event time through the topology during a commit, and runs the due punctuations of user processors.
     * {@code visitNodes} must call {@link Node#advance} for each node, parents first.
     */
    void pass(Runnable visitNodes, Consumer<String> punctuateNode) {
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
        }
    }

    void save(SavedTimes saved) {
        if (paused) {
            saved.put(PAUSED, 1);
        }
        clocks.values().forEach(clock -> clock.save(saved));
    }

    /** Discards the clocks after a rollback. The recreated operators reopen them at their committed times. */
    void rewind(SavedTimes saved) {
        committed = saved;
        paused = isPaused(saved);
        resuming = paused;
        clocks.clear();
        for (Node node : nodes.values()) {
            node.clocks.clear();
            node.floorMs = OperatorClock.NONE;
        }
    }

    /** Event time at one node of the topology. */
    public final class Node {
        private final String name;
        private final List<Node> parents;
        private final boolean builtIn;
        private final List<SharedClock> clocks = new ArrayList<>();

        private @Nullable LongSupplier inputLead;

        /** A lower bound for the timestamps of future output that is not late; {@link Long#MAX_VALUE} if there is no input. */
        private long floorMs = OperatorClock.NONE;

        private Node(TopologyNode node) {
            this.name = node.name();
            // Time does not follow the backward edge on which a foreign-key join renews subscriptions.
            this.parents = node.parents().stream()
                    .filter(nodes::containsKey)
                    .map(OperatorClocks.this::node)
                    .toList();
            this.builtIn = !(node instanceof ProcessorNode processor)
                    || processor.work().isBuiltIn();
        }

        /** Returns how much the node must subtract from a timestamp before it counts as stream time. */
        public long leadMs() {
            return paused || inPass ? FROZEN_LEAD_MS : inputLeadMs();
        }

        /** Returns false for a processor of the user. */
        public boolean isBuiltIn() {
            return builtIn;
        }

        private long inputLeadMs() {
            return inputLead == null ? 0 : inputLead.getAsLong();
        }

        void follow(LongSupplier leadMs) {
            inputLead = leadMs;
        }

        long floorMs() {
            return floorMs;
        }

        void setSourceFloor(long timeMs) {
            floorMs = timeMs;
        }

        /**
         * Returns the named event-time clock for this node's operator, creating it on first use. See {@link
         * io.streamwright.topology.OperatorNotes#clock}.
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
         * Advances the node's clocks and lets its operator emit the results that are due. Does nothing outside {@link
         * OperatorClocks#pass}.
         */
        public void advance() {
            if (!inPass || paused || parents.isEmpty()) {
                return;
            }
            floorMs = builtIn ? inputFloorMs() : OperatorClock.NONE;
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
            return parents.stream().mapToLong(Node::floorMs).min().orElseThrow();
        }
    }

    private final class SharedClock implements OperatorClock {
        private final String key;
        private final LongUnaryOperator earliestResult;
        private final Set<Node> users = new HashSet<>();
        private final Map<String, Long> notes = new HashMap<>();

        private Node lastUser;
        private Runnable listener;
        private long observedMs;
        private long timeMs;

        SharedClock(String name, long observedMs, LongUnaryOperator earliestResult, Node user, Runnable listener) {
            this.key = "clock/" + name;
            this.earliestResult = earliestResult;
            this.lastUser = user;
            this.listener = listener;
            this.observedMs = observedMs;
            this.timeMs = committed.get(key, observedMs);
        }

        @Override
        public long timeMs() {
            return timeMs;
        }

        @Override
        public long observe(long timestamp) {
            observedMs = Math.max(observedMs, timestamp);
            if (observedMs > timeMs) {
                timeMs = Math.max(timeMs, observedMs - lastUser.leadMs());
            }
            return timeMs;
        }

        void advance() {
            timeMs = Math.max(timeMs, observedMs - lastUser.inputLeadMs());
            long floorMs = users.stream().mapToLong(Node::inputFloorMs).min().orElseThrow();
            if (floorMs != Long.MAX_VALUE) {
                timeMs = Math.max(timeMs, floorMs);
                lastUser.floorMs = Math.max(NONE, Math.min(floorMs, earliestResult.applyAsLong(floorMs)));
            }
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
        public long note(String name) {
            return notes.computeIfAbsent(name, any -> committed.get(key + "/" + name));
        }

        @Override
        public void setNote(String name, long value) {
            notes.put(name, value);
        }

        /** The operator's store has the observed time, so only a time that differs from it needs an entry. */
        void save(SavedTimes saved) {
            if (timeMs != observedMs) {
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
