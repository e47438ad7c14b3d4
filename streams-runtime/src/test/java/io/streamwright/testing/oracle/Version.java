package io.streamwright.testing.oracle;

import io.streamwright.testing.oracle.View.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables of one deployment, each after its inputs. */
record Version(List<View> views) {
    static final Version EMPTY = new Version(List.of());

    Version {
        views = List.copyOf(views);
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
        return new Version(changed);
    }

    /** Removes a table and those behind it. */
    Version without(View removed) {
        return new Version(
                views.stream().filter(view -> !dependsOn(view, removed::equals)).toList());
    }

    @Override
    public String toString() {
        return views.stream().map(view -> "\n    " + view).collect(Collectors.joining());
    }
}
