package io.streamwright.change.deploy;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.Sets;
import io.streamwright.change.correct.OutputPath;
import io.streamwright.control.Deployment;
import io.streamwright.control.TableOutput;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Refuses an output of a table without a store, if only a store could make it equal to its table again. Used for one check.
 */
final class StorelessOutputCheck {
    /** The methods whose results can lack a key of their first table. */
    private static final Set<String> REJECTING = Set.of("filter", "filterNot", "join");

    private final Declaration declared;
    private final Deployment before;
    private final GraphAnalysis graph;
    private final RecordedOperators recorded;
    private final OutputHistory history;
    private final OutputFill fill;

    /** Gives the topic of an output, which for a shadow is its copy. */
    private final UnaryOperator<String> writtenFor;

    private final DeploymentReport report;

    StorelessOutputCheck(
            Declaration declared,
            Deployment before,
            Matching matching,
            OutputHistory history,
            OutputFill fill,
            UnaryOperator<String> writtenFor,
            DeploymentReport report) {
        this.declared = declared;
        this.before = before;
        this.graph = matching.graph();
        this.recorded = matching.recorded();
        this.history = history;
        this.fill = fill;
        this.writtenFor = writtenFor;
        this.report = report;
    }

    /** Refuses an output that would differ from its table for good, since no store has the table's rows. Returns whether it is one. */
    boolean refuses(String name, OutputPath path, Optional<TableOutput> former, TableOutput now) {
        if (!path.lacksStoreOfRows(name, declared.topology())) {
            return false;
        }
        Optional<String> difference = former.isPresent()
                ? differenceOf(name, path, former.get(), now)
                : Optional.of(
                                "it is new, and would lack the existing rows of its table, which no store can send. To get them, ")
                        .filter(_ -> before.outputs().isPresent() && !fill.isFilled(path));
        if (difference.isEmpty() || !history.hasRows(path)) {
            return false;
        }
        report.incompatible(
                AcceptedChanges.Kind.OUTDATED,
                "output",
                name,
                difference.get()
                        + Advice.forRowsBefore(
                                declared, history.tablesBefore(path).toList()));
        return true;
    }

    /**
     * Words how this start leaves an existing output different from its table, up to the advice for a store. A rebuild alone or another key
     * serializer shows no difference, since either may be a mere change of names.
     */
    private Optional<String> differenceOf(String name, OutputPath path, TableOutput former, TableOutput now) {
        // No store would let a mend serve a database or a shared topic. A switch asks about a shadow's copy.
        if (path.isOfDatabase()
                || report.accepts(AcceptedChanges.Kind.OUTPUT, name)
                || !writtenFor.apply(name).equals(name)
                || (fill.isFilled(path) && !history.hasRecords(name))) {
            return Optional.empty();
        }
        String remedy =
                ", and no store can correct it. To get exactly the table's rows, write them to a new or emptied topic, and ";
        Set<String> kept = Sets.intersection(former.stores(), now.stores());
        Optional<List<String>> formerWay =
                recorded.graph().flatMap(known -> known.sinkOf(name).map(sink -> known.wayTo(sink, kept)));
        // A restore of a version that wrote it lets the tasks repeat the updates.
        if (!former.isWritten() && former.isOutdated() && formerWay.isEmpty()) {
            return Optional.of("it is written again, but may have missed updates of its table" + remedy);
        }
        if (computesOtherRows(path, former, now, formerWay, graph.wayTo(path.sink(), kept))) {
            return Optional.of("it has the rows of other operators" + remedy);
        }
        // A recreated topic that has records may be a copy.
        boolean lacksRows = (history.isRecreated(name) && !history.hasRecords(name))
                || before.resends().containsKey(name)
                || fill.losesFill(name, path, former, now);
        return Optional.of("it lacks rows of its table, which no store can send. To get them, ")
                .filter(_ -> lacksRows && !fill.isFilled(path));
    }

    /**
     * Returns whether an output would keep rows that its present operators do not give. The former way is that of the recorded state: if a
     * restore has brought back the present one, the tasks send all later rows again.
     */
    private boolean computesOtherRows(
            OutputPath path, TableOutput former, TableOutput now, Optional<List<String>> formerWay, List<String> way) {
        var formerMethods = ImmutableMultiset.copyOf(formerWay.orElse(former.steps()));
        var methods = ImmutableMultiset.copyOf(way);
        // An output's description has no order, and a restore under a new id leaves none.
        boolean isOther = formerWay
                .map(old -> !old.equals(way)
                        && (OutputDescriptions.hasOtherOperators(former, now)
                                || formerMethods.equals(methods)
                                || before.outputs().isEmpty()))
                .orElseGet(() -> OutputDescriptions.hasOtherOperators(former, now));
        // A fill replaces all rows but those that are now rejected.
        return isOther
                && (!fill.isFilled(path)
                        || Multisets.difference(methods, formerMethods).stream().anyMatch(REJECTING::contains));
    }
}
