package io.streamwright.task;

import com.google.common.base.Suppliers;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.graph.NodeCalls;
import io.streamwright.task.graph.ProcessorGraph;
import io.streamwright.task.graph.SkipRecorder;
import io.streamwright.task.graph.TableWrites;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.task.graph.TaskEnvironment;
import io.streamwright.task.graph.TaskTrace;
import io.streamwright.task.graph.WorkSource;
import io.streamwright.task.input.CatchUp;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.input.Restriction;
import io.streamwright.task.output.Output;
import io.streamwright.task.sink.TaskSink;
import io.streamwright.task.time.NodeTime;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Connects optional features to the parts of one task. Confined to the task's thread. */
final class TaskFeatures implements TaskAccess {
    private final TaskDefinition definition;
    private final InstanceServices instance;
    private final TaskContext context;
    private final ProcessorGraph graph;
    private final TaskIntake intake;
    private final RecordPipeline pipeline;
    private final Output output;
    private final Executor worker;

    TaskFeatures(
            TaskDefinition definition,
            InstanceServices instance,
            TaskContext context,
            ProcessorGraph graph,
            TaskIntake intake,
            RecordPipeline pipeline,
            Output output,
            Executor worker) {
        this.definition = definition;
        this.instance = instance;
        this.context = context;
        this.graph = graph;
        this.intake = intake;
        this.pipeline = pipeline;
        this.output = output;
        this.worker = worker;
    }

    void traceRecords(TaskTrace trace) {
        pipeline.wrapDelivery(plain ->
                (InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record) -> trace.process(
                        queue.partition(),
                        raw,
                        record.key(),
                        () -> plain.deliver(queue, raw, trace.withContext(record))));
    }

    /** The topic of a sink must not be purged before its processor starts. A mirror asks for the sink when it does. */
    void connectSink() {
        TaskEnvironment environment = context.environment();
        Supplier<TaskSink> sink = Suppliers.memoize(() -> intake.offsets()
                .add(context.rollback()
                        .register(new TaskSink(
                                intake.inputs(),
                                context::requestCommit,
                                environment.configs(),
                                environment.clock()::nowMs,
                                instance.searches()))));
        context.connectSink(sink);
        if (pipeline.inputs().stream().anyMatch(TaskSink::isSinkTopic)) {
            var _ = sink.get();
        }
    }

    void recordSkips(String store, String keeper, boolean undoesRows, RecordFaults faults) {
        for (InputQueue queue : intake.inputs().queues().all()) {
            if (context.stores().isRestoredFrom(store, queue.partition())) {
                queue.replaceSource(intake.offsets()
                        .add(new SkipRecorder(
                                store,
                                keeper,
                                undoesRows,
                                queue,
                                intake.inputs().startOffsets(),
                                context,
                                faults)));
            }
        }
    }

    /** Returns a check of whether the records that existed at a wall-clock time, here or upstream, have reached a node. */
    LongPredicate catchUpOf(NodeTime node) {
        TaskEnvironment environment = context.environment();
        var catchUp = new CatchUp<>(Long.MIN_VALUE);
        return wallClockMs -> {
            if (holds(Hold.WALL_CLOCK)) {
                return false;
            }
            if (catchUp.reached() < wallClockMs) {
                long nowMs = environment.clock().nowMs();
                long arrivedMs = intake.time().completeAtMs(environment.clock().monotonicMs());
                catchUp.poll(Math.min(nowMs, arrivedMs), intake.inputs().noteEndOffsets(), node.workBefore());
            }
            return catchUp.reached() >= wallClockMs;
        };
    }

    // ---- for features outside the core

    @Override
    public TaskDefinition definition() {
        return definition;
    }

    @Override
    public TaskContext context() {
        return context;
    }

    @Override
    public Collection<InputQueue> queues() {
        return intake.inputs().queues().all();
    }

    @Override
    public NodeCalls nodes() {
        return graph.calls();
    }

    @Override
    public TableWrites tables() {
        return graph.tables();
    }

    @Override
    public Output output() {
        return output;
    }

    @Override
    public boolean holds(Hold hold) {
        return intake.orders().holds(hold);
    }

    @Override
    public void post(Runnable action) {
        worker.execute(action);
    }

    @Override
    public void addSource(WorkSource source) {
        pipeline.sources().add(source);
    }

    @Override
    public void addKeeper(OffsetKeeper keeper) {
        intake.offsets().add(keeper);
    }

    @Override
    public void restrict(Restriction restriction) {
        intake.orders().restrict(restriction);
    }

    @Override
    public void holdWhile(BooleanSupplier condition) {
        intake.orders().holdWhile(condition);
    }

    @Override
    public void wrapDelivery(UnaryOperator<Delivery> wrapper) {
        pipeline.wrapDelivery(wrapper);
    }

    @Override
    public void exemptFromTime(BiPredicate<TopicPartition, LogRecord> records) {
        pipeline.exemptFromTime(records);
    }

    @Override
    public void processExtra(InputQueue queue) {
        pipeline.processExtra(queue);
    }

    @Override
    public void flushCaches() {
        pipeline.flushCaches();
    }
}
