package io.streamwright.task.graph;

import io.streamwright.errors.StreamsException;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.FixedKeyProcessor;
import io.streamwright.processor.api.InternalFixedKeyRecordFactory;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.settings.Dialect;
import io.streamwright.task.fault.RecordFault;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.RecordSkippedException;
import io.streamwright.topology.DelaysRecords;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.UndoLog;
import io.streamwright.topology.Undoable;
import io.streamwright.topology.ValueStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The graph node that runs one processor. A processor instance lives from {@link #init} to {@link #close}: its fields
 * are not transactional, so it is recreated whenever the task rolls back to its last commit.
 *
 * <p>Confined to the task's thread.
 */
final class ProcessorStep extends GraphNode {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessorStep.class);

    private final ProcessorNode definition;
    private final NodeContext context;
    private final TaskContext task;
    private final RecordFaults faults;
    private final UndoLog undo;
    private final boolean followsSource;
    private @Nullable Processor<@Nullable Object, @Nullable Object, Object, Object> running;

    /** Whether the processor may keep a record elsewhere than in a store, as caches and calls do. */
    private boolean holdsRecords;

    /** Whether that is user code, which may have kept the record although it fails. */
    private boolean hasUnseenWrites;

    /** Whether a user's processor may keep a record that it does not reject itself, and a skip must undo that. */
    private boolean keepsAcceptedRecords;

    /** Whether the undo log covers all that the processor keeps of a record outside its fields. */
    private boolean isUndoable;

    /** Saves the fields of a user's processor, if a skip must undo them. */
    private @Nullable Runnable saveFields;

    /** The running processor, if it emits at commits. */
    private @Nullable EmitOnCommit holder;

    /** The {@link EmitOnCommit} processors that the wrapped supplier has created. The running one may be among them. */
    private final List<EmitOnCommit> decorated = new ArrayList<>();

    private boolean hasWarnedOfPunctuations;

    /** Whether the processor was closed within the open transaction. */
    private boolean isFinished;

    /** The DSL operator that was closed in that way. It keeps its cache, and is not created again. */
    private @Nullable Processor<@Nullable Object, @Nullable Object, Object, Object> finishedOperator;

    ProcessorStep(
            ProcessorNode definition, TaskContext task, RecordFaults faults, Map<String, GraphNode> earlierNodes) {
        super(
                definition.name(),
                task.clocks().node(definition.name()),
                task.environment().clock());
        this.definition = definition;
        this.task = task;
        this.faults = faults;
        this.undo = task.cursor().undoLog();
        this.followsSource =
                definition.parents().stream().map(earlierNodes::get).anyMatch(SourceStep.class::isInstance);
        this.context = new NodeContext(task, this, faults, definition.stores(), earlierNodes);
        if (definition.work().isDecorated()) {
            task.cursor().followDecorators();
        }
    }

    @Override
    List<EmitOnCommit> decorated() {
        return decorated;
    }

    NodeContext context() {
        return context;
    }

    Set<String> stores() {
        return definition.stores();
    }

    @Override
    long forwarded() {
        return context.forwarded();
    }

    @Override
    void publishMetrics(MetricGroup node) {
        super.publishMetrics(node);
        if (definition.work().delay().equals(Optional.of(DelaysRecords.Cause.CALL))) {
            node.value("pending-calls", "The number of records that wait for a call", context.host()::pendingCalls);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // types are checked when the topology is built
    void init() {
        context.bindToThread();
        task.cursor().moveTo(this);
        Object instance;
        Processor<@Nullable Object, @Nullable Object, Object, Object> created;
        if (definition.work() instanceof ProcessorNode.FixedKey fixed) {
            instance = newInstance(fixed.supplier());
            created = instance instanceof ValueStep<?, ?, ?>
                    ? (Processor<@Nullable Object, @Nullable Object, Object, Object>) instance
                    : new FixedKeyRun((FixedKeyProcessor<@Nullable Object, @Nullable Object, Object>) instance);
        } else {
            instance = newInstance(((ProcessorNode.FreeKey) definition.work()).supplier());
            created = (Processor<@Nullable Object, @Nullable Object, Object, Object>) instance;
        }
        running = created;
        mayCatch = !time().isBuiltIn() || !ProcessorNode.isOfDsl(instance);
        hasUserCode |= mayCatch;
        BooleanSupplier hasScanned = context.watchStores(task.stores()::scansOf);
        BooleanSupplier hasRead = context.watchStores(task.stores()::readsOf);
        try {
            created.init(context);
        } catch (Throwable e) {
            if (Dialect.CURRENT.wrapsLikeKafkaStreams()) {
                running = null; // such a processor does not expect close(), whose failure would hide this one
                context.release();
            }
            if (e instanceof Exception exception) {
                faults.classify(task.faultContext(this), exception);
            }
            throw e;
        }
        warnOfLostPunctuations();
        if (hasScanned.getAsBoolean()) {
            task.punctuations().expectRebuildBy(this);
        }
        holder = instance instanceof EmitOnCommit emitter ? emitter : null;
        boolean emitsOnCommit = holder != null || !decorated.isEmpty();
        keepsAcceptedRecords = faults.skipsWholeRecords() && !(instance instanceof Undoable) && !time().isBuiltIn();
        saveFields = keepsAcceptedRecords ? context.watchFields(instance, hasRead.getAsBoolean()) : null;
        isUndoable = instance instanceof Undoable operator
                ? operator.isUndoable()
                : keepsAcceptedRecords && !context.host().hasWork();
        holdsRecords = emitsOnCommit || (time().isBuiltIn() && !stores().isEmpty());
        hasUnseenWrites =
                (emitsOnCommit && !time().isBuiltIn()) || stores().stream().anyMatch(task.stores()::isCustom);
        task.cursor().moveTo(null);
    }

    private void warnOfLostPunctuations() {
        if (task.punctuations().hasMissedRebuild(this) && !hasWarnedOfPunctuations) {
            hasWarnedOfPunctuations = true;
            LOG.warn(
                    "processor {} of task {} has lost the punctuations that it scheduled outside init: a skip or an abort"
                            + " has recreated it, and its init did not schedule them again. Schedule them in init from the"
                            + " stores {}, or use timers (logged once)",
                    name(),
                    task.environment().taskId(),
                    stores());
        }
    }

    private Object newInstance(Supplier<?> supplier) {
        Object processor = supplier.get();
        if (processor == null) {
            throw new IllegalStateException("the supplier of processor " + name() + " returned null");
        }
        return processor;
    }

    @Override
    void process(Record<@Nullable Object, @Nullable Object> record) {
        receive(record);
        var current = run();
        if (hasUnseenWrites) {
            context.noteEffect();
        }
        prepareUndo(undo);

        try {
            if (postponed == null) {
                current.process(record);
            } else {
                postponed.process(current, record);
            }
            if (holdsRecords || keepsAcceptedRecords) {
                task.cursor().noteUndoableEffect();
            }
        } catch (RecordSkippedException skipped) {
            if (keepsAcceptedRecords) { // a later step has failed
                task.cursor().noteUndoableEffect();
            }
            throw skipped;
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            if (followsSource && FailedCasts.ofKeyOrValue(e, record)) {
                faults.wrongSourceType(task.faultContext(this), record, e);
            }
            boolean isWrapped =
                    e instanceof ClassCastException && !followsSource && Dialect.CURRENT.wrapsLikeKafkaStreams();
            faults.unprocessed(task.faultContext(this), record, isWrapped ? new StreamsException(e) : e);
            // The exception may have come from a descendant, so move the cursor back to this node.
            task.cursor().moveTo(this);
            task.cursor().timestamp(record.timestamp());
        }
    }

    @Override
    void prepareUndo(UndoLog log) {
        if (!isUndoable) {
            log.giveUp();
        }
        if (saveFields != null) {
            saveFields.run();
        }
    }

    @Override
    void advanceTime() {
        emit(super::advanceTime);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a wrapper that does not decorate returns the same object
    void emitPending() {

        if (holder != null) {
            emit(holder::emitPending);
        }
        for (int index = 0; index < decorated.size(); index++) { // the list may grow meanwhile
            if (decorated.get(index) != holder) {
                emit(decorated.get(index)::emitPending);
            }
        }
    }

    private void emit(Runnable emission) {
        task.cursor().moveTo(this);
        try {
            emission.run();
        } catch (Exception e) { // as above
            if (e instanceof RecordFault downstream && context.hasCache()) {
                downstream.wrappedIn(RecordFault.Wrapper.PROCESSOR_STATE);
            }
            faults.unprocessed(task.faultContext(this), null, e);
        }
        task.cursor().moveTo(null);
    }

    @Override
    void flushCache() {
        if (context.hasCache()) {
            emitPending();
        }
    }

    @Override
    void prefetchCache(int[] keyHashes) {
        context.prefetchCache(keyHashes);
    }

    @Override
    void finish() {
        var closing = running;
        if (!hasUserCode || closing == null) {
            return;
        }
        if (time().isBuiltIn()) {
            finishedOperator = closing;
            running = null;
        } else {
            detach();
        }
        isFinished = true;
        task.cursor().enterWithoutRecord(task.workTimeMs());
        task.cursor().moveTo(this);
        try {
            closing.close();
        } catch (Throwable e) {
            if (e instanceof RecordFault downstream) {
                faults.unprocessed(task.faultContext(this), null, downstream);
            }
            faults.check();
            throw RecordFault.ofClosing(failureToClose(context.taskId(), e));
        }
        faults.check();
        task.punctuations().cancelAll(this);
        task.cursor().moveTo(null);
        emitPending(); // a decorator may have passed records to its operator
    }

    @Override
    void close() {
        var closing = detach();
        if (closing != null) {
            context.close(closing::close);
        } else if (isFinished) {
            context.release();
        }
        isFinished = false;
        finishedOperator = null;
    }

    private @Nullable Processor<@Nullable Object, @Nullable Object, Object, Object> detach() {
        var detached = running;
        running = null;
        holder = null;
        saveFields = null;
        decorated.clear();
        return detached;
    }

    private Processor<@Nullable Object, @Nullable Object, Object, Object> run() {
        if (running == null && isFinished) { // a later processor has written to a table before this one
            if (finishedOperator == null) {
                close();
                init();
                task.cursor().moveTo(this);
            } else {
                running = finishedOperator;
            }
        }
        if (running == null) {
            throw new IllegalStateException("processor " + name() + " is not initialized");
        }
        return running;
    }

    /** Runs a {@code FixedKeyProcessor} as a {@code Processor}. */
    private record FixedKeyRun(FixedKeyProcessor<@Nullable Object, @Nullable Object, Object> processor)
            implements Processor<@Nullable Object, @Nullable Object, Object, Object> {
        @Override
        public void init(ProcessorContext<Object, Object> context) {
            processor.init((NodeContext) context);
        }

        @Override
        @SuppressWarnings("NullAway") // the bounds of create() are nullable, which is not seen in its class file
        public void process(Record<@Nullable Object, @Nullable Object> record) {
            processor.process(InternalFixedKeyRecordFactory.create(record));
        }

        @Override
        public void close() {
            processor.close();
        }
    }
}
