package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import com.google.common.collect.Sets;
import com.google.common.primitives.Longs;
import io.streamwright.processor.PunctuationType;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.TopologyNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.ObjLongConsumer;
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
    final String name;
    /** The input partitions whose records can reach the node. */
    final Set<InputTime> inputs = new HashSet<>();

    /** Whether it is the sink of a topic on whose time a node of its reader depends. */
    boolean marksAhead;

    private final OperatorClocks task;
    private final List<NodeTime> parents;
    private final boolean builtIn;
    private final boolean hasStores;
    /** The calls and timers that its records have passed, parents first. */
    private final Set<OperatorWork> workBefore = new LinkedHashSet<>();
    /** For each of those operators, whether the calls have ended that were the first to be seen pending. */
    private final Map<OperatorWork, BooleanSupplier> firstCalls = new HashMap<>();
    /** The nodes with which this one shares a store that expires entries by time, itself included. */
    private final Set<NodeTime> storeUsers = new HashSet<>();
    /** The earlier nodes that write those stores. The node's clock waits for them as for its parents. */
    private final Set<NodeTime> storeWriters = new HashSet<>();

    /** The user's processors that its records have passed. */
    private final Set<NodeTime> processorsBefore = new HashSet<>();

    /** Null unless it is a user's processor whose timestamps are judged. */
    private @Nullable OwnTimestamps stamps;

    private HeldRun run;
    private @Nullable SharedClock clock;
    private @Nullable OperatorWork work;
    private boolean feedsTasks;
    private boolean waits;
    private boolean storeWaits;
    private boolean punctuates;
    private boolean usesWallClock;
    private boolean hasForwarded;
    /** Whether no node before this one holds or shifts time. */
    private boolean isDirect;
    /** Null if no input partition of the task reaches the node. */
    private @Nullable Watermark input;
    /** The limit of that watermark in the last pass. */
    private long passedMs = UNKNOWN;

    /** The name of the store of its timers; null if it has none. */
    private @Nullable String timers;

    /** The highest time up to which its timers were due while it waited. Unlike {@code passedMs}, it outlasts every restart. */
    private long firedMs = UNKNOWN;

    private long newestMs = UNKNOWN;
    private long newestForwardedMs = UNKNOWN;
    /** What a held timestamp stood for when the caches were last empty. No older record can come out of them behind it. */
    private long flushedMs = UNKNOWN;

    private long shiftMs;
    private long storeTimeMs = UNKNOWN;
    private long streamTimeMs = UNKNOWN;

    /** The last mark of the task for which it has kept its times. */
    private long mark;

    NodeTime(OperatorClocks task, TopologyNode node, List<NodeTime> parents) {
        this.task = task;
        this.name = node.name();
        this.parents = parents;
        this.run = new HeldRun("node/" + name, new OffsetValues());
        ProcessorNode processor = node instanceof ProcessorNode found ? found : null;
        this.builtIn = processor == null || processor.work().isBuiltIn();
        this.hasStores = processor != null && !processor.stores().isEmpty();
    }

    /** Returns whether the node is a source, a sink or a DSL operator, as opposed to a user's processor. */
    public boolean isBuiltIn() {
        return builtIn;
    }

    /**
     * Returns whether any time depends on {@link #received} and {@link #forwarded}: the shift of a user's processor, the expiry
     * of a store, or the progress on a topic that the application reads.
     */
    public boolean needsRecords() {
        return !builtIn || !storeUsers.isEmpty() || feedsTasks;
    }

    /** Notes that the node writes a topic that the application reads. */
    void feedsTasks() {
        feedsTasks = true;
    }

    /** Gives a sink the newest timestamp that its task has committed, from which a run of held timestamps continues. */
    void resumeAt(long writtenMs) {
        newestMs = writtenMs;
    }

    /** Notes a record that has reached the node. */
    public void received(long timestamp) {
        keepForMark();
        long timeMs = timeOf(timestamp);
        // A user's processor may keep only some of its records, so each of its stores has a run of its own.
        newestMs = Math.max(newestMs, builtIn ? run.admit(timestamp, timeMs, newestMs) : timeMs);
    }

    /** Returns a timestamp, or if that is held back the time of the node's partitions. */
    long timeOf(long timestamp) {
        if (timestamp > task.horizon.fedMs()) {
            return task.horizon.fedMs();
        }
        if (!task.horizon.holds()) {
            return timestamp;
        }
        task.decideWaits();
        long reachedMs = UNKNOWN;
        for (InputTime source : inputs) {
            reachedMs = Math.max(reachedMs, source.queue.partitionTime());
        }
        long timeMs = task.horizon.timeOf(timestamp, reachedMs);
        return timeMs == timestamp && !isShifted(timestamp) ? timeMs : Math.min(timestamp, stampedMs(timeMs));
    }

    /** Returns whether an earlier processor may have derived a timestamp from one that is held back. */
    private boolean isShifted(long timestamp) {
        for (NodeTime processor : processorsBefore) {
            if (processor.stamps != null && processor.stamps.holdsShifted(timestamp)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the time behind the earlier processors that have set a timestamp which was held back, if there are any. */
    private long stampedMs(long otherwiseMs) {
        long highestMs = Long.MIN_VALUE;
        for (NodeTime processor : processorsBefore) {
            OwnTimestamps own = processor.stamps;
            if (own != null && own.hasHeld()) {
                highestMs = Math.max(highestMs, own.reachedMs());
            }
        }
        return highestMs == Long.MIN_VALUE ? otherwiseMs : highestMs;
    }

    /** Returns the time that a timestamp stands for behind this node. A cause that is ahead has been judged before. */
    private long timeOfForwarded(long timestamp, long causeMs) {
        if (stamps == null) {
            return timeOf(timestamp);
        }
        if (timestamp < causeMs && timeOf(causeMs) < causeMs) {
            // The known shift is the higher one if the processor has corrected the timestamp.
            long byMs = Math.max(timestamp - causeMs, hasShift() ? Math.min(0, shiftMs) : Long.MIN_VALUE);
            stamps.admitShifted(timestamp, Math.min(timestamp, timeOf(causeMs) + byMs));
            return Math.min(timestamp, stamps.reachedMs());
        }
        if (task.horizon.isAhead(causeMs)) {
            return timeOf(timestamp);
        }
        if (!stamps.admit(timestamp)) {
            task.horizon.holdBack(() -> "a record that processor " + name + " forwards", timestamp);
            return stamps.reachedMs();
        }
        return stamps.hasHeld() ? timestamp : timeOf(timestamp);
    }

    /** Starts to judge the timestamps of a user's processor, after the horizon's rewind. */
    void rewindTimestamps(OffsetValues saved) {
        stamps = task.horizon
                .newRule()
                .filter(_ -> !builtIn)
                .map(rule -> new OwnTimestamps(name, rule, saved))
                .orElse(null);
    }

    void saveTimestamps(OffsetValues saved) {
        run.save(saved);
        if (stamps != null) {
            stamps.save(saved);
        }
    }

    /**
     * Notes a record that the node forwards or writes, from which the shift of a user's processor is learnt.
     *
     * @param causeMs the timestamp of the record being processed, or the time of the punctuation
     */
    public void forwarded(long timestamp, long causeMs) {
        keepForMark();
        hasForwarded = true;
        long timeMs = timeOfForwarded(timestamp, causeMs);
        if (timeMs < timestamp) {
            // It tells nothing of a shift.
            newestForwardedMs = Math.max(newestForwardedMs, builtIn ? run.lagging(timeMs) : UNKNOWN);
        } else if (timestamp >= newestForwardedMs) {
            newestForwardedMs = timestamp;
            shiftMs = builtIn ? 0 : timestamp - Math.min(causeMs, newestMs);
        }
    }

    /** Returns the time up to which the readers of this sink may follow a record. One below the timestamp needs a mark. */
    public long readersTimeOf(long timestamp) {
        return marksAhead ? run.lagging(timeOf(timestamp)) : timestamp;
    }

    private void keepForMark() {
        if (mark != task.currentMark()) {
            mark = task.currentMark();
            long markedNewestMs = newestMs;
            long markedForwardedMs = newestForwardedMs;
            long markedShiftMs = shiftMs;
            boolean markedHasForwarded = hasForwarded;
            task.keep(() -> {
                newestMs = markedNewestMs;
                newestForwardedMs = markedForwardedMs;
                shiftMs = markedShiftMs;
                hasForwarded = markedHasForwarded;
            });
        }
    }

    /** Returns whether the node has forwarded a record since the last call. */
    boolean takeForwarded() {
        boolean result = hasForwarded;
        hasForwarded = false;
        return result;
    }

    long newestForwardedMs() {
        return newestForwardedMs;
    }

    /** Notes that the node's processor has scheduled a punctuation, from which it may forward records that it held. */
    public void schedulesPunctuation(PunctuationType type) {
        punctuates = true;
        usesWallClock |= type == PunctuationType.WALL_CLOCK_TIME;
    }

    public void keepsTimersIn(String store) {
        timers = store;
    }

    /**
     * Backs {@link io.streamwright.topology.OperatorNotes#clock}.
     *
     * @param loggedMs a time that the clock has reached according to its store, in case the offsets do not have it
     */
    public OperatorClock open(
            String clockName, long newestMs, long loggedMs, LongUnaryOperator earliestResult, Runnable listener) {
        clock = task.clock(clockName, newestMs, loggedMs, earliestResult).usedBy(this, listener);
        return clock;
    }

    /** Makes the nodes behind this one wait for its calls or timers; null once its processor is closed. */
    public void waitFor(@Nullable OperatorWork newWork) {
        work = newWork;
        task.operatorsChanged();
    }

    @Nullable
    OperatorWork work() {
        return work;
    }

    /** Returns the calls and timers between the task's inputs and this node, parents first. */
    public Set<OperatorWork> workBefore() {
        task.decideWaits();
        return workBefore;
    }

    /**
     * Returns the time beyond which a store of the node must not advance when it writes an entry for {@code timeMs}.
     *
     * @param storedMs the store's time so far
     * @param causeMs the timestamp of the record being processed, or the time of the punctuation
     */
    public long expiryLimitMs(String store, long timeMs, long storedMs, long causeMs) {
        task.decideWaits();
        if (task.standsStill()) {
            return UNKNOWN;
        }
        if (!builtIn && task.horizon.hasRule()) {
            // A user's processor may take the time from a value. It may also file all entries under times to come,
            // which must still expire.
            boolean isAhead = timeMs > newestMs && (timeOf(timeMs) < timeMs || task.horizon.isAhead(timeMs));
            long reachedMs = storeWaits ? storeTimeMs : Math.max(newestMs, timeOf(causeMs));
            if (isAhead) {
                HeldRun ofStore = task.runOf(store);
                long limitMs = ofStore.admit(timeMs, reachedMs, storedMs);
                boolean isHeld = task.horizon.holds() && timeOf(causeMs) < causeMs;
                return isHeld ? Math.min(limitMs, ofStore.lagging(flushedMs)) : limitMs;
            }
            task.runOf(store).end();
            return storeWaits ? Math.min(timeMs, storeTimeMs) : timeMs;
        }
        if (storeWaits) {
            return storeTimeMs;
        }
        if (timeOf(timeMs) < timeMs) {
            return UNKNOWN;
        }
        return task.horizon.holds() ? timeMs : Long.MAX_VALUE;
    }

    void noteEmptyCaches() {
        flushedMs = task.horizon.holds() ? timeOf(Long.MAX_VALUE) : UNKNOWN;
    }

    /**
     * Returns the time up to which the node's timers are due. Its own inputs count beside the task's stream time, which may
     * wait for a repartition topic that those timers write.
     */
    public long timerTimeMs(long taskTimeMs) {
        task.decideWaits();
        long timeMs = taskTimeMs;
        for (InputTime source : inputs) {
            timeMs = Math.max(timeMs, source.newestMs());
        }
        if (task.isCut() && timers != null) {
            timeMs = Math.max(waits ? firedMs : timeMs, task.floorMs(timers));
        } else if (waits) {
            timeMs = Math.min(timeMs, passedMs);
        }
        firedMs = waits ? Math.max(firedMs, timeMs) : UNKNOWN;
        return timeMs;
    }

    /**
     * Returns the stream time for this node's operator, which in a pass advances before that of the task. With timers it is
     * at least the time of the nodes behind it, so that a record with this timestamp is not late there.
     */
    public long streamTimeMs(long taskTimeMs) {
        return Longs.max(taskTimeMs, streamTimeMs, work == null ? UNKNOWN : passedMs);
    }

    /** Lets the node expire rows or run its punctuations before the operators behind it close their windows. */
    void takeStreamTime(long timeMs, ObjLongConsumer<String> punctuateNode) {
        streamTimeMs =
                Longs.max(streamTimeMs, timeMs, clock != null && expiresRows() ? task.floorMs(clock.store) : UNKNOWN);
        if (!builtIn) {
            punctuateNode.accept(name, timeMs);
        }
    }

    /** Takes the node's turn in a pass, if one is running: advances its time, and lets it emit what is due. */
    public void advance() {
        if (task.startTurn(this)) {
            readParents();
            passedMs = Math.max(passedMs, input == null || task.isCut() ? UNKNOWN : input.limitMs());
            // Only at its last node have the parents of all the clock's nodes had their turn.
            if (clock != null && clock.lastUser().equals(this)) {
                clock.advance();
            }
        }
    }

    /** Returns whether a pass would advance the node's clock, or bring it to the time of its next timer. */
    boolean canAdvance() {
        long dueMs = waits && work != null ? work.dueEventTimeMs() : UNKNOWN;
        return (clock != null && clock.nextMs() > clock.timeMs())
                || (input != null && passedMs < dueMs && dueMs <= input.limitMs());
    }

    /** Recomputes the watermark before this node. The parents must have done so. Changes no time. */
    void readParents() {
        input = parents.isEmpty()
                ? Watermark.of(inputs, InputTime::watermark)
                : Watermark.of(parents, NodeTime::output);
        isDirect = parents.stream()
                .allMatch(parent -> parent.isDirect && parent.builtIn && parent.work == null && !parent.holdsResults());
    }

    /**
     * Returns the part of the watermark's time that must never go back. It excludes what a silent input gains by following
     * a leader, which ends when that input continues, and the effect of nodes that hold or shift time, which varies with
     * their records.
     */
    long firmMs() {
        long watermarkMs = isDirect && input != null ? input.timeMs() : Long.MAX_VALUE;
        return inputs.stream().mapToLong(InputTime::ownMs).reduce(watermarkMs, Math::min);
    }

    @Nullable
    Watermark input() {
        return input;
    }

    private @Nullable Watermark output() {
        if (input == null || parents.isEmpty()) {
            return input;
        }
        Watermark held = input.behindNode(work, UNKNOWN);
        if (builtIn) {
            return clock == null ? held : clock.behind(held);
        }
        long knownMs = hasShift() ? shiftMs : task.shared(TimedNodes.shiftKey(name), 0);
        Watermark shifted = held.behindProcessor(knownMs, hasStores, punctuates);
        return !hasShift() && knownMs == 0 && awaitsFirstCalls() ? shifted.stopped() : shifted;
    }

    private boolean hasShift() {
        return newestForwardedMs != UNKNOWN || shiftMs != 0;
    }

    /**
     * Returns whether the records are under way from which the node's shift can be learnt. It waits for no later ones, because it may never
     * forward a record.
     */
    private boolean awaitsFirstCalls() {
        return workBefore().stream()
                .filter(calls -> calls.pendingCalls() > 0)
                .anyMatch(calls -> !firstCalls
                        .computeIfAbsent(calls, OperatorWork::notePendingCalls)
                        .getAsBoolean());
    }

    /** Returns whether the node's time can only be derived from the newest timestamp that it got in any task. */
    boolean needsSharedNewest() {
        return parents.stream()
                .anyMatch(parent -> !parent.parents.isEmpty() && (parent.clock == null || parent.holdsResults()));
    }

    boolean holdsResults() {
        return clock != null && clock.holdsResults();
    }

    /** Returns the time that the node's clock must not pass, because older records may still reach a store it reads. */
    long storeWritersMs() {
        return lowestInputMs(Sets.filter(storeWriters, writer -> writer.waits));
    }

    private static long lowestInputMs(Set<NodeTime> nodes) {
        return nodes.stream()
                .mapToLong(node -> node.input != null ? node.input.limitMs() : Long.MAX_VALUE)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    /** Returns the nodes whose inputs hold back this node's clock or stores, if those wait. */
    List<NodeTime> withStoreUsers() {
        return storeUsers.isEmpty() ? List.of(this) : List.copyOf(storeUsers);
    }

    /**
     * Lets the node's stores expire what no record still to come and no pending result needs. Call it after a pass.
     *
     * <p>If one user of a store waits, the inputs of all count, as they do for a join's clock. Otherwise a row could expire
     * while its window is open, and be emitted as unmatched although its match was on time.
     */
    void advanceStores() {
        if (storeWaits) {
            long ownMs = clock != null && clock.newestMs() != UNKNOWN
                    ? clock.timeMs()
                    : newestMs - (input == null ? 0 : input.leadMs());
            storeTimeMs = Math.max(storeTimeMs, Math.min(ownMs, lowestInputMs(storeUsers)));
        }
    }

    /** Notes a store of this node that expires entries by time. The first of its users writes it. */
    void sharesStore(List<NodeTime> users) {
        storeUsers.addAll(users);
        storeWriters.add(users.getFirst());
        storeWriters.remove(this);
    }

    /** Decides whether the node waits. The parents must have done so. */
    void decideWait(boolean waitsForHeldResults) {
        waits = false;
        workBefore.clear();
        for (NodeTime parent : parents) {
            inputs.addAll(parent.inputs);
            processorsBefore.addAll(parent.processorsBefore);
            if (!parent.builtIn) {
                processorsBefore.add(parent);
            }
            workBefore.addAll(parent.workBefore);
            if (parent.work != null) {
                workBefore.add(parent.work);
            }
            waits |= parent.waits || (waitsForHeldResults && parent.holdsResults());
        }
        waits |= hasWatermark() || !workBefore.isEmpty();
    }

    /** Decides whether the node's stores wait, and returns whether they, its clock or its timers do. */
    boolean decideStoreWait() {
        storeWaits = storeUsers.stream().anyMatch(user -> user.waits);
        return storeWaits || (waits && (clock != null || work != null));
    }

    boolean hasWatermark() {
        return inputs.stream().anyMatch(source -> source.hasWatermark);
    }

    boolean clockWaits() {
        return waits || storeWriters.stream().anyMatch(writer -> writer.waits);
    }

    /** Returns whether it is a table with a time to live, which follows stream time and not its clock. */
    private boolean expiresRows() {
        return builtIn && punctuates && clock != null;
    }

    /** Passes on the time by which the node emits or drops records, if it has one, with the name of its store. */
    void report(long taskTimeMs, long partitionTimeMs, IntSupplier depth, BiConsumer<String, OperatorTime> times) {
        if (timers != null) {
            times.accept(timers, OperatorTime.byRow(timerTimeMs(taskTimeMs), partitionTimeMs, depth.getAsInt()));
        } else if (clock != null) {
            times.accept(
                    clock.store,
                    expiresRows()
                            ? OperatorTime.byRow(streamTimeMs(taskTimeMs), partitionTimeMs, depth.getAsInt())
                            : new OperatorTime(
                                    clock.timeMs(),
                                    clock.newestMs(),
                                    depth.getAsInt(),
                                    clock.rule(),
                                    clock.dueMs(),
                                    clock.mayBeOverdue() ? clock.closedEndMs() + 1 : OffsetValues.NONE));
        }
    }

    /**
     * Returns whether every run on the same input is known to have emitted the results of the same records, up to the same time.
     *
     * @param hasFixedOrder see {@link InputOrder}
     * @param hasFixedSteps whether the task's stream time advances in the same steps in each run
     */
    boolean isRepeatable(boolean hasFixedOrder, boolean hasFixedSteps) {
        if (usesWallClock) {
            return false;
        }
        if (builtIn) {
            return clock == null || !clock.mayBeOverdue();
        }
        if (punctuates || timers != null) {
            return hasFixedOrder && hasFixedSteps;
        }
        return !hasStores || (hasFixedOrder && inputs.size() <= 1);
    }

    void save(OffsetValues saved, boolean compact) {
        if (firedMs != UNKNOWN && !compact) {
            saved.put("fired/" + name, firedMs);
        }
        if (work != null && (punctuates || (waits && work.dueEventTimeMs() <= passedMs))) {
            saved.put("passed/" + name, passedMs); // its timers need that before the first pass after a restart
        }
        if (shiftMs != 0) {
            saved.put(TimedNodes.shiftKey(name), shiftMs);
        }
    }

    void rewind(OffsetValues saved) {
        clock = null;
        run = new HeldRun("node/" + name, saved);
        punctuates = false;
        usesWallClock = false;
        timers = null;
        firstCalls.clear();
        firedMs = saved.get("fired/" + name);
        hasForwarded = false;
        newestMs = UNKNOWN;
        newestForwardedMs = UNKNOWN;
        shiftMs = builtIn ? 0 : saved.get(TimedNodes.shiftKey(name), 0);
        storeTimeMs = UNKNOWN;
        streamTimeMs = UNKNOWN;
        passedMs = saved.get("passed/" + name);
    }
}
