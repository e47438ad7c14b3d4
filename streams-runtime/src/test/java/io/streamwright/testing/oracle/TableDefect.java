package io.streamwright.testing.oracle;

import com.google.common.collect.Sets;
import io.streamwright.change.fill.Fills;
import io.streamwright.control.Fill;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.store.TypedStore;
import io.streamwright.topology.TableOperator.Kind;
import java.util.Set;

/** A mechanism that is taken out of the engine, which a {@link Lifetime} must notice. */
enum TableDefect {
    /** Stores do not report a processor's writes to their tables. */
    WRITES_NOT_FORWARDED,
    AGGREGATIONS_START_EMPTY,
    FOREIGN_KEY_JOINS_START_EMPTY;

    void plantIn(SimulatedApp app) {
        app.afterEachStep(
                switch (this) {
                    case WRITES_NOT_FORWARDED -> () -> ignoreWrites(app);
                    case AGGREGATIONS_START_EMPTY -> () -> leaveEmpty(app, Set.of(Kind.AGGREGATION));
                    case FOREIGN_KEY_JOINS_START_EMPTY ->
                        () -> leaveEmpty(app, Set.of(Kind.SUBSCRIPTIONS, Kind.FOREIGN_KEY_JOIN));
                });
    }

    private static void ignoreWrites(SimulatedApp app) {
        app.instances().stream()
                .flatMap(instance -> instance.tasks().stream())
                .flatMap(task -> task.stores().values().stream())
                .forEach(store -> ((TypedStore<?, ?>) store).watchWrites(null));
    }

    private static void leaveEmpty(SimulatedApp app, Set<Kind> kinds) {
        app.fills().forEach(fills -> leaveEmpty(app, fills, kinds));
    }

    /** A deployment ends its step before tasks open. */
    private static void leaveEmpty(SimulatedApp app, Fills fills, Set<Kind> kinds) {
        Fill fill = fills.plan().fill();
        Set<String> others = Sets.filter(
                fill.targets(),
                store -> app.blueprint()
                        .tables()
                        .ofStore(store)
                        .filter(table -> kinds.contains(table.kind()))
                        .isEmpty());
        if (!others.equals(fill.targets())) {
            fills.follow(new Fill(fill.id(), others, fill.cleared(), fill.quiet(), fill.outdatedBelow()));
        }
    }
}
