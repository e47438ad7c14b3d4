package io.streamwright.task.time;

import io.streamwright.task.input.SavedTimes;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.Comparator;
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
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the pass in which a commit advances the times of a task's nodes, parents first.
 *
 * <p>A pass <em>pauses</em> when more results are due than fit into the transaction. All times then stand still, and
 * the task takes no input, until the following transactions have emitted the rest. Otherwise newer records would overtake
 * those results and make them late.
 *
 * <p>Confined to the task's thread.
 */
public final class OperatorClocks {
    private static final String PAUSED = "paused";
    private static final String BUSY = "busy";
    private static final String TIMES_OMITTED = "clocks-omitted";

    private final Map<String, NodeTime> nodes = new LinkedHashMap<>();
    private final Map<String, SharedClock> clocks = new HashMap<>();
    private final Set<String> waitingNodes = new HashSet<>();

    private List<NodeTime> working = List.of();
    private BooleanSupplier budget = () -> true;
    private Set<String> watermarkedSources = Set.of();
    private boolean waitsForHeldResults;
    private boolean advancesWhenIdle;
    private Map<String, Long> shared = Map.of();
    private SavedTimes committed = new SavedTimes();
    private boolean linked;

    private @Nullable Pass pass;
    private @Nullable NodeTime advancing;
    private Pause pause = Pause.NONE;

    /** Creates nodes that follow their records and never pause, as standby and global stores need. */
    public OperatorClocks(SubTopology subTopology) {
        for (TopologyNode node : subTopology.nodes()) {
            // Time does not follow the backward edge on which a foreign-key join renews subscriptions.
            List<NodeTime> parents = node.parents().stream()
                    .filter(nodes::containsKey)
                    .map(this::node)
                    .toList();
            nodes.put(node.name(), new NodeTime(this, node, parents));
        }
    }

    /** Makes the nodes wait behind the given sources, and with watermarks also behind operators that hold results. */
    void follow(TimeFlow flow, Set<String> newWatermarkedSources, TimeSettings settings) {
        watermarkedSources = newWatermarkedSources;
        waitsForHeldResults = settings.watermarks();
        advancesWhenIdle = settings.advancesWhenIdle();
        nodes.forEach((name, node) -> node.shareStores(
                nodes(flow.storeUsers().get(name)), nodes(flow.storeWriters().get(name))));
        linked = false;
    }

    List<NodeTime> nodes(Set<String> names) {
        return names.stream().map(this::node).toList();
    }

    /** Sets the check before each result that time has made due. If it returns false, the pass pauses. */
    public void limitEmissions(BooleanSupplier takesResult) {
        budget = takesResult;
    }

    /** Makes the nodes behind a processor wait for its calls or timers; null once it is closed. */
    public void waitFor(NodeTime node, @Nullable OperatorWork work) {
        node.waitFor(work);
        working = nodes.values().stream()
                .filter(other -> other.equals(node) ? work != null : working.contains(other))
                .toList();
        linked = false;
    }

    /** Returns whether a call is pending or a timer is due. */
    boolean isBusy() {
        return !working.isEmpty() && working.stream().anyMatch(NodeTime::isBusy);
    }

    static boolean isBusy(SavedTimes saved) {
        return saved.get(BUSY) != SavedTimes.NONE;
    }

    public NodeTime node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    /** Returns the time of the named clock; {@link OperatorClock#NONE} if no operator has opened it. */
    public long timeMs(String clock) {
        SharedClock found = clocks.get(clock);
        return found == null ? OperatorClock.NONE : found.timeMs();
    }

    SharedClock clock(String name, long observedMs, long loggedMs, LongUnaryOperator earliestResult) {
        linked = false;
        if (areTimesOmitted() && !clocks.containsKey(name)) {
            // The clock starts behind. It must catch up, and finish any emission, before the task takes a record.
            pause = Pause.RESULTS_LEFT;
        }
        long unsavedMs = areTimesOmitted() ? loggedMs : observedMs;
        return clocks.computeIfAbsent(
                name, any -> new SharedClock(this, name, observedMs, unsavedMs, earliestResult, committed));
    }

    /** Decides which nodes wait, if operators were initialized since the last call. Only they know what they hold. */
    void link() {
        if (!linked) {
            linked = true;
            nodes.forEach((name, node) -> node.link(watermarkedSources.contains(name), waitsForHeldResults));
            clocks.values().forEach(SharedClock::link);
            waitingNodes.clear();
            nodes.values().stream().filter(NodeTime::linkStores).forEach(node -> waitingNodes.add(node.name()));
        }
    }

    /** Returns the names of the nodes whose clocks or stores advance only in a pass. */
    Set<String> waitingNodes() {
        link();
        return waitingNodes;
    }

    boolean advancesWhenIdle() {
        return advancesWhenIdle;
    }

    /** Returns whether the tasks of the sub-topology have one time, so that each may follow the others' records. */
    boolean sharesNewest() {
        return !watermarkedSources.isEmpty();
    }

    /** Sets the numbers that the tasks have committed for each other: newest timestamps and shifts. */
    void share(Map<String, Long> numbers) {
        shared = numbers;
    }

    long shared(String key, long otherwise) {
        return shared.getOrDefault(key, otherwise);
    }

    /** Recomputes all watermarks from the sources without changing a time. */
    void readSources() {
        link();
        nodes.values().forEach(NodeTime::readParents);
    }

    boolean canAdvance() {
        return clocks.values().stream().anyMatch(clock -> clock.nextMs() > clock.timeMs())
                || working.stream().anyMatch(NodeTime::wouldFireTimer);
    }

    /** Returns whether the next pass may make a held result due. */
    boolean wouldReleaseResults() {
        return clocks.values().stream().anyMatch(SharedClock::wouldReleaseResults);
    }

    /**
     * Advances the nodes' times, and runs the due punctuations of user processors.
     *
     * @param streamTimeMs the task's stream time after the pass
     * @param visitNodes must call {@link NodeTime#advance} for each node, parents first
     * @param punctuateNode runs the due punctuations of the processor with the given name
     */
    void pass(long streamTimeMs, Runnable visitNodes, Consumer<String> punctuateNode) {
        link();
        boolean continues = pause == Pause.RESULTS_LEFT;
        pass = new Pass(streamTimeMs, punctuateNode, continues);
        pause = Pause.NONE;
        try {
            visitNodes.run();
        } finally {
            pass = null;
            advancing = null;
        }
        if (pause == Pause.NONE && continues) {
            pause = Pause.PASS_LEFT;
        } else if (pause == Pause.NONE) {
            nodes.values().forEach(NodeTime::releaseStores);
        }
    }

    /** Returns whether a node has a turn now, and if so runs its due punctuations first. */
    boolean startTurn(NodeTime node) {
        Pass current = pass;
        if (current == null || isPaused()) {
            return false;
        }
        advancing = current.continuesPause ? null : node;
        if (!node.isBuiltIn() && !current.continuesPause) {
            current.punctuateNode.accept(node.name());
        }
        return true;
    }

    long streamTimeMs(NodeTime node, long taskTimeMs) {
        return pass != null && node.equals(advancing) ? Math.max(taskTimeMs, pass.streamTimeMs) : taskTimeMs;
    }

    boolean mayEmit() {
        if (!isPaused() && !budget.getAsBoolean()) {
            pause = Pause.RESULTS_LEFT;
        }
        return !isPaused();
    }

    public boolean isPaused() {
        return pause != Pause.NONE;
    }

    static boolean isPaused(SavedTimes saved) {
        return saved.get(PAUSED) != SavedTimes.NONE;
    }

    /** Returns whether the running pass advances no time, and only emits the results that a pause has left. */
    boolean continuesPause() {
        return pass != null && pass.continuesPause;
    }

    /** Returns whether records must advance no time, because results that are older may follow them. */
    boolean standsStill() {
        return isPaused() || pass != null;
    }

    boolean holdsResults() {
        return clocks.values().stream().anyMatch(SharedClock::holdsResults);
    }

    /** Returns the operator whose held result is due first, with the name that {@code labels} gives its node. */
    Optional<TimeStatus.Pending> firstPending(UnaryOperator<String> labels) {
        return clocks.values().stream()
                .map(clock -> new TimeStatus.Pending(clock.lastUser().name(), clock.timeMs(), clock.dueMs()))
                .filter(pending -> pending.dueMs() > pending.timeMs() && pending.dueMs() < Long.MAX_VALUE)
                .min(Comparator.comparingLong(TimeStatus.Pending::dueMs))
                .map(first -> new TimeStatus.Pending(labels.apply(first.operator()), first.timeMs(), first.dueMs()));
    }

    void save(SavedTimes saved, boolean withTimes, boolean withShifts) {
        if (isPaused()) {
            saved.put(PAUSED, 1);
        }
        if (isBusy()) {
            saved.put(BUSY, 1);
        }
        if (!withTimes) {
            markTimesOmitted(saved);
        }
        if (withShifts) {
            nodes.values().forEach(node -> node.save(saved));
        }
        clocks.values().forEach(clock -> clock.save(saved, withTimes));
    }

    /** Notes that {@code saved} says nothing about the clocks, which then start from what their stores have logged. */
    public static void markTimesOmitted(SavedTimes saved) {
        saved.put(TIMES_OMITTED, 1);
    }

    /** Discards the clocks after a rollback. The recreated operators continue from the times in {@code saved}. */
    void rewind(SavedTimes saved) {
        committed = saved;
        pause = isPaused(saved) ? Pause.RESULTS_LEFT : Pause.NONE;
        clocks.clear();
        nodes.values().forEach(node -> node.rewind(saved));
        linked = false;
    }

    private boolean areTimesOmitted() {
        return committed.get(TIMES_OMITTED) != SavedTimes.NONE;
    }

    private record Pass(long streamTimeMs, Consumer<String> punctuateNode, boolean continuesPause) {}

    private enum Pause {
        NONE,
        /** Due results did not fit into the transaction. */
        RESULTS_LEFT,
        /** Those are emitted, but the nodes behind them have not advanced yet. */
        PASS_LEFT
    }
}
