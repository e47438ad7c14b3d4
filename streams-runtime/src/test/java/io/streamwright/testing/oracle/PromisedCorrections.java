package io.streamwright.testing.oracle;

import io.streamwright.control.Deployment;
import io.streamwright.control.SimulatedImage;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Fails a run that warns of an output where docs/change/outputs.md promises a correction. It covers a rebuild, and a restore of the running
 * version, if no earlier work is unfinished.
 */
final class PromisedCorrections {
    static final String NO_WARNING =
            "after a rebuild or a restore, the direct output of a table is corrected without a warning";

    private final SimulatedApp app;
    private final boolean applies;

    /** With schema ids, a renamed store has keys with other bytes, which the manual leaves to a mend. */
    private final boolean keepsKeys;

    private final Set<String> promised = new HashSet<>();
    private final Set<String> usedStores = new HashSet<>();
    private Optional<String> broken = Optional.empty();

    /** The version that has last run, if it has left no work, and no command has changed its state since. */
    private Optional<Version> stopped = Optional.empty();

    private String stoppedId = "";
    private Set<String> outdated = Set.of();

    PromisedCorrections(Choices choices, SimulatedApp app) {
        this.app = app;
        this.keepsKeys = !choices.has(Feature.SCHEMA_IDS);
        // The manual has a limit for each of these.
        this.applies =
                Stream.of(Feature.SWITCHES, Feature.ACLS, Feature.RESCALES).noneMatch(choices::has);
    }

    void stopped(Version version) {
        Deployment recorded = SimulatedImage.of(app.cluster(), app.id()).deployment();
        promised.clear();
        outdated = Set.copyOf(recorded.outdatedOutputs());
        stoppedId = app.id();
        stopped = Optional.of(version)
                .filter(any -> applies && !hasWork(recorded) && !app.cluster().hasOpenTransactions());
    }

    private static boolean hasWork(Deployment recorded) {
        return recorded.fill().isPresent() || !recorded.corrections().isEmpty();
    }

    /** Returns the action for a return to the present state, which a version has last run on, if any. */
    Runnable backUp(Optional<Version> saved) {
        boolean isWhole = !hasWork(SimulatedImage.of(app.cluster(), app.id()).deployment());
        return () -> {
            promised.clear();
            stopped.filter(last -> isWhole && saved.equals(stopped) && stoppedId.equals(app.id()))
                    .ifPresent(last -> promise(last, view -> true));
            stopped = Optional.empty();
        };
    }

    /** Follows a start, before its checks. */
    void deploying(Optional<Version> former, Version next) {
        if (!former.equals(Optional.of(next))) {
            promised.clear();
            stopped.ifPresent(last -> promise(next, view -> isRebuilt(view, last, next)));
        }
        stopped = Optional.empty();
        next.views().forEach(view -> usedStores.add(view.store()));
    }

    private boolean isRebuilt(View view, Version last, Version next) {
        return keepsKeys
                && view.canBeRebuilt()
                && !usedStores.contains(view.store())
                && last.filtered().contains(view.name()) == next.filtered().contains(view.name())
                && !next.dependsOn(
                        view,
                        table -> last.find(table.name())
                                .filter(old -> old.equals(table)
                                        || (table.canBeRebuilt()
                                                && old.renamed(table.renames()).equals(table)))
                                .isEmpty());
    }

    private void promise(Version version, Predicate<View> isChanged) {
        version.views().stream()
                .filter(view ->
                        Mends.isServed(version, view) && !outdated.contains(view.output()) && isChanged.test(view))
                .filter(view -> !version.dependsOn(
                        view, table -> table.operator() == View.Operator.WINDOWED_SUM || table.hasGeneratedStore()))
                .forEach(view -> promised.add(view.output()));
    }

    /** An unfinished mend is a reason for a warning. */
    void mending(String output) {
        promised.remove(output);
    }

    void hear(String message) {
        if (Stream.concat(
                        Mends.WARNING.matcher(message).results().map(found -> found.group(1)),
                        Excuse.OUTPUT_NOT_CORRECTED.subjectsOf(message).stream())
                .anyMatch(promised::contains)) {
            broken = broken.or(() -> Optional.of(message));
        }
    }

    void check() {
        broken.ifPresent(warning -> {
            throw new Violation(NO_WARNING, warning);
        });
    }
}
