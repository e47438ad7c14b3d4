package io.streamwright.change.deploy;

import com.google.common.collect.Sets;
import io.streamwright.change.correct.OutputPath;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.control.Deployment;
import io.streamwright.control.Fill;
import io.streamwright.control.RecordedFill;
import io.streamwright.control.StateDescription;
import io.streamwright.control.TableOutput;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.TableOperator;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells which rows the fills of two successive deployments bring to outputs. Used for one check. */
final class OutputFill {
    private final Blueprint topology;
    private final LogFacts facts;
    private final Deployment before;
    private final Deployment next;

    /** The fill that begins with this deployment. */
    private final Fill fill;

    OutputFill(Blueprint topology, LogFacts facts, Deployment next) {
        this.topology = topology;
        this.facts = facts;
        this.before = facts.image().deployment();
        this.next = next;
        Fill planned = next.fill().map(RecordedFill::fill).orElse(Fill.NONE);
        boolean goesOn = before.fill()
                .filter(former -> former.fill().id() == planned.id())
                .isPresent();
        this.fill = goesOn ? Fill.NONE.withOutputsOf(planned.targets()) : planned;
    }

    /** Returns whether a fill begins with this deployment. */
    boolean begins() {
        return fill.id() != Fill.NONE.id();
    }

    /** Returns whether the fill forwards the rows of a store or stream. */
    boolean sends(String target) {
        return fill.targets().contains(target) && !isQuiet(target);
    }

    /** Returns whether a store is filled without forwarding its rows. */
    boolean isQuiet(String store) {
        return fill.quiet().contains(store);
    }

    boolean clears(String store) {
        return fill.cleared().contains(store);
    }

    boolean isFilled(OutputPath path) {
        var names = new FillPlan(topology, Fill.NONE);
        return Stream.concat(path.stores().stream(), path.streams().stream().map(names::nameOf))
                .anyMatch(this::sends);
    }

    /** Returns whether an unfinished fill owes rows to an output, directly or through a store, and the next one does not bring them. */
    boolean losesFill(String name, OutputPath path, TableOutput former, TableOutput now) {
        // The rows of a quiet store reach an output only as corrections.
        Set<String> quiet = before.corrections().outputs().contains(name)
                ? Set.of()
                : before.fill().map(RecordedFill::fill).orElse(Fill.NONE).quiet();
        return !isFilled(path)
                && !targetsFor(name, now, next).containsAll(Sets.difference(targetsFor(name, former, before), quiet))
                && !new FillOffsets(facts.committed()).isFinished(before.fill().orElseThrow(), facts.existing());
    }

    /** Returns the targets of a deployment's fill that reach an output. A stream's name lacks the topics that user code chooses. */
    private static Set<String> targetsFor(String name, TableOutput output, Deployment deployment) {
        boolean isRouted = output.obstacle().equals(Optional.of(TableOutput.Obstacle.ROUTED));
        return Sets.filter(
                deployment.fill().map(RecordedFill::fill).orElse(Fill.NONE).targets(), target -> {
                    StateDescription store = deployment.descriptions().get(target);
                    return store == null
                            ? isRouted || Fill.outputsIn(target).contains(name)
                            : output.stores().contains(target)
                                    || store.outputs().contains(name);
                });
    }

    /** Until its fill ends, a store that only materializes an operator lacks rows that the output has. */
    boolean isBehindUnfinishedStore(TableOutput output) {
        return before.fill()
                .map(former -> new FillOffsets(facts.committed()).isFinished(former, facts.existing())
                        ? former.racing()
                        : former.quiet())
                .filter(unfinished -> !Collections.disjoint(unfinished, output.stores()))
                .isPresent();
    }

    /** Returns whether a store is filled without retracting anything, and its rows reach an output through a stream and no other store. */
    boolean isReplacedBeforeStream(OutputPath path) {
        var flow = new Flow(topology);
        Set<String> upstream = flow.to(path.tables().stream()
                .filter(table -> table.kind() == TableOperator.Kind.TO_TABLE
                        && table.store().isEmpty())
                .map(TableOperator::node)
                .collect(Collectors.toSet()));
        List<TableOperator> stored = topology.tables().all().stream()
                .filter(table ->
                        upstream.contains(table.node()) && table.store().isPresent() && !table.isBuffer())
                .toList();
        return stored.stream()
                .filter(table -> stored.stream()
                        .noneMatch(other ->
                                !other.equals(table) && flow.from(table.node()).contains(other.node())))
                .flatMap(table -> table.store().stream())
                .filter(this::sends)
                .anyMatch(store -> !OutputHistory.isInUse(before.descriptions().get(store)) || isClearedQuietly(store));
    }

    /** Subscriptions are no rows, so clearing them retracts nothing. */
    boolean isClearedQuietly(String store) {
        return clears(store)
                && topology.tables()
                        .ofStore(store)
                        .filter(table -> table.kind() == TableOperator.Kind.SUBSCRIPTIONS)
                        .isPresent();
    }
}
