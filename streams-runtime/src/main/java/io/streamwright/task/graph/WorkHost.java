package io.streamwright.task.graph;

import static java.util.Objects.requireNonNull;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.HeldRecord;
import io.streamwright.loop.Interrupts;
import io.streamwright.processor.PunctuationType;
import io.streamwright.sink.MirrorSink;
import io.streamwright.sink.RecordRejectedBySinkException;
import io.streamwright.task.fault.FaultContext;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.sink.SinkDelivery;
import io.streamwright.task.sink.SinkRecords;
import io.streamwright.task.timer.StoredTimers;
import io.streamwright.topology.Derivation;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.InputId;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import io.streamwright.topology.RowScan;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.topology.SinkTopic;
import io.streamwright.topology.Tracer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** The services of a task for the calls or timers of one processor. Confined to the task's thread, except for {@link #wake}. */
final class WorkHost implements SinkDelivery.Services, StoredTimers.Times {
    private final TaskContext task;
    private final GraphNode node;
    private final RecordFaults faults;

    private LongPredicate hasCaughtUp = _ -> true;

    // Volatile: read by metrics.
    private volatile @Nullable OperatorWork work;

    WorkHost(TaskContext task, GraphNode node, RecordFaults faults) {
        this.task = task;
        this.node = node;
        this.faults = faults;
    }

    @Override
    public void run(OperatorWork newWork) {
        task.work().add(node, newWork);
        node.time().waitFor(newWork);
        hasCaughtUp = task.work().catchUpOf(node.time());
        work = newWork;
    }

    @Override
    public Runnable openSink(SinkTopic topic) {
        if (!task.writesSinks()) {
            return () -> {};
        }
        List<SinkRecords<?, ?>> sinks =
                topic.sinks().stream().<SinkRecords<?, ?>>map(this::recordsOf).toList();
        var delivery = new SinkDelivery(topic, sinks, task.sink(), this);
        run(delivery);
        return () -> delivery.add(requireNonNull(input()));
    }

    @Override
    public void refill(String name, MirrorSink<?, ?> mirror, Optional<Supplier<RowScan>> rows) {
        if (task.writesSinks()) {
            task.sink().mirrors().open(name, mirror, rows, this);
        }
    }

    private <K extends @Nullable Object, V extends @Nullable Object> SinkRecords<K, V> recordsOf(
            SinkDefinition<K, V> sink) {
        return new SinkRecords<K, V>(
                sink,
                deserializer(sink.keySerde(), task.environment()::requiredKeySerde),
                deserializer(sink.valueSerde(), task.environment()::requiredValueSerde));
    }

    @SuppressWarnings("unchecked") // the default serde has no static type
    private <T extends @Nullable Object> Deserializer<T> deserializer(
            @Nullable Serde<T> given, Supplier<Serde<?>> byDefault) {
        Deserializer<T> deserializer = (given != null ? given : (Serde<T>) byDefault.get()).deserializer();
        task.environment().supplyDefaults(deserializer);
        return deserializer;
    }

    @Override
    public void clearInterrupt() {
        Interrupts.clearLeftOver(task.environment().taskId());
    }

    @Override
    public boolean acceptsChangeOf(String name) {
        String setting = StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG;
        Object names = task.environment().configs().getOrDefault(setting, "");
        return ConfigDef.parseType(setting, names, ConfigDef.Type.LIST) instanceof List<?> list && list.contains(name);
    }

    @Override
    public void rejected(RawInput record, String what, RecordRejectedBySinkException rejection) {
        TopicPartition source = requireNonNull(record.partition());
        FaultContext at = task.faultContext(node);
        if (rejection.getCause() instanceof RuntimeException ofUserCode) {
            faults.classify(at, ofUserCode);
        }
        faults.rejectedBySink(
                at,
                new ProducerRecord<>(
                        source.topic(),
                        source.partition(),
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        List.of(record.headers())),
                what,
                rejection);
    }

    @Override
    public void unreadable(RawInput record, Exception failure) {
        TopicPartition source = requireNonNull(record.partition());
        FaultContext at = task.faultContext(node);
        faults.classify(at, failure); // a trial cannot undo what a sink has committed
        faults.unreadable(
                at.with(new TaskWideContext(task)),
                new ConsumerRecord<>(source.topic(), source.partition(), record.offset(), record.key(), record.value()),
                "the sink's serdes cannot read a record that they have written",
                "Correct them, or give writeTo other serdes with Repartitioned.with",
                failure);
    }

    boolean hasWork() {
        return work != null;
    }

    void close() {
        OperatorWork current = work;
        if (current != null) {
            work = null;
            current.close();
            task.work().remove(node);
            node.time().waitFor(null);
        }
    }

    /** Thread-safe. */
    int pendingCalls() {
        OperatorWork current = work;
        return current == null ? 0 : current.pendingCalls();
    }

    @Override
    public void wake() {
        task.work().wake();
    }

    @Override
    public boolean skipsWholeRecords() {
        return faults.skipsWholeRecords();
    }

    @Override
    public long nanoTime() {
        return task.environment().clock().nanoTime();
    }

    @Override
    public @Nullable RawInput input() {
        Supplier<HeldResult> held = task.cursor().held();
        if (held == null) {
            return ownInput();
        }
        HeldResult result = held.get();
        return HeldRecord.markedIn(result.headers()).isPresent()
                ? new RawInput(null, -1, result.timestamp(), result.key(), result.value(), result.headers())
                : null;
    }

    /** Returns the input record that the task is processing; null if the current record is a derived result. */
    @Nullable
    RawInput ownInput() {
        Cursor cursor = task.cursor();
        LogRecord raw = cursor.ownInput();
        return raw == null
                ? null
                : new RawInput(
                        cursor.partition(), raw.offset(), raw.timestamp(), raw.key(), raw.value(), raw.headers());
    }

    @Override
    public Derivation derivation() {
        return task.derivations().current();
    }

    @Override
    public Optional<String> placeOfUnnamedCall() {
        return task.callNames().placeOf(node.name());
    }

    @Override
    public int nextOrdinal() {
        return task.derivations().nextOrdinal(node);
    }

    @Override
    public boolean expectsRecordsOf(InputId input) {
        return node.time().workBefore().stream().anyMatch(before -> before.hasRecordsOf(input));
    }

    @Override
    public Optional<ErrorCategory> ownCategory(Throwable error) {
        return faults.ownCategory(task.faultContext(node), error);
    }

    @Override
    public <T> T shared(Class<T> type, Supplier<T> factory) {
        return task.work().shared().of(node.name(), type, factory);
    }

    @Override
    public <T extends OperatorWork.Lasting> T lasting(Class<T> type, Supplier<T> factory) {
        return type.cast(task.work().lasting(node, factory));
    }

    @Override
    public Executor blockingCalls() {
        return task.work().shared().blockingCalls(node.name());
    }

    @Override
    public @Nullable Tracer tracer() {
        TaskTrace trace = task.cursor().trace();
        return trace == null ? null : trace.tracer();
    }

    @Override
    public Header[] traceContext() {
        TaskTrace trace = traceOfTimers();
        return trace == null ? LogRecord.NO_HEADERS : trace.withContext(LogRecord.NO_HEADERS);
    }

    @Override
    public Runnable inTrace(Header[] traceContext, Runnable callback) {
        TaskTrace trace = traceOfTimers();
        return trace == null ? callback : () -> trace.resume("timer " + node.name(), traceContext, callback);
    }

    /** The timers of {@code delay} need no context of their own, because they keep their records' headers. */
    private @Nullable TaskTrace traceOfTimers() {
        return node.time().isBuiltIn() ? null : task.cursor().trace();
    }

    @Override
    public long eventTimeMs() {
        return node.time().timerTimeMs(task.time().streamTime());
    }

    @Override
    public long workTimeMs() {
        return task.workTimeMs();
    }

    @Override
    public boolean hasCaughtUpWith(long wallClockMs) {
        return hasCaughtUp.test(wallClockMs);
    }

    @Override
    public void usesWallClock() {
        node.time().schedulesPunctuation(PunctuationType.WALL_CLOCK_TIME);
    }

    @Override
    public void keepsTimersIn(String store) {
        node.time().keepsTimersIn(store);
    }
}
