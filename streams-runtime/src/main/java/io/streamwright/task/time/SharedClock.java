package io.streamwright.task.time;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.hash.Hashing;
import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.OperatorClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The time of an operator that closes windows or buffers records. The two sides of a join share one.
 *
 * <p>Confined to the task's thread.
 */
final class SharedClock implements OperatorClock {
    /** Two versions of an operator are compared in the year after this time. */
    private static final long PROBE_MS = 1_700_000_000_000L;

    private static final long YEAR_MS = 1L << 35;

    final String store;

    private final OperatorClocks task;
    private final String key;
    private final LongUnaryOperator earliestResult;
    private final OffsetValues committed;
    private final HeldRun run;
    private final List<NodeTime> users = new ArrayList<>();
    private final Map<String, Long> notes = new HashMap<>();

    private Runnable listener = () -> {};
    /** Null unless the operator holds results. */
    private @Nullable LongUnaryOperator dueMs;

    /** Null unless the operator waits for an idle input by the wall clock. */
    private @Nullable LongSupplier ownClosedEndMs;

    private boolean acceptsOld;
    private boolean waits;
    private long newestMs;
    private long timeMs;
    /** What the run of held timestamps has reached. It waits for a pass, because caches may still have older records. */
    private long runMs = NONE;

    /** The {@link NodeTime#firmMs} of the last pass. */
    private long firmMs = NONE;

    /** The last mark of the task for which it has kept its times. */
    private long mark;

    /** Creates a clock at its committed time, or else at {@code unsavedMs}. */
    SharedClock(
            OperatorClocks task,
            String name,
            long newestMs,
            long unsavedMs,
            LongUnaryOperator earliestResult,
            OffsetValues committed) {
        this.task = task;
        this.store = name;
        this.key = keyOf(name);
        this.earliestResult = earliestResult;
        this.committed = committed;
        this.run = new HeldRun(key, committed);
        this.newestMs = newestMs;
        this.timeMs = committed.get(key, unsavedMs);
    }

    static String keyOf(String name) {
        return "clock/" + name;
    }

    /** Returns the name of the newest timestamp, which is saved while the store may have one beyond the {@link Horizon}. */
    static String followedKeyOf(String name) {
        return "followed/" + name;
    }

    SharedClock usedBy(NodeTime user, Runnable newListener) {
        users.add(user);
        listener = newListener;
        return this;
    }

    NodeTime lastUser() {
        return users.getLast();
    }

    void decideWait() {
        waits = users.stream().anyMatch(acceptsOld ? NodeTime::hasWatermark : NodeTime::clockWaits);
        firmMs = NONE; // the inputs may have changed
    }

    @Override
    public long timeMs() {
        return timeMs;
    }

    long newestMs() {
        return newestMs;
    }

    @Override
    public boolean isBehindRecords() {
        return timeMs < newestMs;
    }

    @Override
    public long observe(long timestamp) {
        if (mark != task.currentMark()) {
            mark = task.currentMark();
            long markedNewestMs = newestMs;
            long markedTimeMs = timeMs;
            long markedRunMs = runMs;
            task.keep(() -> {
                newestMs = markedNewestMs;
                timeMs = markedTimeMs;
                runMs = markedRunMs;
            });
        }
        long reachedMs = task.horizon.holds() ? reachedBy(timestamp) : timestamp;
        if (reachedMs < timestamp) {
            runMs = run.admit(timestamp, reachedMs, newestMs);
        } else {
            run.end();
            runMs = NONE;
            newestMs = Math.max(newestMs, timestamp);
        }
        task.decideWaits();
        if (!waits && !task.standsStill()) {
            timeMs = Math.max(timeMs, newestMs);
        }
        return timeMs;
    }

    private long reachedBy(long timestamp) {
        long reachedMs = NONE;
        for (NodeTime user : users) {
            reachedMs = Math.max(reachedMs, user.timeOf(timestamp));
        }
        return reachedMs;
    }

    /** Returns whether a run of held timestamps will advance the clock in the next pass. */
    boolean awaitsPass() {
        return runMs > newestMs;
    }

    @Override
    public long timeOf(long observedTimestamp) {
        boolean isOutlier =
                observedTimestamp > timeMs && task.horizon.isAhead(observedTimestamp) && !task.horizon.isAhead(timeMs);
        return isOutlier ? Math.max(0, timeMs) : observedTimestamp;
    }

    /** Advances the time as far as the watermark allows, and lets the operator emit. */
    void advance() {
        long incomingMs = users.stream().mapToLong(NodeTime::firmMs).reduce(Long.MAX_VALUE, Math::min);
        checkState(incomingMs >= firmMs, "the watermark before %s went back from %s to %s", key, firmMs, incomingMs);
        firmMs = incomingMs;
        newestMs = Math.max(newestMs, runMs);
        timeMs = nextMs();
        listener.run();
    }

    /** Returns the time that the current watermark allows; never less than the current time. */
    long nextMs() {
        long nextMs = waits ? timeMs : Math.max(timeMs, newestMs);
        if (task.isCut()) {
            return Math.max(nextMs, task.floorMs(store));
        }
        Watermark input = Watermark.of(users, NodeTime::input);
        if (input == null || !(waits || task.advancesWhenIdle())) {
            return nextMs;
        }
        long storesMs = users.stream().mapToLong(NodeTime::storeWritersMs).reduce(Long.MAX_VALUE, Math::min);
        return Math.max(nextMs, Math.min(storesMs, input.timeOf(newestMs, sharedNewestMs())));
    }

    /** Returns whether {@link #nextMs} changes the operator's earliest possible result, or reaches an announced one. */
    boolean wouldReleaseResults() {
        long nextMs = dueMs == null ? timeMs : nextMs();
        if (nextMs == timeMs) {
            return false;
        }
        long earliestMs = timeMs == NONE ? Long.MIN_VALUE : earliestResult.applyAsLong(timeMs);
        return earliestMs == Long.MIN_VALUE
                || earliestMs != earliestResult.applyAsLong(nextMs)
                || (dueMs() > timeMs && dueMs() <= nextMs);
    }

    /**
     * Returns whether the oldest record that the operator can hold may be due if the time went {@code aheadMs} beyond the newest
     * timestamp, here or in the inputs.
     */
    boolean isNearResults(long inputsNewestMs, long aheadMs) {
        if (dueMs == null) {
            return false;
        }
        long oldestMs = timeMs == NONE ? Long.MIN_VALUE : earliestResult.applyAsLong(timeMs);
        if (oldestMs == Long.MIN_VALUE) {
            return true;
        }
        long firstDueMs = dueMs.applyAsLong(Math.max(0, oldestMs));
        if (firstDueMs != dueMs()) {
            return true; // the operator announces its last result, and others can be due at any time
        }
        return firstDueMs != NONE
                && firstDueMs - aheadMs <= Longs.max(timeMs, newestMs, sharedNewestMs(), inputsNewestMs);
    }

    private long sharedNewestMs() {
        return task.shared(TimedNodes.newestKey(lastUser().name), NONE);
    }

    /**
     * Returns the watermark behind the operator, which is at most its earliest result. With nothing pending it only
     * delays the time of its inputs, and while those are idle their limit for other sources: otherwise it would stop all nodes behind it.
     */
    Watermark behind(Watermark input) {
        boolean isOverdue = mayBeOverdue() && dueMs() != NONE && dueMs() <= timeMs;
        long ownMs = isOverdue ? dueMs() - 1 : timeMs == NONE ? input.limitMs() : timeMs;
        long earliestMs = dueMs == null || ownMs < 0 ? Long.MIN_VALUE : earliestResult.applyAsLong(ownMs);
        if (earliestMs == Long.MIN_VALUE) {
            return dueMs == null ? input.behindNode(null, nextMs()) : input;
        }
        boolean holds = isOverdue || dueMs() > timeMs;
        // Until the clock has a time, its input tells the operator's delay, but not how old a held result is.
        long heldMs = holds && timeMs == NONE ? NONE : earliestMs;
        return new Watermark(
                delayed(input.timeMs(), holds, heldMs),
                delayed(input.limitMs(), holds && !input.idle(), heldMs),
                delayed(input.heldLimitMs(), holds, heldMs),
                input.leaderMs(),
                timeMs == NONE ? NONE : Math.max(NONE, earliestMs),
                NONE,
                Math.max(input.leadMs(), newestMs - earliestMs),
                Math.max(input.sharedLeadMs(), Longs.max(ownMs, newestMs, sharedNewestMs()) - earliestMs),
                LongMath.saturatedAdd(input.delayMs(), Math.max(0, ownMs - earliestMs)),
                input.idle(),
                input.sources());
    }

    private long delayed(long inputMs, boolean holds, long earliestMs) {
        return Math.min(inputMs, holds || inputMs < 0 ? earliestMs : earliestResult.applyAsLong(inputMs));
    }

    @Override
    public boolean mayEmit() {
        return task.mayEmit();
    }

    @Override
    public void holdsResultsUntil(LongUnaryOperator due) {
        dueMs = due;
    }

    @Override
    public void acceptsOldRecords() {
        acceptsOld = true;
    }

    @Override
    public void mayHoldDueResults(LongSupplier closedEndMs) {
        ownClosedEndMs = closedEndMs;
    }

    @Override
    public long closedEndMs() {
        return ownClosedEndMs == null
                ? NONE
                : Math.max(ownClosedEndMs.getAsLong(), task.floorMs(OperatorTime.closedFloorOf(store)));
    }

    @Override
    public boolean hasSilencedInputs() {
        return task.hasSilencedInputs();
    }

    @Override
    public boolean isSwitching() {
        return task.isSwitching();
    }

    /** Returns the {@link OperatorTime#rule}: a hash of one time at which the earliest result changes, and of that change. */
    int rule() {
        if (!holdsResults() || acceptsOld) { // a time limit has emitted all its updates

            return OperatorTime.NO_RESULTS;
        }
        long firstMs = earliestResult.applyAsLong(PROBE_MS);
        long untilMs = PROBE_MS;
        for (long stepMs = YEAR_MS / 2; stepMs > 0; stepMs /= 2) {
            untilMs += earliestResult.applyAsLong(untilMs + stepMs) == firstMs ? stepMs : 0;
        }
        return Hashing.murmur3_128()
                        .newHasher()
                        .putLong(firstMs)
                        .putLong(untilMs)
                        .putLong(earliestResult.applyAsLong(untilMs + 1))
                        .hash()
                        .asInt()
                | 1;
    }

    /** Returns whether the operator waits for an idle input by the wall clock. */
    boolean mayBeOverdue() {
        return ownClosedEndMs != null;
    }

    boolean holdsResults() {
        return dueMs != null;
    }

    /** Returns the result that the operator has announced, if it is not due yet. */
    Optional<TimeStatus.Pending> pending(UnaryOperator<String> labels) {
        return dueMs() > timeMs && dueMs() < Long.MAX_VALUE
                ? Optional.of(new TimeStatus.Pending(labels.apply(lastUser().name), dueMs()))
                : Optional.empty();
    }

    /** Returns the time at which a held result is due; {@link #NONE} if there is none. */
    long dueMs() {
        return newestMs < 0 || dueMs == null ? NONE : dueMs.applyAsLong(newestMs);
    }

    @Override
    public long note(String name) {
        return notes.computeIfAbsent(name, _ -> committed.get(key + "/" + name));
    }

    @Override
    public void setNote(String name, long value) {
        notes.put(name, value);
    }

    /** Saves the notes, the newest timestamp if other tasks need it, and the time unless the operator's store has it. */
    void save(OffsetValues saved, boolean withTime, boolean sharesNewest) {
        if (withTime && (timeMs != newestMs || task.horizon.holds())) {
            saved.put(key, timeMs);
        }
        if (withTime && task.horizon.holds()) {
            saved.put(followedKeyOf(store), newestMs);
            run.save(saved);
        }
        if (sharesNewest && newestMs != NONE && users.stream().anyMatch(NodeTime::needsSharedNewest)) {
            saved.put(TimedNodes.newestKey(lastUser().name), newestMs);
        }
        notes.forEach((name, value) -> {
            if (value != NONE) {
                saved.put(key + "/" + name, value);
            }
        });
    }
}
