package io.streamwright.task.graph;

import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.log.client.HeldRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.task.fault.FaultContext;
import io.streamwright.task.fault.FaultCounts;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.SkipImpact;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.SourceNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** Starts work in the middle of a task's graph, at nodes that are given by name. Confined to the task's thread. */
public final class NodeCalls {
    private final Map<String, GraphNode> nodes;
    private final TaskContext task;
    private final RecordFaults faults;
    private final OperatorSteps steps;
    private final BiFunction<String, SourceNode, InputFormat> inputFormats;

    private @Nullable Router router;
    private @Nullable Gates gates;

    /** Takes what gives the format of a source's {@code key} or {@code value}. */
    NodeCalls(
            Map<String, GraphNode> nodes,
            TaskContext task,
            RecordFaults faults,
            BiFunction<String, SourceNode, InputFormat> inputFormats) {
        this.inputFormats = inputFormats;
        this.nodes = nodes;
        this.task = task;
        this.faults = faults;
        this.steps = new OperatorSteps(task, faults);
    }

    /**
     * Runs a unit of work on a stored row, which its dead letter shows. Returns false if a handler has skipped any of it.
     *
     * @param id tells it from the node's other units, also after a rewind
     */
    public boolean runUnit(String node, Object id, HeldResult row, Runnable work) {
        return runUnit(node, id, row, null, work);
    }

    private boolean runUnit(String node, Object id, HeldResult row, @Nullable Derivation derivation, Runnable work) {
        FaultCounts before = faults.counts();
        steps.run(
                new OperatorWork.Step(id, row.timestamp(), null, null, work, null, derivation, () -> row, null),
                node(node));
        task.cursor().moveTo(null);
        return faults.counts().equals(before);
    }

    /** Runs work of a node that needs no undoing. Returns its failure, which reaches no exception handler. */
    public Optional<Throwable> attempt(String node, Runnable work) {
        return faults.contain(() -> {
            try {
                work.run();
            } catch (Exception e) { // also checked ones, which other languages throw undeclared
                faults.unprocessed(task.faultContext(node(node)), null, e);
            }
        });
    }

    /** Fails the transaction if an error that a node's work has caught has a category, or is one of the network. */
    public void classify(String node, Exception error) {
        faults.classify(task.faultContext(node(node)), error);
    }

    /** Runs work within the current unit. If it throws, the node has failed for that record. */
    public void runAs(String node, @Nullable Record<?, ?> record, Runnable work) {
        try {
            work.run();
        } catch (Exception e) { // as above
            faults.unprocessed(task.faultContext(node(node)), record, e);
        }
    }

    /** Runs work, and returns the failures in it for which only a step was skipped. */
    public List<FaultContext> skipsIn(Runnable work) {
        return faults.skipsIn(work);
    }

    /** Lets no skip undo the current unit. */
    public void skipOnlyStepsOfUnit() {
        faults.skipOnlyStepsOfUnit();
    }

    public void intercept(String node, Interceptor interceptor) {
        node(node).intercept(interceptor);
    }

    /** Returns the serialized input record that is being processed. */
    public LogRecord input() {
        return Objects.requireNonNull(task.cursor().raw(), "input record");
    }

    /** Deserializes a value as a source does for the input record that is being processed. */
    public @Nullable Object readValue(String source, byte[] value) {
        return ((SourceStep) node(source))
                .readValue(Objects.requireNonNull(task.cursor().partition()), input(), value);
    }

    /** Deserializes the key of an input's record, and asks no handler if that fails. */
    public @Nullable Object readKey(String source, TopicPartition partition, LogRecord record) {
        return ((SourceStep) node(source)).readKey(partition, record);
    }

    /** Returns the format of the repartition topic between one of the task's sinks and a source of any task. */
    public TopicFormat formatOf(String sink, SourceNode source) {
        return ((SinkStep) node(sink))
                .formatFor(inputFormats.apply("key", source), inputFormats.apply("value", source));
    }

    /** Returns how many records have left a node. */
    public long forwardedBy(String node) {
        return node(node).forwarded();
    }

    /** Tells a listener the key of each record that a processor has forwarded, for the rest of the task's life. */
    public void watchForwards(String processor, Consumer<Object> listener) {
        node(processor).followForwards().watch(listener);
    }

    /** Returns the processor whose records wait in a store. */
    public Optional<String> holderOf(String store) {
        return nodes.values().stream()
                .filter(node -> node instanceof ProcessorStep step
                        && step.context().releaseOf(store).isPresent())
                .map(GraphNode::name)
                .findFirst();
    }

    /** Lets a replayed record leave its store again, as a unit of work. It fails if no operator has that store any more. */
    public void resume(HeldRecord held, LogRecord raw, Derivation derivation) {
        Optional<RecordMetadata> origin = OperatorSteps.originOf(held);
        Function<Header[], HeldResult> withHeaders =
                headers -> new HeldResult(new byte[0], raw.key(), raw.value(), raw.timestamp(), headers, origin);
        Optional<String> holder = holderOf(held.store());
        runUnit(
                holder.orElse(nodes.keySet().iterator().next()),
                held,
                withHeaders.apply(held.mark(raw.headers(), derivation.path())),
                derivation,
                () -> holder.flatMap(
                                name -> ((ProcessorStep) node(name)).context().releaseOf(held.store()))
                        .orElseThrow(() -> new StreamsException("a replayed record had waited in store " + held.store()
                                + ", which its task no longer has"))
                        .accept(withHeaders.apply(new RecordHeaders(raw.headers())
                                .remove(DeadLetterHeaders.REPLAY_MARK)
                                .toArray())));
    }

    /** Gives a call the record that it had got from a replayed input, as a unit of work. No other node sees the input. */
    public void callAgain(Object id, CalledRecord called, RawInput input, Derivation derivation) {
        GraphNode call = node(called.node());
        Runnable work = () -> {
            OperatorWork.Resumed resumed = task.work()
                    .callsOf(called.node())
                    .flatMap(calls -> calls.resume(called.saved()))
                    .orElseThrow();
            task.derivations().resumeAt(call, resumed);
            @SuppressWarnings("unchecked") // the graph is untyped
            var record = (Record<@Nullable Object, @Nullable Object>) resumed.record();
            deliver(called.node(), record);
        };
        steps.run(
                new OperatorWork.Step(id, input.timestamp(), input, null, work, null, derivation, null, called::saved),
                call);
        task.cursor().moveTo(null);
    }

    /** Sets what describes the skipped failures of the nodes. */
    public void assessSkipsWith(SkipImpact impact) {
        faults.assessSkipsWith(impact);
    }

    /**
     * Runs {@code work}, during which no record reaches the named nodes. That covers the results that a join postpones, which leave
     * before {@code work} ends, but not those that wait for a commit or a timer.
     */
    public void without(Set<String> excluded, Runnable work) {
        TableWrites.without(nodes.values(), excluded, work);
    }

    /** Runs {@code work}, during which a record reaches the nodes that are {@code shut} only by way of an exempt node. */
    public <T> T withGates(Set<String> shut, Set<String> exempt, Supplier<T> work) {
        gates = new Gates(shut, exempt, () -> router);
        connectRouters();
        try {
            return work.get();
        } finally {
            gates = null;
            connectRouters();
        }
    }

    /** Gives a record to a node. */
    public void deliver(String node, Record<@Nullable Object, @Nullable Object> record) {
        task.cursor().timestamp(record.timestamp());
        task.cursor().record(record);
        GraphNode.deliver(record, new GraphNode[] {node(node)}, task.cursor());
    }

    /** Writes a tombstone through a sink. */
    public void delete(String sink, Record<@Nullable Object, @Nullable Object> tombstone) {
        task.cursor().record(tombstone);
        task.cursor().moveTo(node(sink));
        ((SinkStep) node(sink)).delete(tombstone);
    }

    /** Forwards a record in the name of a processor. */
    public void forward(String processor, Record<Object, Object> record) {
        var step = (ProcessorStep) node(processor);
        task.cursor().moveTo(step);
        step.context().forward(record);
    }

    /** Forwards the cached updates of the node that is running. */
    public void flushCache(String node) {
        node(node).flushCache();
        task.cursor().moveTo(node(node));
    }

    /** Lets the node that is running emit what it holds for the commit. */
    public void emitPending(String node) {
        node(node).emitPending();
        task.cursor().moveTo(node(node));
    }

    /** Lets some nodes emit what they hold for the commit, parents first. Call it outside of any processor. */
    public void emitHeldBy(Set<String> holders) {
        task.cursor().enterWithoutRecord(task.workTimeMs());
        nodes.values().stream().filter(node -> holders.contains(node.name())).forEach(GraphNode::emitPending);
    }

    /** Sends all records through a router from now on; null ends that. */
    public void route(@Nullable Router router) {
        this.router = router;
        connectRouters();
    }

    private void connectRouters() {
        nodes.values().forEach(node -> node.route(gates != null && gates.concerns(node.name()) ? gates : router));
    }

    /** Returns a context that is connected to all stores. It belongs to a source, which has no schedules of its own. */
    public NodeContext openContext() {
        var context = new NodeContext(
                task,
                nodes.values().iterator().next(),
                faults,
                task.stores().all().keySet(),
                nodes);
        context.bindToThread();
        return context;
    }

    /** Closes the user of such a context, and ends its schedules. */
    public void closeContext(NodeContext context, Runnable closeUser) {
        context.close(closeUser);
    }

    private GraphNode node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }
}
