package io.streamwright.task.graph;

import com.google.common.collect.Maps;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogRecord;
import io.streamwright.loop.Owner;
import io.streamwright.metrics.BusyTimer;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.To;
import io.streamwright.processor.TransactionId;
import io.streamwright.processor.api.FixedKeyProcessorContext;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.processor.api.Timer;
import io.streamwright.processor.api.Timers;
import io.streamwright.settings.Dialect;
import io.streamwright.state.TimerStore;
import io.streamwright.store.EmissionKeeper;
import io.streamwright.store.PackedUpdates;
import io.streamwright.task.fault.RecordFault;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.Verdicts;
import io.streamwright.task.timer.StoredTimers;
import io.streamwright.topology.CacheAccounting;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.FormerProgress;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.OriginContext;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.RowMemory;
import io.streamwright.topology.SerializedOrigin;
import io.streamwright.topology.TableOutlet;
import io.streamwright.topology.UndoLog;
import io.streamwright.topology.UpdateCache;
import io.streamwright.topology.UpdateMap;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The context passed to one processor.
 *
 * <p>Confined to the task's thread.
 */
public final class NodeContext extends TaskWideContext
        implements ProcessorContext<Object, Object>,
                FixedKeyProcessorContext<@Nullable Object, Object>,
                OriginContext,
                CacheAccounting,
                OperatorNotes {

    private static final Logger LOG = LoggerFactory.getLogger(NodeContext.class);

    private final GraphNode node;
    private final RecordFaults faults;
    private final Set<String> stores;
    private final Map<String, GraphNode> nodes;
    private final int position;

    private final WorkHost host;
    private final Set<String> timerStores = new HashSet<>();
    private final WorkUnits units;

    /** Whether held updates keep the bytes of their input, which is worth its memory only if a handler may use them. */
    private final boolean keepsInputs;

    private long forwarded;
    private boolean hasCache;
    private Consumer<int[]> cachePrefetch = _ -> {};

    private TableWrites.@Nullable Declared table;
    private Map<String, Consumer<HeldResult>> releases = Map.of();

    private @Nullable Thread thread;
    private boolean acceptsAnyThread;
    private boolean isClosing;
    private boolean hasWarned;

    NodeContext(
            TaskContext task, GraphNode node, RecordFaults faults, Set<String> stores, Map<String, GraphNode> nodes) {
        super(task);
        this.node = node;
        this.faults = faults;
        this.stores = stores;
        this.nodes = nodes;
        this.host = new WorkHost(task, node, faults);
        this.position = nodes.size();
        this.units = new WorkUnits(task, faults);
        this.keepsInputs = Dialect.CURRENT.showsInputOfHeldUpdates()
                && task.environment().configs().keySet().stream()
                        .anyMatch(name -> name.endsWith(".exception.handler")
                                || name.equals(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG));
    }

    /** Makes the calling thread the only one that may forward and schedule. */
    void bindToThread() {
        thread = Owner.caller();
        acceptsAnyThread = Owner.isWaived();
    }

    @Override
    public void countCachedUpdate() {
        hasCache = true;
        task.countCachedUpdate();
    }

    @Override
    public void addDeferredBytes(long bytes) {
        task.addDeferredBytes(bytes);
    }

    @Override
    public <K, V> UpdateCache<K, V> createUpdateCache() {
        PackedUpdates<K, V> cache = task.stores().newCache();
        cachePrefetch = cache::prefetch;
        return cache;
    }

    @Override
    public <K, V> UpdateMap<K, V> createUpdateMap() {
        return task.stores().newUpdateMap();
    }

    void prefetchCache(int[] keyHashes) {
        cachePrefetch.accept(keyHashes);
    }

    boolean hasCache() {
        return hasCache;
    }

    long forwarded() {
        return forwarded;
    }

    /** Forgets the schedules and background work of a processor that is closing. */
    void release() {
        task.punctuations().cancelAll(node);
        host.close();
        table = null;
    }

    /** Runs the processor's {@code close} outside a transaction. */
    void close(Runnable processor) {
        release();
        isClosing = true;
        hasWarned = false;
        try {
            processor.run();
        } finally {
            isClosing = false;
        }
    }

    @Override
    public WorkHost host() {
        return host;
    }

    @Override
    public <K extends @Nullable Object, P extends @Nullable Object> Timers<K, P> timers(
            TimerStore<K, P> store, Consumer<Timer<K, P>> onTimer) {
        checkThread();
        requireTask("timer");
        var timers = new StoredTimers<>(this, store, host, Objects.requireNonNull(onTimer, "onTimer cannot be null"));
        host.run(timers);
        timerStores.add(store.name());
        return timers;
    }

    @Override
    public <K, V> void forward(Record<K, V> record) {
        if (isProcessing()) {
            forwardTo(node.children(), record);
        } else {
            forwardOutOfTurn(record, null);
        }
    }

    @Override
    public <K, V> void forward(Record<K, V> record, @Nullable String childName) {
        if (!isProcessing()) {
            forwardOutOfTurn(record, childName);
            return;
        }
        if (childName == null) {
            forwardTo(node.children(), record);
            return;
        }
        for (GraphNode child : node.children()) {
            if (child.name().equals(childName)) {
                forwardTo(new GraphNode[] {child}, record);
                return;
            }
        }
        throw new StreamsException(
                "processor " + node.name() + " has no child " + childName + "; connect it in the topology first");
    }

    @Override
    public <K, V> void forward(Record<K, V> record, Optional<RecordMetadata> origin) {
        if (!isProcessing()) {
            throw outOfTurn();
        }
        Cursor cursor = task.cursor();
        Cursor.Elsewhere before = cursor.elsewhere();
        cursor.elsewhere(new Cursor.Elsewhere(origin));
        try {
            forwardTo(node.children(), record);
        } finally {
            cursor.elsewhere(before);
        }
    }

    @Override
    public <K extends @Nullable Object, V> void forward(FixedKeyRecord<K, V> record) {
        forward(record.toRecord());
    }

    @Override
    public <K extends @Nullable Object, V> void forward(FixedKeyRecord<K, V> record, @Nullable String childName) {
        forward(record.toRecord(), childName);
    }

    @Override
    public <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value, To to) {
        var destination = new Destination(to);
        forward(new Record<>(key, value, destination.timestampOr(timestamp()), headers()), destination.child());
    }

    @SuppressWarnings("unchecked") // the graph is untyped; types are checked when the topology is built
    private void forwardTo(GraphNode[] children, Record<?, ?> record) {
        forwarded++;
        Cursor cursor = task.cursor();
        long timestamp = cursor.timestamp();
        Record<?, ?> before = cursor.record();
        if (node.followsTime) {
            node.time().forwarded(record.timestamp(), timestamp);
        }
        cursor.timestamp(record.timestamp());
        cursor.record(record);
        var untyped = (Record<@Nullable Object, @Nullable Object>) record;
        BusyTimer busy = node.busy;
        if (busy != null) {
            busy.pause();
        }
        try {
            if (node.forwardCall == null) {
                GraphNode.deliver(untyped, children, cursor);
            } else {
                node.forwardCall.run(untyped.key(), () -> GraphNode.deliver(untyped, children, cursor));
            }
        } catch (RecordFault fault) {
            if (mayCatch(fault)) {
                cursor.moveTo(node);
                cursor.timestamp(timestamp);
                cursor.record(before);
            }
            throw fault;
        } finally {
            if (busy != null) {
                busy.resume();
            }
        }
        cursor.moveTo(node);
        cursor.timestamp(timestamp);
        cursor.record(before);
    }

    /** Returns whether the task continues if this processor catches a failure of its descendants. */
    private boolean mayCatch(RecordFault fault) {
        if (node.mayCatch && node.postponed == null) {
            return faults.release(fault);
        }
        if (node.postponed != null) {
            PostponedFault.forbidCatching(fault, "it has interrupted an update of " + node.name());
        }
        return false;
    }

    /**
     * Throws {@code IllegalStateException} unless called on the task's thread. Call it before changing anything, so
     * that user code that catches the exception leaves the task intact.
     */
    private void checkThread() {
        if (!Owner.isCaller(thread) && !acceptsAnyThread) {
            throw new IllegalStateException("processor " + node.name() + " used its context from thread "
                    + Thread.currentThread().getName() + ", which does not own the task;"
                    + " queue the result and forward it from process() or a punctuation");
        }
    }

    @SuppressWarnings("ReferenceEquality") // a node has one instance
    private boolean isProcessing() {
        checkThread();
        return task.cursor().node() == node && !isClosing;
    }

    /**
     * In Kafka Streams a task's processors share one context, which acts for the one that is running. A processor that closes outside a
     * transaction cannot tell that from a clean stop, so its records are dropped without an exception.
     */
    private void forwardOutOfTurn(Record<?, ?> record, @Nullable String childName) {
        if (isClosing) {
            if (!hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "task {} drops what processor {} forwards in close(), because it cannot commit now. Input that was committed"
                                + " before is not processed again, so keep waiting records in a store",
                        taskId(),
                        node.name());
            }
        } else if (task.cursor().node() instanceof ProcessorStep running
                && !running.time().isBuiltIn()) {
            tolerate(outOfTurn());
            running.context().forward(record, childName);
        } else {
            throw outOfTurn();
        }
    }

    private void tolerate(RuntimeException problem) {
        if (!hasWarned) {
            task.environment().strictness().reject(problem);
            hasWarned = true;
        }
    }

    private IllegalStateException outOfTurn() {
        return new IllegalStateException("processor " + node.name()
                + " may forward only while it processes a record, runs a punctuation, emits for a commit or closes");
    }

    @Override
    public TransactionId transactionId() {
        return task.transactionId();
    }

    @Override
    public Optional<RecordMetadata> recordMetadata() {
        if (node.time().isBuiltIn()) {
            RawInput input = keepsInputs ? host.ownInput() : null;
            return input == null
                    ? task.cursor().recordMetadata()
                    : Optional.of(new SerializedOrigin(Objects.requireNonNull(input.partition()), input));
        }
        return task.cursor()
                .recordMetadata()
                .or(Dialect.CURRENT::metadataWithoutRecord)
                .map(_ -> recordContext());
    }

    @Override
    public Serde<?> keySerde() {
        return configured(super.keySerde());
    }

    @Override
    public Serde<?> valueSerde() {
        return configured(super.valueSerde());
    }

    /** A user's processor may ask for a default serde in order to find out whether there is one. */
    private Serde<?> configured(Serde<?> serde) {
        if (serde instanceof MissingSerde missing && !node.time().isBuiltIn()) {
            throw missing.failure();
        }
        return serde;
    }

    @Override
    public long dropped(DropReason reason, String detail) {
        if (reason == DropReason.LATE && faults.writesDeadLetters()) {
            task.drops().deadLetter(node.name(), task.cursor(), detail).ifPresent(deadLetter -> {
                noteEffect();
                faults.writeLate(task.faultContext(node), deadLetter);
            });
        }
        return task.drops().count(node.name(), reason);
    }

    @Override
    public long effects() {
        return task.cursor().effects();
    }

    @Override
    public UndoLog undoLog() {
        return task.cursor().undoLog();
    }

    @Override
    public Runnable initUserCode(Object code, Runnable init) {
        BooleanSupplier hasRead = watchStores(task.stores()::readsOf);
        node.hasUserCode = true;
        init.run();
        return watchFields(code, hasRead.getAsBoolean());
    }

    Runnable watchFields(Object code, boolean mirrorsStores) {
        return faults.skipsWholeRecords()
                ? task.cursor().userFields().watch(node.name(), code, mirrorsStores)
                : () -> {};
    }

    /** Returns a test of whether a counter of one of the node's stores has grown since now. The engine's reads of timers do not count. */
    BooleanSupplier watchStores(ToLongFunction<String> counter) {
        Map<String, Long> before = Maps.toMap(stores, counter::applyAsLong);
        return () -> before.entrySet().stream()
                .anyMatch(store -> !timerStores.contains(store.getKey())
                        && counter.applyAsLong(store.getKey()) > store.getValue());
    }

    @Override
    public void noteEffect() {
        task.cursor().noteEffect();
    }

    @Override
    public void emit(Supplier<HeldResult> result, boolean isRetractedLater, Runnable work) {
        Cursor cursor = task.cursor();
        Supplier<HeldResult> outer = cursor.held();
        Derivations.Unit outerUnit = cursor.unit();
        Record<?, ?> record = cursor.record();
        long timestamp = cursor.timestamp();
        cursor.noteUndoableEffect(); // of the record that has triggered it
        cursor.held(result);
        cursor.unit(null);
        try {
            units.runAt(node, () -> idOf(result.get()), null, !isRetractedLater, work);
        } finally {
            cursor.held(outer);
            cursor.unit(outerUnit);
        }
        cursor.moveTo(node);
        cursor.record(record);
        cursor.timestamp(timestamp);
    }

    private Object idOf(HeldResult result) {
        Object source = List.of(
                node.name(),
                Bytes.wrap(result.id()),
                result.origin().map(origin -> List.of(origin.topic(), origin.offset())));

        return new Verdicts.ResultId(List.of(source, result.valueHash()), List.of(source, result.timestamp()));
    }

    @Override
    public void withOrigin(Optional<RecordMetadata> origin, long timestamp, Runnable work) {
        Cursor cursor = task.cursor();
        Cursor.Elsewhere originBefore = cursor.elsewhere();
        long timestampBefore = cursor.timestamp();
        cursor.elsewhere(new Cursor.Elsewhere(origin));
        cursor.timestamp(timestamp);
        try {
            work.run();
        } finally {
            cursor.elsewhere(originBefore);
            cursor.timestamp(timestampBefore);
        }
    }

    @Override
    public OperatorClock clock(String name, long observedMs, LongUnaryOperator earliestResult, Runnable listener) {
        long loggedMs =
                task.store(name) instanceof EmissionKeeper windows ? windows.reachedTimeMs() : OperatorClock.NONE;
        return node.time().open(name, observedMs, loggedMs, earliestResult, listener);
    }

    @Override
    public long timeMs(String clock) {
        return task.clocks().timeMs(clock);
    }

    @Override
    public long closedMs(String store) {
        return task.time().closings().getOrDefault(store, NONE_CLOSED_MS);
    }

    @Override
    public void closed(String store, long closeMs) {
        task.time().close(store, closeMs);
    }

    @Override
    public void logEmission(String store, Map<String, Long> progress) {
        EmissionKeeper keeper = (EmissionKeeper) task.store(store);
        keeper.log(keeper.emitted().with(timeMs(store), progress));
    }

    @Override
    @SuppressWarnings("unchecked") // the operator knows the keys of its store
    public <T> FormerProgress<T> formerProgress(String store, String name) {
        return task.store(store) instanceof EmissionKeeper windows
                ? (FormerProgress<T>) windows.formerProgress(name)
                : FormerProgress.none();
    }

    @Override
    public long loggedEmission(String store, String name) {
        return ((EmissionKeeper) task.store(store)).emitted().progress().getOrDefault(name, OperatorClock.NONE);
    }

    @Override
    @SuppressWarnings("unchecked") // the record comes from the processor that receives it
    public Predicate<Record<?, ?>> afterForward(List<String> ancestors) {
        List<ForwardCall> calls = ancestors.stream()
                .map(name -> Objects.requireNonNull(nodes.get(name), name).followForwards())
                .toList();
        return record -> {
            Runnable delivery = () -> {
                task.cursor().moveTo(node);
                node.process((Record<@Nullable Object, @Nullable Object>) record);
            };
            Runnable routed = node.router == null ? delivery : node.router.withPresentRoute(delivery);
            for (ForwardCall call : calls) {
                if (call.defer(position, routed)) {
                    return true;
                }
            }
            return false;
        };
    }

    @Override
    public StateStore taskStore(String name) {
        return task.store(name);
    }

    @Override
    public void forwardsTable(String store, TableOutlet<?, ?> outlet) {
        table = new TableWrites.Declared(store, outlet);
    }

    /** Returns the materialized table that the running processor forwards, if any. */
    Optional<TableWrites.Declared> table() {
        return Optional.ofNullable(table);
    }

    @Override
    public void forwardToSome(Record<?, ?> record, Set<String> children) {
        if (!isProcessing()) {
            throw outOfTurn();
        }
        forwardTo(
                Arrays.stream(node.children())
                        .filter(child -> children.contains(child.name()))
                        .toArray(GraphNode[]::new),
                record);
    }

    @Override
    public void without(Set<String> excluded, Runnable work) {
        TableWrites.without(nodes.values(), excluded, work);
    }

    @Override
    public boolean maySkipRecords() {
        return faults.maySkip();
    }

    @Override
    public byte @Nullable [] inputValue() {
        LogRecord raw = task.cursor().raw();
        return raw == null ? null : raw.value();
    }

    @Override
    public Optional<RowMemory> rowMemory() {
        return task.rowMemoryOf(node.name());
    }

    @Override
    public Optional<RowMemory> rowMemoryOf(String processor) {
        return task.rowMemoryOf(processor);
    }

    @Override
    public void missed(String store, Object key) {
        task.missed(store, key);
    }

    @Override
    public boolean isReplay() {
        return task.isReplaying();
    }

    @Override
    public void resumesWith(String store, Consumer<HeldResult> release) {
        releases = Map.of(store, release);
    }

    /** Returns the argument of {@link #resumesWith} for a store. */
    Optional<Consumer<HeldResult>> releaseOf(String store) {
        return Optional.ofNullable(releases.get(store));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a node has one instance
    public boolean sharesStore(String name) {
        return nodes.values().stream()
                .anyMatch(other -> other != node
                        && other instanceof ProcessorStep processor
                        && processor.stores().contains(name));
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the signature is Kafka Streams'
    public <S extends StateStore> S getStateStore(String name) {
        if (stores.contains(name)) {
            return (S) task.store(name);
        }
        return (S) task.globalStore(name)
                .orElseThrow(() -> new StreamsException("processor " + node.name() + " asked for store " + name
                        + ", which is not connected to it; name the store when adding the processor, return it from the"
                        + " supplier's stores(), or call connectProcessorAndStateStores(\"" + node.name() + "\", \""
                        + name
                        + "\"); connected: " + stores));
    }

    @Override
    public Cancellable schedule(Duration interval, PunctuationType type, Punctuator punctuator) {
        checkThread();
        requireTask("punctuations");
        node.time().schedulesPunctuation(type);
        long intervalMs = positiveMs(interval);
        long first = switch (type) {
            // due at the first record, then at multiples of the interval
            case STREAM_TIME -> 0;
            case WALL_CLOCK_TIME -> task.environment().clock().nowMs() + intervalMs;
        };
        return asEffect(task.punctuations().schedule(node, type, first, OptionalLong.empty(), intervalMs, punctuator));
    }

    @Override
    public Cancellable schedule(Instant startTime, Duration interval, PunctuationType type, Punctuator punctuator) {
        checkThread();
        requireTask("punctuations");
        node.time().schedulesPunctuation(type);
        long intervalMs = positiveMs(interval);
        long first = startTime.toEpochMilli();
        if (first < 0) {
            throw new IllegalArgumentException("the start of a punctuation cannot lie before the epoch: " + startTime);
        }
        long now = switch (type) {
            case STREAM_TIME -> task.time().streamTime();
            case WALL_CLOCK_TIME -> task.environment().clock().nowMs();
        };
        if (first <= now) {
            first += ((now - first) / intervalMs + 1) * intervalMs;
        }
        return asEffect(task.punctuations()
                .schedule(node, type, first, OptionalLong.of(startTime.toEpochMilli()), intervalMs, punctuator));
    }

    private Cancellable asEffect(Cancellable schedule) {
        noteEffect();
        return () -> {
            noteEffect();
            schedule.cancel();
        };
    }

    /**
     * Throws {@code UnsupportedOperationException} if this is the processor of a global store, which belongs to no
     * task.
     *
     * @param what the unavailable feature, for the message
     */
    private void requireTask(String what) {
        if (taskId().equals(TaskEnvironment.GLOBAL)) {
            throw new UnsupportedOperationException(
                    "processor " + node.name() + " keeps a global store, for which there is no " + what);
        }
    }

    private long positiveMs(Duration interval) {
        long intervalMs = interval.toMillis();
        if (intervalMs < 1) {
            throw new IllegalArgumentException("processor " + node.name() + " asked for a punctuation interval of "
                    + interval + "; the shortest is one millisecond");
        }
        return intervalMs;
    }

    @Override
    public long currentStreamTimeMs() {
        requireTask("stream time");
        if (node.time().isBuiltIn()) {
            return node.time().streamTimeMs(task.time().streamTime());
        }
        // User code may rely on stream time being at least the current record's timestamp, as in Kafka Streams.
        return Math.max(
                task.time().userStreamTime(),
                task.cursor().raw() != null ? task.cursor().inputTimestamp() : -1);
    }

    @Override
    public long inOrderTimeMs() {
        return task.time().inOrderTime();
    }

    /** Exposes the protected fields of {@link To}. */
    private static final class Destination extends To {
        Destination(To to) {
            super(to);
        }

        @Nullable
        String child() {
            return childName;
        }

        long timestampOr(long currentMs) {
            return timestamp == -1 ? currentMs : timestamp;
        }
    }
}
