package io.streamwright.testing.oracle;

import com.google.common.collect.Iterables;
import io.streamwright.testing.oracle.View.Operator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** Draws the versions of an application, each from the one that runs. */
final class RandomVersions {
    private static final List<Operator> DERIVED = List.of(
            Operator.FILTER,
            Operator.MAP,
            Operator.TRANSFORM,
            Operator.SUPPRESS,
            Operator.SUM,
            Operator.SUM,
            Operator.SUM,
            Operator.COUNT,
            Operator.JOIN,
            Operator.JOIN,
            Operator.JOIN,
            Operator.FOREIGN_KEY_JOIN,
            Operator.FOREIGN_KEY_JOIN);

    private final Choices choices;
    private int renames;

    /** The only foreign-key join that may lack a named store in a seed without {@link Feature#UNNAMED}. */
    private String unnamedJoin;

    RandomVersions(Choices choices) {
        this.choices = choices;
    }

    Version first() {
        Dice dice = choices.dice("tables");
        Version version = Version.EMPTY;
        for (int index = dice.oneIn(4) ? 1 : 2; index > 0; index--) {
            Operator operator = dice.pick(List.of(
                    Operator.SOURCE,
                    Operator.SOURCE,
                    Operator.SOURCE,
                    Operator.SOURCE,
                    Operator.SOURCE,
                    Operator.VERSIONED_SOURCE,
                    Operator.STREAM_SUM,
                    Operator.STREAM_SUM,
                    Operator.STREAM_SUM,
                    Operator.WINDOWED_SUM));
            View base = draw(
                    "base" + index, operator == Operator.SOURCE ? sourceOf("base" + index) : operator, List.of(), dice);
            version = index == 1 || choices.takes(base.name()) ? version.with(base) : version;
        }
        for (int index = dice.between(0, 3); index > 0; index--) {
            String name = "first" + index;
            version = choices.takes(name) ? add(version, name, choices.dice(name)) : version;
        }
        if (choices.has(Feature.CHANGED_MAPPERS)) {
            Dice own = choices.dice("mapped");
            View mapped = draw("mapped", Operator.MAP, List.of("base1"), own).stored(false);
            version = version.with(mapped).with(draw("mapped-sum", Operator.SUM, List.of(mapped.name()), own));
        }
        for (View view : version.views()) {
            boolean isFiltered = choices.has(Feature.CHANGED_FILTERS)
                    && choices.dice("filter of " + view.name()).oneIn(2);
            version = isFiltered ? version.withOutputFilter(view) : version;
        }
        return version;
    }

    private Operator sourceOf(String name) {
        return choices.has(Feature.TO_TABLES) && !choices.dice(name + "-source").oneIn(3)
                ? Operator.TO_TABLE
                : Operator.SOURCE;
    }

    /** Returns an earlier version, or the last one with a few changes. */
    Version next(List<Version> deployed, String step) {
        Dice dice = choices.dice("version of " + step);
        if (dice.oneIn(3) && deployed.size() > 1) {
            return dice.oneIn(3) ? dice.pick(deployed) : deployed.get(deployed.size() - 2);
        }
        Version version = Iterables.getLast(deployed);
        for (String letter : List.of("a", "b", "c").subList(0, dice.between(1, 3))) {
            version = choices.takes(step + letter) ? change(version, step + letter) : version;
        }
        return version;
    }

    private Version change(Version version, String step) {
        Dice dice = choices.dice(step);
        View view = dice.pickRecent(version.views(), View::name);
        int kind = dice.between(0, 15);
        if (choices.has(Feature.CHANGED_FILTERS) && !version.filtered().isEmpty() && dice.oneIn(3)) {
            return version.withOtherFilter(dice.pick(List.copyOf(version.filtered())));
        }
        if (choices.has(Feature.INSERTED_STEPS) && dice.oneIn(3)) {
            return version.withPeekToggled(dice.pickByName(version.views(), View::name));
        }
        if (choices.has(Feature.OUTPUT_FILTERS) && dice.oneIn(4)) {
            return version.withOutputFilter(view);
        }
        if (choices.has(Feature.FIXED_SELECTORS) && !fixable(version).isEmpty() && dice.oneIn(3)) {
            return rebuildOne(version, dice);
        }
        if (choices.has(Feature.UNNAMED) && dice.oneIn(2)) {
            return (view.operator().readsStream()
                            ? version.with(draw(step, Operator.STREAM_SUM, List.of(), dice))
                            : add(version, step, dice))
                    .withLastInserted();
        }
        if (kind < 5
                && view.isStored()
                && !view.operator().collectsStream()
                && (kind == 0 || !view.inputs().isEmpty())) {
            return version.with(view.renamed(++renames));
        }
        if ((kind == 5 || kind == 6) && !version.without(view).views().isEmpty()) {
            return version.without(view);
        }
        if ((kind == 7 || kind == 8) && !view.inputs().isEmpty()) {
            return version.with(storedIfPossible(view, !view.isStored()));
        }
        return kind == 9 ? version.with(draw(step, sourceOf(step), List.of(), dice)) : add(version, step, dice);
    }

    /** Renames the store of a derived table, if there is one. That is how the manual fixes a bug. */
    Version rebuildOne(Version version, Dice dice) {
        List<View> fixable = fixable(version);
        return fixable.isEmpty()
                ? version
                : version.with(dice.pickByName(fixable, View::name).renamed(++renames));
    }

    /** Renames the stores of some tables, as a warning tells the user to. */
    Version rebuild(Version version, Predicate<View> isWrong) {
        Version next = version;
        for (View view : fixable(version)) {
            next = isWrong.test(view) ? next.with(view.renamed(++renames)) : next;
        }
        return next;
    }

    private static List<View> fixable(Version version) {
        return version.views().stream().filter(View::canBeRebuilt).toList();
    }

    private Version add(Version version, String name, Dice dice) {
        View left = dice.pickRecent(version.views(), View::name);
        if (left.operator().regroups() && dice.oneIn(3)) {
            return version.with(draw(name, Operator.SUM, left.inputs(), dice));
        }
        Operator operator = dice.pick(DERIVED);
        boolean joinsItself = dice.oneIn(3);
        boolean needsWindows = operator == Operator.JOIN && version.isWindowed(left);
        List<View> partners = version.views().stream()
                .filter(view -> version.isWindowed(view) == needsWindows)
                .filter(view -> joinsItself || !view.equals(left))
                .toList();
        if ((operator.joins() && partners.isEmpty())
                || (operator == Operator.SUPPRESS && version.dependsOn(left, Operator.VERSIONED_SOURCE))) {
            operator = Operator.SUM;
        }
        List<String> inputs = operator.joins()
                ? List.of(left.name(), dice.pickByName(partners, View::name).name())
                : List.of(left.name());
        return version.with(draw(name, operator, inputs, dice));
    }

    private View draw(String name, Operator operator, List<String> inputs, Dice dice) {
        int variant = dice.between(0, View.VARIANTS - 1);
        boolean stored = !dice.oneIn(inputs.isEmpty() && operator != Operator.TO_TABLE ? 8 : 2);
        boolean aggregates = operator.regroups() || operator == Operator.STREAM_SUM;
        if (choices.has(Feature.UNNAMED) && aggregates && !dice.oneIn(3)) {
            return new View(name, operator, inputs, variant, 0, false, false);
        }
        boolean changesKeys = choices.has(Feature.FIXED_SELECTORS)
                && (operator.regroups() || operator == Operator.FOREIGN_KEY_JOIN)
                && !dice.oneIn(3);
        return storedIfPossible(new View(name, operator, inputs, variant, 0, true, changesKeys), stored);
    }

    /** Only a renamed store tells the engine of other logic, so a table whose logic can change keeps its store. */
    private View storedIfPossible(View view, boolean stored) {
        if (view.operator().needsStore() || view.changesKeys()) {
            return view;
        }
        if (view.operator() == Operator.FOREIGN_KEY_JOIN && !stored && !choices.has(Feature.UNNAMED)) {
            unnamedJoin = Objects.requireNonNullElse(unnamedJoin, view.name());
            return view.stored(!unnamedJoin.equals(view.name()));
        }
        return view.stored(stored && view.operator() != Operator.SUPPRESS);
    }
}
