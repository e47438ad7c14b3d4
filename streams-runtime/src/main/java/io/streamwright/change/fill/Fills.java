package io.streamwright.change.fill;

import io.streamwright.control.Fill;
import io.streamwright.control.RecordedState;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.InputQueue;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopologyNode;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells an instance's tasks which {@link Fill} its deployment has. Thread-safe. */
public final class Fills {
    private final Blueprint topology;

    // Volatile: set by the thread that checks the deployment.
    private volatile FillPlan plan;
    private volatile Optional<LookupWait> lookups = Optional.empty();
    private volatile Set<String> racing = Set.of();
    private volatile AgeLimits ageLimits = AgeLimits.NONE;
    private volatile RecordedState recorded = RecordedState.EMPTY;

    public Fills(Blueprint topology) {
        this.topology = topology;
        this.plan = new FillPlan(topology, Fill.NONE);
    }

    /** Sets the fill, before any task opens. */
    public void follow(Fill fill) {
        plan = new FillPlan(topology, fill);
    }

    /** Sets the wait of the lookups, and the stores whose rows race with their deletions, before any task opens. */
    public void await(LookupWait wait, Set<String> racingStores) {
        racing = racingStores;
        lookups = Optional.of(wait);
    }

    /** Sets the limits of the topics that the fill writes, before any task opens. */
    public void obey(AgeLimits limits) {
        ageLimits = limits;
    }

    /** Sets the record of the state, which has the earlier fills and edits, before any task opens. */
    public void recorded(RecordedState state) {
        recorded = state;
    }

    public RecordedState recorded() {
        return recorded;
    }

    public FillPlan plan() {
        return plan;
    }

    /** Gives a new task its part of the fill, if it can have one. */
    public Optional<SentRows> connect(TaskAccess task) {
        FillPlan current = plan;
        Optional<LookupWatch> watch = lookups.flatMap(wait -> wait.connect(task, current));
        SubTopology part = task.definition().subTopology();
        if (!concern(part)) {
            return Optional.empty();
        }

        if (watch.isEmpty()) {
            task.addKeeper(LookupWatch.ofEndedFill(task.context().environment().taskId()));
        }
        var router = new FillRouter(current, racing, part, task.context(), task.nodes(), watch);
        var fill = new TaskFill(current, ageLimits, task, router);
        task.addKeeper(fill);
        task.addSource(fill);
        if (router.hasInputs()) {
            task.exemptFromTime(router::isRow);
            task.wrapDelivery(
                    plain -> (InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record) ->
                            router.takeInput(queue.partition(), raw, record, () -> plain.deliver(queue, raw, record)));
        }
        return Optional.of(router);
    }

    /** Returns whether a sub-topology can take part in a fill. Its rows may still be in topics after the fill was removed. */
    private boolean concern(SubTopology part) {
        Set<String> nodes = part.nodes().stream().map(TopologyNode::name).collect(Collectors.toSet());
        return topology.tables().all().stream()
                .filter(table ->
                        table.isDerived() && (table.store().isPresent() || table.kind() == TableOperator.Kind.JOIN))
                .anyMatch(table -> nodes.contains(table.node())
                        || table.topics()
                                .filter(topics -> nodes.contains(topics.sender()))
                                .isPresent());
    }
}
