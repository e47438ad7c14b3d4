package io.streamwright.task.time;

import io.streamwright.task.input.OffsetValues;
import java.util.Optional;

/**
 * How far an operator has come in one task. A task saves it with its offsets while its orders hold event time.
 *
 * @param timeMs the operator has emitted all that is due up to this time, and nothing else
 * @param newestMs the highest timestamp from which that time derives
 * @param depth exceeds that of every such operator before it
 * @param rule a hash of how its results become due, or {@link #NO_RESULTS} if time only makes its input late
 * @param dueMs when the result is due that the operator has announced, which for a suppression is its first; negative if there is none
 * @param awaitedEndMs the first window end for which a suppression still waits for an idle input; negative for an operator that never
 *     waits for one, and in earlier releases
 */
public record OperatorTime(long timeMs, long newestMs, int depth, int rule, long dueMs, long awaitedEndMs) {
    /** The name of the number of a task's operators. */
    public static final String COUNT = "cut/operators";

    /** The name of an entry that marks a task whose results may also depend on when it runs. A shadow's tasks always save it. */
    public static final String UNREPEATABLE = "cut/unrepeatable";

    /** Compact metadata has one page of this many operators. The id of the drain selects it, so successive ids show them all. */
    static final int PER_PAGE = 5;

    static final int NO_RESULTS = 0;

    /** The rule of timers and of a time to live, whose due times are in their rows. */
    private static final int BY_ROW = 2;

    private static final String TIME = "cut/time/";
    private static final String NEWEST = "cut/newest/";
    private static final String KIND = "cut/kind/";
    private static final String DUE = "cut/due/";
    private static final String AWAITED = "cut/awaited/";

    /** Returns the name of the floor up to whose window end a suppression must stop waiting for an idle input. No store has such a name. */
    public static String closedFloorOf(String store) {
        return "closed/" + store;
    }

    /** For an operator whose due times are in its rows. */
    static OperatorTime byRow(long timeMs, long newestMs, int depth) {
        return new OperatorTime(timeMs, newestMs, depth, BY_ROW, OffsetValues.NONE, OffsetValues.NONE);
    }

    public static Optional<OperatorTime> in(OffsetValues saved, String store) {
        long kind = saved.get(KIND + store);
        return kind == OffsetValues.NONE
                ? Optional.empty()
                : Optional.of(new OperatorTime(
                        saved.get(TIME + store),
                        saved.get(NEWEST + store),
                        (int) (kind >> Integer.SIZE),
                        (int) kind,
                        saved.get(DUE + store),
                        saved.get(AWAITED + store)));
    }

    void saveIn(OffsetValues saved, String store) {
        saved.put(TIME + store, timeMs);
        saved.put(NEWEST + store, newestMs);
        saved.put(KIND + store, ((long) depth << Integer.SIZE) | Integer.toUnsignedLong(rule));
        if (dueMs >= 0) {
            saved.put(DUE + store, dueMs);
        }
        if (awaitedEndMs >= 0) {
            saved.put(AWAITED + store, awaitedEndMs);
        }
    }

    public boolean emitsByTime() {
        return rule != NO_RESULTS;
    }
}
