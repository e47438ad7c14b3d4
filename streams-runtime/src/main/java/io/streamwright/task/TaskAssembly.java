package io.streamwright.task;

import com.google.common.collect.Maps;
import io.streamwright.log.client.OutputPartitioner;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.task.fault.DeadLetterOutput;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.RecordHandlers;
import io.streamwright.task.fault.Suspects;
import io.streamwright.task.graph.ProcessorGraph;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.TaskEnvironment;
import io.streamwright.task.graph.TaskTrace;
import io.streamwright.task.input.GapFinder;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputQueues;
import io.streamwright.task.input.StartOffsets;
import io.streamwright.task.input.TaskInput;
import io.streamwright.task.input.TaskInputs;
import io.streamwright.task.output.Output;
import io.streamwright.task.output.TransactionOutput;
import io.streamwright.task.output.TransactionOutput.Appending;
import io.streamwright.transaction.TransactionEvent;
import io.streamwright.transaction.TransactionResources;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Builds the tasks of one worker, each with only those {@link TaskFeatures} that it uses. Hand-over is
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
            resources.writer().undoWith(context.cursor().undoLog());
            Appending buffer = resources.writer()::append;
            Output output = outputTo(trace.map(spans -> spans.sendingTo(buffer)).orElse(buffer));
            RecordHandlers configured = settings.newHandlers().get();
            RecordHandlers handlers =
                    trace.map(spans -> configured.reportingTo(spans::failed)).orElse(configured);
            TimestampExtractor extractor = settings.newExtractor().get();
            RecordFaults faults = context.rollback().register(faults(definition, environment, handlers, output));
            var graph = new ProcessorGraph(
                    definition.subTopology(), context, output, faults, extractor, /* restores= */ false);
            faults.awaitOutagesWith(new Suspects(graph.counters(), context::requestCommit, environment.clock()));
            TaskInputs inputs = inputs(definition, environment, graph);
            var budget = new TransactionBudget(context, settings, faults, resources.writer());
            var feeds = new StoreFeeds(definition, settings, context, configured, extractor);
            TaskIntake intake = TaskIntake.of(inputs, definition, context, instance);
            var pipeline = new RecordPipeline(context, graph, faults, intake, budget, feeds);
            Executor worker = action -> events.accept(_ -> action.run());
            var features = new TaskFeatures(definition, instance, context, graph, intake, pipeline, output, worker);
            trace.ifPresent(features::traceRecords);
            if (!instance.orders().latest().writesCopies()) {
                features.connectSink();
            }
            instance.connectSources().accept(features);
            var limits = new SkipLimits(definition, settings.skipScope());
            definition
                    .restoredThrough()
                    .forEach((store, keeper) ->
                            features.recordSkips(store, keeper, limits.mayUndoRowsOf(keeper), faults));
            context.work().connect(instance.work(), features::post, features::catchUpOf);
            var task = new Task(
                    settings,
                    context,
                    pipeline,
                    intake,
                    faults,
                    budget,
                    resources,
                    events,
                    definition.subTopology()::label);
            // The dead letters of a failed task commit apart from its work, so no span could learn their outcome.
            trace.ifPresent(spans -> spans.omitSendsWhile(task::isWritingDeadLetters));
            return task;
        } catch (Throwable e) {
            context.stores().close();
            throw e;
        }
    }

    private Output outputTo(Appending transaction) {
        OutputPartitioner partitioner = instance.partitioner().ofWorker();
        return instance.redirection()
                .map(copies ->
                        new TransactionOutput(copies.before(transaction), copies.before(partitionCount), partitioner))
                .orElseGet(() -> new TransactionOutput(transaction, partitionCount, partitioner));
    }

    private RecordFaults faults(
            TaskDefinition definition, TaskEnvironment environment, RecordHandlers handlers, Output output) {
        var deadLetters = new DeadLetterOutput(
                output,
                environment.clock(),
                environment.applicationId(),
                instance.history(),
                input.lookups().clusterId(),
                Maps.toMap(definition.inputs().keySet(), input.lookups()::topicId));
        var faults = new RecordFaults(handlers, output, deadLetters);
        var limits = new SkipLimits(definition, settings.skipScope());
        limits.warnIfNarrowed();
        faults.skipIn(limits.ofTask());
        return faults;
    }

    private TaskInputs inputs(TaskDefinition definition, TaskEnvironment environment, ProcessorGraph graph) {
        List<InputQueue> queues = definition.inputs().entrySet().stream()
                .map(source -> new InputQueue(source.getKey(), graph.source(source.getValue())))
                .toList();
        return new TaskInputs(
                environment.taskId(),
                new InputQueues(queues, settings.maxIdleMs()),
                () -> new GapFinder(definition.gaps(), environment.clock()),
                new StartOffsets(
                        input.lookups(),
                        definition.offsetResets(),
                        definition.requireNeverCommitted(),
                        environment.clock()),
                input,
                settings.maxBufferedRecords());
    }
}
