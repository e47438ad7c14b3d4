package io.streamwright.task.time;

import io.streamwright.task.input.AheadRecords;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the pass in which a commit advances the times of a task's nodes, parents first.
 *
 * <p>A pass <em>pauses</em> when more results are due than fit into the transaction. The remaining nodes then get no
 * turn, and the task takes no input, until a later pass has emitted the rest. Otherwise newer records would overtake
 * those results and make them late.
 *
 * <p>Confined to the task's thread.
 */
public final class OperatorClocks {
    /** Marks saved times that say nothing about the clocks, which then start from what their stores have logged. */
    public static final String TIMES_OMITTED = "clocks-omitted";

    static final String PAUSED = "paused";

    final Horizon horizon = new Horizon();

    private final Map<String, NodeTime> nodes = new LinkedHashMap<>();
    private final Map<String, SharedClock> clocks = new HashMap<>();
    private final Set<String> stores;

    /** For the stores that a user's processors write. */
    private final Map<String, HeldRun> runs = new HashMap<>();

    /** Restores the times of each node and clock that a record has reached since the mark. */
    private final List<Runnable> resets = new ArrayList<>();

    private BooleanSupplier budget = () -> true;
    private BooleanSupplier mustPause = () -> false;
    private boolean waitsForHeldResults;
    private boolean advancesWhenIdle;
    private Map<String, Long> shared = Map.of();
    private OffsetValues committed = new OffsetValues();
    /** Null if operators were initialized or closed since it was decided. Only they know what they hold. */
    private @Nullable List<NodeTime> waiting;
    /** Starts a node's turn; null outside a pass. */
    private @Nullable Consumer<NodeTime> pass;

    private List<NodeTime> working = List.of();
    private boolean paused;
    private boolean isHeld;
    private boolean holdsWallClock;
    private boolean hasHeldRecords;
    private boolean mayBeCut;
    private boolean mayHaveGoneBack;
    private long mark;

    /** The floors by store during a cut; null at other times. */
    private @Nullable Map<String, Long> cut;

    /** Creates nodes that follow their records and never pause, as standby and global stores need. */
    public OperatorClocks(SubTopology subTopology) {
        this.stores = subTopology.stores();
        for (TopologyNode node : subTopology.nodes()) {
            // Time does not follow the backward edge on which a foreign-key join renews subscriptions.
            List<String> parents =
                    node.parents().stream().filter(nodes::containsKey).toList();
            nodes.put(node.name(), new NodeTime(this, node, nodes(parents)));
        }
    }

    /** Connects the named source nodes to their inputs. With watermarks, nodes also wait for held results. */
    void follow(Map<InputTime, String> sources, TimeSettings settings) {
        nodes.values().forEach(node -> node.inputs.clear());
        sources.forEach((input, source) -> node(source).inputs.add(input));
        waitsForHeldResults = settings.watermarks();
        advancesWhenIdle = settings.advancesWhenIdle();
        operatorsChanged();
    }

    /** Sets the rule that tells which timestamps are ahead of the wall clock. Without one, none is. */
    public void judgeAheadBy(AheadRecords rule) {
        horizon.judgeBy(rule);
    }

    /** Keeps the nodes from passing a time, for a record that comes from no input queue; {@link Long#MAX_VALUE} ends that. */
    public void feedAt(long timeMs) {
        horizon.feedAt(timeMs);
    }

    public NodeTime node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    List<NodeTime> nodes(Collection<String> names) {
        return names.stream().map(this::node).toList();
    }

    Collection<NodeTime> nodes() {
        return nodes.values();
    }

    Collection<SharedClock> clocks() {
        return clocks.values();
    }

    /** Returns the time of the named clock; {@link OperatorClock#NONE} if no operator has opened it. */
    public long timeMs(String clock) {
        SharedClock found = clocks.get(clock);
        return found == null ? OperatorClock.NONE : found.timeMs();
    }

    SharedClock clock(String name, long storedMs, long loggedMs, LongUnaryOperator earliestResult) {
        operatorsChanged();
        boolean isBehind = committed.get(TIMES_OMITTED) != OffsetValues.NONE;
        paused |= isBehind; // it must catch up, and finish any emission, before the task takes a record
        long newestMs = committed.get(SharedClock.followedKeyOf(name), horizon.followedIn(storedMs));
        long unsavedMs = isBehind ? loggedMs : newestMs;
        return clocks.computeIfAbsent(
                name, _ -> new SharedClock(this, name, newestMs, unsavedMs, earliestResult, committed));
    }

    HeldRun runOf(String store) {
        return runs.computeIfAbsent(store, name -> new HeldRun("store/" + name, committed));
    }

    void saveRuns(OffsetValues saved) {
        runs.values().forEach(run -> run.save(saved));
    }

    /** Returns whether a run of held timestamps will advance a clock in the next pass. */
    boolean awaitPass() {
        return horizon.holds() && clocks.values().stream().anyMatch(SharedClock::awaitsPass);
    }

    void operatorsChanged() {
        waiting = null;
    }

    /** Decides which nodes wait, if necessary, and returns those whose clocks, timers or stores advance only in a pass. */
    List<NodeTime> decideWaits() {
        if (waiting == null) {
            nodes.values().forEach(node -> node.decideWait(waitsForHeldResults));
            clocks.values().forEach(SharedClock::decideWait);
            working =
                    nodes.values().stream().filter(node -> node.work() != null).toList();
            waiting = nodes.values().stream().filter(NodeTime::decideStoreWait).toList();
        }
        return waiting;
    }

    /** Returns the calls and timers of some nodes, parents first. */
    List<OperatorWork> work(Predicate<NodeTime> at) {
        decideWaits();
        return working.isEmpty()
                ? List.of()
                : working.stream().filter(at).map(NodeTime::work).toList();
    }

    void holdWallClock(boolean holds) {
        holdsWallClock = holds;
    }

    /** Sets whether the task has held records back since its last commit began. */
    void noteHeldRecords(boolean hasHeld) {
        hasHeldRecords = hasHeld;
    }

    boolean hasSilencedInputs() {
        return holdsWallClock || hasHeldRecords || isHeld;
    }

    boolean holdsWallClock() {
        return holdsWallClock;
    }

    void cutAt(@Nullable Map<String, Long> floors) {
        cut = floors;
        mayBeCut = false;
    }

    void stopUntilKnown() {
        mayBeCut = true;
    }

    boolean isSwitching() {
        return cut != null;
    }

    /** Returns whether time stands still for a cut, or because there may be one. */
    boolean isCut() {
        return cut != null || mayBeCut;
    }

    /** Returns whether the nodes have resumed without their saved times, and have not caught up with their inputs since. */
    boolean mayHaveGoneBack() {
        return mayHaveGoneBack;
    }

    /** Returns the time that a cut demands of a store's operator. */
    long floorMs(String store) {
        return cut == null ? Watermark.UNKNOWN : cut.getOrDefault(store, Watermark.UNKNOWN);
    }

    boolean advancesWhenIdle() {
        return advancesWhenIdle;
    }

    /** Sets the numbers that the tasks have committed for each other: newest timestamps and shifts. */
    void share(Map<String, Long> numbers) {
        shared = numbers;
    }

    long shared(String key, long otherwise) {
        return shared.getOrDefault(key, otherwise);
    }

    /** Recomputes all watermarks from the inputs without changing a time. */
    void readInputs() {
        decideWaits();
        nodes.values().forEach(NodeTime::readParents);
    }

    /**
     * Advances the nodes' times.
     *
     * @param visitNodes must call {@link NodeTime#advance} for each node, parents first
     * @param beforeTurn called for each node until the pass pauses
     */
    void pass(Runnable visitNodes, Consumer<NodeTime> beforeTurn) {
        decideWaits();
        pass = beforeTurn;
        paused = false;
        try {
            visitNodes.run();
        } finally {
            pass = null;
        }
        if (!paused && !isCut()) {
            nodes.values().forEach(NodeTime::advanceStores);
            mayHaveGoneBack = false;
        }
    }

    /** Returns whether a node has a turn now, and if so starts it. */
    boolean startTurn(NodeTime node) {
        if (pass == null || !mayContinue()) {
            return false;
        }
        pass.accept(node);
        return true;
    }

    /** Sets the check before each result that time has made due. If it returns false, the pass pauses. */
    public void limitEmissions(BooleanSupplier takesResult) {
        budget = takesResult;
    }

    /** Sets the condition under which all that time has made due waits for the next transaction, also punctuations. */
    public void pauseWhile(BooleanSupplier condition) {
        mustPause = condition;
    }

    /** Returns whether the work that time has made due may go on. Otherwise the next pass does it. */
    public boolean mayContinue() {
        paused = paused || mustPause.getAsBoolean();
        return !paused;
    }

    boolean mayEmit() {
        paused = !mayContinue() || !budget.getAsBoolean();
        return !paused;
    }

    /** Pauses without any pass, or lets the next pass end that pause. */
    public void hold(boolean holds) {
        isHeld = holds;
        paused |= holds;
    }

    public boolean isHeld() {
        return isHeld;
    }

    public boolean isPaused() {
        return paused;
    }

    /** Returns whether records must advance no time, because results that are older may follow them. */
    boolean standsStill() {
        return paused || pass != null;
    }

    /** Makes nodes and clocks remember their times for {@link #returnToMark}, which each does when a record first reaches it. */
    public void mark() {
        mark++;
        resets.clear();
    }

    long currentMark() {
        return mark;
    }

    void keep(Runnable reset) {
        resets.add(reset);
    }

    /** Returns the step that undoes what records have done to the times since the mark. No pass may run before it. */
    public Runnable returnToMark() {
        List<Runnable> kept = List.copyOf(resets);
        return () -> kept.forEach(Runnable::run);
    }

    /** Discards the clocks after a rollback. The recreated operators continue from the times in {@code saved}. */
    void rewind(OffsetValues saved) {
        committed = saved;
        mayHaveGoneBack = saved.get(TIMES_OMITTED) != OffsetValues.NONE;
        paused = saved.get(PAUSED) != OffsetValues.NONE;
        clocks.clear();
        runs.clear();
        stores.forEach(this::runOf); // a commit must keep the run of a store that has had no write since
        nodes.values().forEach(node -> node.rewind(saved));
    }
}
