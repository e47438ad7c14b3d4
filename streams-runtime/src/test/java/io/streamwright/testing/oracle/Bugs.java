package io.streamwright.testing.oracle;

import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lets the user's functions in a {@link Lifetime} throw for large values that they have never met, until they are fixed. */
final class Bugs {
    private static final int FIRST_UNUSUAL = 100;

    private final Choices choices;
    private final Consumer<String> events;
    private final Set<String> accepted = new HashSet<>();
    private final Set<String> refused = new HashSet<>();

    private Predicate<String> isBroken = any -> false;
    private boolean needsReplay;
    private boolean waitedAtSavepoint;
    private BooleanSupplier hasLaterDeadLetters = () -> false;

    Bugs(Choices choices, Consumer<String> events) {
        this.choices = choices;
        this.events = events;
    }

    static long drawUnusual(Dice dice) {
        return dice.between(FIRST_UNUSUAL, 999);
    }

    static boolean isUnusual(Long value) {
        return value != null && value >= FIRST_UNUSUAL;
    }

    /** Returns the value, unless the function fails for it. */
    Long pass(String function, Long value) {
        if (isUnusual(value)) {
            String call = function + " for " + value;
            if (!accepted.contains(call) && isBroken.test(function)) {
                needsReplay = true;
                if (refused.add(call)) {
                    events.accept("failure in the " + call);
                }
                throw new IllegalArgumentException("a planted failure");
            }
            accepted.add(call);
        }
        return value;
    }

    void breakSome(String step) {
        isBroken = function ->
                choices.dice(step + function).oneIn(2) && choices.takes(step + "-" + function.replaceAll("\\W", ""));
    }

    void fix() {
        isBroken = any -> false;
    }

    boolean haveStruck() {
        return !refused.isEmpty();
    }

    /** Returns whether a dead letter may be waiting. */
    boolean needReplay() {
        return needsReplay || hasLaterDeadLetters.getAsBoolean();
    }

    /** The dead letter of a record that failed before the fix can commit after the replay has begun. */
    void replayed(BooleanSupplier hasMissedSome) {
        hasLaterDeadLetters = hasMissedSome;
        needsReplay = false;
    }

    void replaysUndone() {
        needsReplay = haveStruck();
    }

    /** Returns whether a dead letter may have been waiting at the savepoint that was last restored. */
    boolean waitedAtSavepoint() {
        return waitedAtSavepoint;
    }

    /** Returns the action that undoes the later replays. */
    Runnable backUp() {
        boolean waited = needReplay();
        return () -> {
            replaysUndone();
            waitedAtSavepoint = waited;
        };
    }
}
