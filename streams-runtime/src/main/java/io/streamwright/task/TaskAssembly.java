package io.streamwright.task;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.store.RowEdits;
import io.streamwright.store.TaskStore;
import io.streamwright.task.fault.DeadLetterOutput;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.RecordHandlers;
import io.streamwright.task.fill.FillPlan;
import io.streamwright.task.fill.FillRouter;
import io.streamwright.task.fill.TaskFill;
import io.streamwright.task.graph.ForwardedEdits;
import io.streamwright.task.graph.ProcessorGraph;
import io.streamwright.task.graph.SkipRecorder;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.TaskEnvironment;
import io.streamwright.task.graph.TaskTrace;
import io.streamwright.task.input.CatchUp;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputQueues;
import io.streamwright.task.input.StartOffsets;
import io.streamwright.task.input.TaskInput;
import io.streamwright.task.input.TaskInputs;
import io.streamwright.task.output.Output;
import io.streamwright.task.output.TransactionOutput;
import io.streamwright.task.output.TransactionOutput.Appending;
import io.streamwright.task.replay.TaskReplays;
import io.streamwright.task.sink.TaskSink;
import io.streamwright.task.time.NodeTime;
import io.streamwright.topology.SinkTopic;
import io.streamwright.transaction.TransactionEvent;
import io.streamwright.transaction.TransactionResources;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the tasks of one worker, and connects the optional features that they have: one that is off never runs. Hand-over is
 * attached afterwards, by {@link HandedInput#attachTo}.
 *
 * @param input the worker's consumer, which gets the tasks' partitions
 * @param partitionCount returns a live view of the partition count of an output topic, which it may create
 */
public record TaskAssembly(
        TaskSettings settings,
        InstanceServices instance,
        TaskInput input,
        Function<String, IntSupplier> partitionCount) {

    /**
     * Creates a task and opens its stores. The first calls of {@code step} bring it to its last commit.
     *
     * @param events passes the results of asynchronous calls, such as commits, to the worker; called by any thread
     */
    public Task build(
            TaskDefinition definition,
            TaskEnvironment environment,
            TransactionResources resources,
            Consumer<TransactionEvent> events) {
        var context = new TaskContext(
                environment,
                settings.time(),
                definition.subTopology(),
                definition.globals()::readOnly,
                definition.stores(),
                settings.stateMemoryMaxBytes());
        try {
            Optional<TaskTrace> trace = instance.tracing().map(context::trace);
            Appending buffer = resources.writer()::append;
            Output output = outputTo(trace.map(spans -> spans.sendingTo(buffer)).orElse(buffer));
            RecordHandlers handlers = trace.map(spans -> settings.handlers().reportingTo(spans::failed))
                    .orElse(settings.handlers());
            RecordFaults faults = context.rollback().register(faults(definition, environment, handlers, output));
            var graph =
                    new ProcessorGraph(definition.subTopology(), context, output, faults, settings.defaultExtractor());
            var pipeline = new RecordPipeline(
                    definition,
                    settings,
                    context,
                    graph,
                    faults,
                    inputs(definition, environment, graph),
                    instance,
                    resources.writer());
            trace.ifPresent(spans -> traceRecords(pipeline, spans));
            if (instance.redirection().isEmpty() || instance.control().isLive()) {
                connectSink(pipeline);
            }
            if (instance.fills().concern(definition.subTopology())) {
                connectFill(pipeline, instance.fills().plan(), definition);
            }
            connectEdits(pipeline, definition);
            definition.restoredThrough().forEach((store, keeper) -> recordSkips(pipeline, store, keeper));
            context.work()
                    .connect(
                            instance.work(),
                            action -> events.accept(nowMs -> action.run()),
                            node -> catchUpOf(pipeline, node));
            var task = new Task(settings, pipeline, resources, events, definition.subTopology()::label);
            // The dead letters of a failed task commit apart from its work, so no span could learn their outcome.
            trace.ifPresent(spans -> spans.omitSendsWhile(() -> task.phase == TaskPhase.WRITING_DEAD_LETTERS));
            Runnable connect = () -> events.accept(nowMs -> connectReplays(pipeline, definition, output));
            context.rollback()
                    .register(instance.replays().subscribe(definition.inputs().keySet(), connect));
            return task;
        } catch (Throwable e) {
            context.stores().close();
            throw e;
        }
    }

    private Output outputTo(Appending transaction) {
        return instance.redirection()
                .map(copies -> new TransactionOutput(
                        copies.before(transaction), copies.before(partitionCount), instance.partitioner()))
                .orElseGet(() -> new TransactionOutput(transaction, partitionCount, instance.partitioner()));
    }

    private RecordFaults faults(
            TaskDefinition definition, TaskEnvironment environment, RecordHandlers handlers, Output output) {
        var deadLetters = new DeadLetterOutput(
                output,
                environment.clock(),
                environment.applicationId(),
                instance.history(),
                Maps.toMap(definition.inputs().keySet(), input.lookups()::topicId));
        deadLetters.describeRows((partition, headers) -> Optional.ofNullable(
                        definition.inputs().get(partition))
                .map(source -> instance.replays().paths().describe(source, SinkTopic.sinkIn(headers)))
                .orElse(Map.of()));
        var faults = new RecordFaults(handlers, output, deadLetters);
        var scope = new SkipScope(definition, settings);
        scope.warnIfNarrowed();
        faults.skipWholeRecords(scope.isWholeRecord());
        return faults;
    }

    private TaskInputs inputs(TaskDefinition definition, TaskEnvironment environment, ProcessorGraph graph) {
        List<InputQueue> queues = definition.inputs().entrySet().stream()
                .map(source -> new InputQueue(source.getKey(), graph.source(source.getValue())))
                .toList();
        return new TaskInputs(
                environment.taskId(),
                new InputQueues(queues, settings.maxIdleMs()),
                new StartOffsets(
                        input.lookups(),
                        definition.offsetResets(),
                        definition.requireNeverCommitted(),
                        environment.clock()),
                input,
                settings.maxBufferedRecords());
    }

    private static void traceRecords(RecordPipeline pipeline, TaskTrace trace) {
        pipeline.wrapDelivery(plain ->
                (InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record) -> trace.process(
                        queue.partition(),
                        raw,
                        record.key(),
                        () -> plain.deliver(queue, raw, trace.withContext(record))));
    }

    /** The topic of a sink must not be purged before its processor starts. A mirror asks for the sink when it does. */
    private void connectSink(RecordPipeline pipeline) {
        TaskContext context = pipeline.context;
        TaskEnvironment environment = context.environment();
        Supplier<TaskSink> sink = Suppliers.memoize(() -> pipeline.offsets.add(context.rollback()
                .register(new TaskSink(
                        pipeline.inputs,
                        context::requestCommit,
                        environment.configs(),
                        environment.clock()::nowMs,
                        instance.replays()::lookUp))));
        context.connectSink(sink);
        if (pipeline.inputs().stream().anyMatch(TaskSink::isSinkTopic)) {
            var unused = sink.get();
        }
    }

    private static void connectFill(RecordPipeline pipeline, FillPlan plan, TaskDefinition definition) {
        var router = new FillRouter(plan, definition.subTopology(), pipeline.context, pipeline.graph.calls());
        pipeline.runBeforeInput(pipeline.offsets.add(new TaskFill(
                plan,
                pipeline.context,
                pipeline.inputs.queues().all(),
                router,
                pipeline.graph.calls(),
                pipeline::flushCaches)));
        if (router.hasInputs()) {
            pipeline.routeInput(router);
            pipeline.wrapDelivery(
                    plain -> (InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record) ->
                            router.takeInput(queue.partition(), raw, record, () -> plain.deliver(queue, raw, record)));
        }
    }

    private static void connectEdits(RecordPipeline pipeline, TaskDefinition definition) {
        Set<String> edited = definition.stores().stream()
                .map(TaskStore::name)
                .filter(name -> !definition.subTopology().stores().contains(name))
                .flatMap(name -> RowEdits.editedBy(name).stream())
                .collect(Collectors.toSet());
        if (!edited.isEmpty()) {
            pipeline.runBeforeInput(pipeline.context
                    .rollback()
                    .register(new ForwardedEdits(edited, definition.subTopology(), pipeline.context, pipeline.graph)));
        }
    }

    private void connectReplays(RecordPipeline pipeline, TaskDefinition definition, Output output) {
        var replays = new TaskReplays(
                instance.replays(),
                definition.inputs(),
                pipeline.inputs.queues().all(),
                pipeline.context,
                pipeline.graph.calls(),
                output);
        pipeline.takeReplays(pipeline.context.rollback().register(replays));
        pipeline.wrapDelivery(
                plain -> (InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record) -> {
                    replays.noteInput(queue.partition(), raw);
                    plain.deliver(queue, raw, record);
                });
    }

    private static void recordSkips(RecordPipeline pipeline, String store, String keeper) {
        for (InputQueue queue : pipeline.inputs.queues().all()) {
            if (pipeline.context.stores().isRestoredFrom(store, queue.partition())) {
                queue.replaceSource(pipeline.offsets.add(
                        new SkipRecorder(store, keeper, queue, pipeline.context, pipeline.faults)));
            }
        }
    }

    /** Returns a check of whether the records that existed at a wall-clock time, here or upstream, have reached a node. */
    private static LongPredicate catchUpOf(RecordPipeline pipeline, NodeTime node) {
        TaskEnvironment environment = pipeline.context.environment();
        var catchUp = new CatchUp<>(Long.MIN_VALUE);
        return wallClockMs -> {
            if (pipeline.limits.isDraining()) {
                return false;
            }
            if (catchUp.reached() < wallClockMs) {
                long nowMs = environment.clock().nowMs();
                long arrivedMs = pipeline.time.completeAtMs(environment.clock().monotonicMs());
                catchUp.poll(Math.min(nowMs, arrivedMs), pipeline.inputs.noteEndOffsets(), node.workBefore());
            }
            return catchUp.reached() >= wallClockMs;
        };
    }
}
