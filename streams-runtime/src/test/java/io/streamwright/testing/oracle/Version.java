package io.streamwright.testing.oracle;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.streamwright.testing.oracle.View.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One deployment.
 *
 * @param views the tables, each after its inputs
 * @param filtered the names of those that have a filter before their output
 * @param peeked the names of those that have a {@code peek} before them
 * @param tightened the names of those whose filter before the output has another predicate
 */
record Version(List<View> views, Set<String> filtered, Set<String> peeked, Set<String> tightened) {
    static final Version EMPTY = new Version(List.of(), Set.of(), Set.of(), Set.of());

    Version {
        views = List.copyOf(views);
        filtered = ImmutableSortedSet.copyOf(filtered);
        peeked = ImmutableSortedSet.copyOf(peeked);
        tightened = ImmutableSortedSet.copyOf(tightened);
    }

    Version withOutputFilter(View view) {
        return new Version(views, Sets.union(filtered, Set.of(view.name())), peeked, tightened);
    }

    Version withOtherFilter(String name) {
        return new Version(views, filtered, peeked, Sets.symmetricDifference(tightened, Set.of(name)));
    }

    /** Returns whether a row of a table reaches its output. */
    boolean shows(View view, String key, long value) {
        return !filtered.contains(view.name())
                || (UserCode.accepts(key, value)
                        && (!tightened.contains(view.name()) || Workload.isTick(key) || value % 2 == 0));
    }

    Version withPeekToggled(View view) {
        return new Version(views, filtered, Sets.symmetricDifference(peeked, Set.of(view.name())), tightened);
    }

    Optional<View> find(String name) {
        return views.stream().filter(view -> view.name().equals(name)).findFirst();
    }

    Stream<View> inputsOf(View view) {
        return view.inputs().stream().map(name -> find(name).orElseThrow());
    }

    /** Returns whether a table or one before it has a property. */
    boolean dependsOn(View view, Predicate<View> property) {
        return property.test(view) || inputsOf(view).anyMatch(input -> dependsOn(input, property));
    }

    boolean dependsOn(View view, Operator operator) {
        return dependsOn(view, other -> other.operator() == operator);
    }

    boolean isWindowed(View view) {
        return view.operator() == Operator.WINDOWED_SUM
                || (!view.operator().regroups() && inputsOf(view).limit(1).anyMatch(this::isWindowed));
    }

    /** Adds a table, or replaces that of its name. */
    Version with(View view) {
        List<View> changed = new ArrayList<>(views);
        find(view.name()).ifPresentOrElse(old -> changed.set(views.indexOf(old), view), () -> changed.add(view));
        return new Version(changed, filtered, peeked, tightened);
    }

    /** Moves the last table directly behind its inputs, which renumbers the generated names of the tables that it passes. */
    Version withLastInserted() {
        List<View> changed = new ArrayList<>(views);
        View last = changed.remove(views.size() - 1);
        changed.add(inputsOf(last).mapToInt(views::indexOf).max().orElse(-1) + 1, last);
        return new Version(changed, filtered, peeked, tightened);
    }

    /** Removes a table and those behind it. */
    Version without(View removed) {
        return new Version(
                views.stream().filter(view -> !dependsOn(view, removed::equals)).toList(), filtered, peeked, tightened);
    }

    @Override
    public String toString() {
        return views.stream()
                .map(view -> "\n    " + view + (filtered.contains(view.name()) ? ", output filtered" : "")
                        + (tightened.contains(view.name()) ? " tightly" : "")
                        + (peeked.contains(view.name()) ? ", after a peek" : ""))
                .collect(Collectors.joining());
    }
}
