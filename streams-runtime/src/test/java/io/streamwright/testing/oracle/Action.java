package io.streamwright.testing.oracle;

import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Something that happens in a {@link Lifetime}. Producers write before, during and after each. */
enum Action {
    /** Another version starts, often while the last one still fills its stores. */
    DEPLOY(Feature.LIFETIME, 4),
    /** Records meet bugs, and become dead letters. */
    SKIP(Feature.SKIPS, 3),
    /** The bugs are fixed, and the dead letters are replayed into the running or stopped application. */
    REPLAY(Feature.SKIPS, 2),
    /** The stopped application is saved, and runs on. */
    SAVE(Feature.RESTORES, 2),
    /** The running application is saved. */
    BACK_UP(Feature.BACKUPS, 2),
    /** Any savepoint is restored, for its own version or the present one. */
    RESTORE(Feature.LIFETIME, 5),
    /** A new savepoint is restored with edits. */
    EDIT(Feature.FORWARDED_EDITS, 2),
    /** A new savepoint is restored under another application id. */
    MOVE(Feature.MOVES, 2),
    RESET(Feature.RESETS, 2),
    RESCALE(Feature.RESCALES, 2),
    DRAIN(Feature.DRAINS, 2),
    /** The inputs are compacted, and records and tombstones expire. */
    CLEAN(Feature.CLEANING, 3),
    /** A shadow starts, from the beginning or from a savepoint. If there is one, it gets another version. */
    SHADOW(Feature.SWITCHES, 2),
    COMPARE(Feature.SWITCHES, 2),
    SWITCH(Feature.SWITCHES, 4),
    /** A retired application is cleared up, or else the shadow is given up. */
    CLEAR_UP(Feature.SWITCHES, 1);

    private final Feature feature;
    private final int weight;

    Action(Feature feature, int weight) {
        this.feature = feature;
        this.weight = weight;
    }

    /** Draws one of a seed's actions. The choice stays the same if another action is switched off. */
    static Action draw(Choices choices, String step, Predicate<Action> isPossible) {
        boolean isOfSwitches =
                choices.has(Feature.SWITCHES) && choices.dice("side of " + step).oneIn(2);
        List<Action> lots = Stream.of(values())
                .filter(action -> action.isOfSwitches() == isOfSwitches)
                .flatMap(action -> Collections.nCopies(action.weight, action).stream())
                .toList();
        Dice dice = choices.dice("action of " + step);
        return Stream.generate(() -> dice.pick(lots))
                .filter(action -> choices.has(action.feature) && isPossible.test(action))
                .findFirst()
                .orElseThrow();
    }

    boolean isOfSwitches() {
        return feature == Feature.SWITCHES;
    }
}
