package io.streamwright.task.graph;

import com.google.common.base.Suppliers;
import io.streamwright.StreamsConfig;
import io.streamwright.log.LogRecord;
import io.streamwright.loop.Clock;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.TransactionId;
import io.streamwright.store.TaskStore;
import io.streamwright.store.TaskStores;
import io.streamwright.store.TaskStoresOptions;
import io.streamwright.task.fault.FaultContext;
import io.streamwright.task.fault.Setbacks;
import io.streamwright.task.input.AheadRecords;
import io.streamwright.task.input.TaskTime;
import io.streamwright.task.rollback.RollbackRegistry;
import io.streamwright.task.rollback.TransactionalState;
import io.streamwright.task.sink.TaskSink;
import io.streamwright.task.time.FutureTimestamps;
import io.streamwright.task.time.OperatorClocks;
import io.streamwright.task.time.TimeSettings;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.RowMemory;
import io.streamwright.topology.SerializedOrigin;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The runtime state shared by the nodes of one task.
 *
 * <p>Confined to the task's thread.
 */
public final class TaskContext implements TransactionalState {
    private final TaskEnvironment environment;
    private final Clock clock;
    private final RollbackRegistry rollback = new RollbackRegistry();
    private final Cursor cursor;
    private final @Nullable ShadowTopics shadowTopics;
    private final BackgroundWork work = new BackgroundWork();
    private final TaskStores stores;
    private final OperatorClocks clocks;
    private final Drops drops;
    private final long toleranceMs;
    private final long maxAheadMs;
    private final SubTopology subTopology;
    private final Supplier<CallNames> callNames;
    private final Derivations derivations;
    private final TaskTime time = rollback.register(new TaskTime());
    private final Punctuations punctuations = rollback.register(new Punctuations());
    private final BiFunction<String, StateStoreContext, Optional<StateStore>> globals;
    private final Map<String, Optional<StateStore>> readGlobals = new HashMap<>();
    private @Nullable Supplier<TaskSink> sink;
    private final Map<String, MissWatcher> missWatchers = new HashMap<>();
    private final Map<String, RowMemory> rowMemories = new HashMap<>();
    private @Nullable Setbacks setbacks;
    private long finishedRecords;
    private boolean isReplaying;
    private boolean commitRequested;
    private boolean hasOutput;
    private long cachedUpdates;
    private long deferredBytes;
    private @Nullable Map<TopicPartition, Long> startOffsets;

    /**
     * Creates the context and opens the stores.
     *
     * @param globals returns a read-only view of a global store; empty if there is none of that name
     * @param memoryMaxBytes see {@link TaskStoresOptions#memoryMaxBytes}
     */
    public TaskContext(
            TaskEnvironment environment,
            TimeSettings timeSettings,
            SubTopology subTopology,
            BiFunction<String, StateStoreContext, Optional<StateStore>> globals,
            List<TaskStore> stores,
            long memoryMaxBytes) {
        this.environment = environment;
        this.clock = environment.clock();
        this.cursor = new Cursor(environment.taskId());
        this.subTopology = subTopology;
        this.callNames = Suppliers.memoize(() -> new CallNames(subTopology));
        this.shadowTopics = environment.configs().get(StreamsConfig.SHADOW_OF_CONFIG) == null
                ? null
                : new ShadowTopics(environment.applicationId());
        Set<String> internalInputs = subTopology.nodes().stream()
                .flatMap(node -> node instanceof SourceNode source ? source.topics().stream() : Stream.empty())
                .filter(TopicRef::internal)
                .map(topic -> topic.resolve(environment.applicationId()))
                .collect(Collectors.toSet());
        this.derivations = new Derivations(cursor, internalInputs::contains);
        this.clocks = new OperatorClocks(subTopology);
        this.toleranceMs = timeSettings.toleranceMs();
        newAheadRule().ifPresent(clocks::judgeAheadBy);
        this.drops = rollback.register(new Drops(timeSettings.lateRecordsTopic(), environment.clock()::monotonicMs));
        this.maxAheadMs = timeSettings.maxAheadMs();
        this.globals = globals;
        this.stores = TaskStores.open(new TaskStoresOptions(
                environment.taskId(),
                environment.stateDirectory().toPath(),
                stores,
                cursor,
                new TaskWideContext(this),
                memoryMaxBytes));
        rollback.register(this);
    }

    public TaskEnvironment environment() {
        return environment;
    }

    public Clock clock() {
        return clock;
    }

    public RollbackRegistry rollback() {
        return rollback;
    }

    public Cursor cursor() {
        return cursor;
    }

    /** Sets where processors get the task's sink, if they write to one. */
    public void connectSink(Supplier<TaskSink> source) {
        sink = source;
    }

    /** Gives a processor its memory. Call it before the processors start. */
    public void addRowMemory(String processor, RowMemory memory) {
        rowMemories.put(processor, memory);
    }

    Optional<RowMemory> rowMemoryOf(String processor) {
        return Optional.ofNullable(rowMemories.get(processor));
    }

    /** Shows a watcher the misses of joins in a store, after any earlier watcher. */
    public void watchMisses(String store, MissWatcher watcher) {
        missWatchers.merge(store, watcher, (earlier, added) -> (topic, raw, key) -> {
            earlier.missed(topic, raw, key);
            added.missed(topic, raw, key);
        });
    }

    void missed(String store, Object key) {
        MissWatcher watcher = missWatchers.get(store);
        if (watcher == null) {
            return;
        }
        Cursor.Elsewhere elsewhere = cursor.elsewhere();
        TopicPartition partition = cursor.partition();
        LogRecord raw = cursor.raw();
        if (elsewhere != null) {
            elsewhere
                    .origin()
                    .ifPresent(origin -> watcher.missed(
                            origin.topic(), new LogRecord(origin.offset(), 0, null, null, LogRecord.NO_HEADERS), key));
        } else if (partition != null && raw != null) {
            watcher.missed(partition.topic(), raw, key);
        }
    }

    /** Traces the task from now on. */
    public TaskTrace trace(Tracing tracing) {
        TaskTrace trace =
                rollback.register(new TaskTrace(tracing, environment.taskId(), this::requestCommit, cursor.undoLog()));
        cursor.trace(trace);
        return trace;
    }

    /** Returns false in a shadow, which drops the records for sinks. */
    boolean writesSinks() {
        return sink != null;
    }

    /** Returns the name by which user code knows a topic: for a shadow's copy, that of the output. */
    String declaredName(String topic) {
        return shadowTopics == null ? topic : shadowTopics.declaredName(topic);
    }

    TaskSink sink() {
        return Objects.requireNonNull(sink, "only a task with input can write to a sink")
                .get();
    }

    /** Returns what the task remembers of failures, which it starts to do with the first call. */
    public Setbacks setbacks() {
        if (setbacks == null) {
            setbacks = rollback.register(new Setbacks(environment.taskId(), finishedRecords));
            cursor.reportWritesTo(setbacks.largestWrite());
        }
        return setbacks;
    }

    /** Returns null if nothing has needed the {@link #setbacks} so far. */
    public @Nullable Setbacks setbacksIfAny() {
        return setbacks;
    }

    public void recordFinished() {
        finishedRecords++;
        if (setbacks != null) {
            setbacks.recordFinished();
        }
    }

    /** Runs the work for a replayed input record. */
    public void replaying(Runnable processing) {
        isReplaying = true;
        try {
            processing.run();
        } finally {
            isReplaying = false;
        }
    }

    public boolean isReplaying() {
        return isReplaying;
    }

    public BackgroundWork work() {
        return work;
    }

    public TaskTime time() {
        return time;
    }

    public Punctuations punctuations() {
        return punctuations;
    }

    public TaskStores stores() {
        return stores;
    }

    public StateStore store(String name) {
        return stores.store(name);
    }

    /** Returns the task's read-only view of a global store; empty if there is none of that name. */
    Optional<StateStore> globalStore(String name) {
        return readGlobals.computeIfAbsent(name, _ -> globals.apply(name, new TaskWideContext(this)));
    }

    void countCachedUpdate() {
        cachedUpdates++;
    }

    /** Returns how many table updates wait in caches. */
    public long cachedUpdates() {
        return cachedUpdates;
    }

    public void clearCachedUpdates() {
        cachedUpdates = 0;
    }

    void addDeferredBytes(long bytes) {
        deferredBytes += bytes;
    }

    /** Returns the size of the uncommitted store writes and cached updates, including the writes that operators have put off. */
    public long uncommittedBytes() {
        return stores.uncommittedBytes() + deferredBytes;
    }

    public void requestCommit() {
        commitRequested = true;
    }

    public OperatorClocks clocks() {
        return clocks;
    }

    /** Returns empty if time follows every record. */
    Optional<AheadRecords> newAheadRule() {
        return toleranceMs < 0 ? Optional.empty() : Optional.of(new AheadRecords(toleranceMs, clock));
    }

    /**
     * Creates a source's check for timestamps far in the future. Global stores are exempt because they have no stream
     * time, and repartition topics because their records were checked upstream.
     */
    FutureTimestamps futureTimestamps(SourceNode source) {
        boolean exempt = environment.taskId().equals(TaskEnvironment.GLOBAL)
                || source.topics().stream().anyMatch(TopicRef::internal);
        return new FutureTimestamps(exempt ? Long.MAX_VALUE : maxAheadMs, environment.clock());
    }

    public Derivations derivations() {
        return derivations;
    }

    void noteOutput() {
        hasOutput = true;
    }

    /** Returns whether the open transaction has output or store writes. */
    public boolean hasWrites() {
        return hasOutput || stores.uncommittedBytes() > 0;
    }

    /** Counts and logs the current record, which a source or sink drops. */
    void reportDrop(String node, DropReason reason, String detail) {
        long count = drops.count(node, reason);
        if (count > 0) {
            Drops.LOG.warn(
                    "task={} record dropped: {}; {}; {} so far at this operator, not all of them logged; {}",
                    environment.taskId(),
                    detail,
                    location(),
                    count,
                    reason.remedy());
        }
    }

    public Drops drops() {
        return drops;
    }

    /** Returns the number of records that operators dropped, including in aborted transactions. */
    public long dropped() {
        return drops.total();
    }

    /** Returns the context of the current record, for an exception handler. */
    public FaultContext faultContext(GraphNode node) {
        return faultContext(node.name(), label(node.name()));
    }

    /** As {@link #faultContext(GraphNode)}, for a node that needs it per record and therefore keeps its label. */
    public FaultContext faultContext(String node, String label) {
        TaskId id = environment.taskId();
        Supplier<HeldResult> held = cursor.held();
        if (held == null) {
            return new FaultContext(id, node, label, cursor.inputTimestamp(), cursor.partition(), cursor.raw());
        }
        HeldResult result = held.get();
        if (result.origin().orElse(null) instanceof SerializedOrigin origin) {
            return new FaultContext(
                    id,
                    node,
                    label,
                    result.timestamp(),
                    origin.source(),
                    asRecord(origin.input()),
                    true,
                    Optional.empty());
        }
        var raw = new LogRecord(-1, result.timestamp(), result.key(), result.value(), result.headers());
        return new FaultContext(id, node, label, result.timestamp(), null, raw);
    }

    static LogRecord asRecord(RawInput input) {
        return new LogRecord(input.offset(), input.timestamp(), input.key(), input.value(), input.headers());
    }

    public CallNames callNames() {
        return callNames.get();
    }

    /** Returns a node's name with its call site in user code. */
    String label(String node) {
        return subTopology.label(node);
    }

    /** Describes the current record and node for error messages. */
    public String location() {
        return cursor.describe(subTopology::label);
    }

    /** Marks the start of the next transaction, given its first offset in each input partition. */
    public void transactionBeginsAt(Map<TopicPartition, Long> offsets) {
        startOffsets = offsets;
    }

    TransactionId transactionId() {
        if (startOffsets == null) {
            throw new IllegalStateException("task " + environment.taskId() + " has no transaction before it is opened");
        }
        return new TransactionId(environment.taskId(), startOffsets);
    }

    /** Returns the timestamp for work without an input record: stream time if known, otherwise wall-clock time. */
    public long workTimeMs() {
        return time.streamTime() == TaskTime.UNKNOWN ? environment.clock().nowMs() : time.streamTime();
    }

    public boolean isCommitRequested() {
        return commitRequested;
    }

    @Override
    public void sealed() {
        commitRequested = false;
        hasOutput = false;
        finishedRecords = 0;
    }

    @Override
    public void rewound() {
        sealed();
        cachedUpdates = 0;
        deferredBytes = 0;
        stores.discardCaches();
    }
}
