package io.streamwright.task.timer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.streamwright.bytes.FieldBytes;
import io.streamwright.log.client.HeldRecord;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Timer;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.TimerStore;
import io.streamwright.state.spec.OperatorRows;
import io.streamwright.store.KeyWatch;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorWork;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The timers of one processor in one task.
 *
 * <p>A timer's id is the length of its key (4; -1 for null), the key, and the name. It has a row in the {@link DueIndex} of its
 * type, with the prefix 1 for event time and 2 for wall-clock time. A second row, under 0 and the id, has that prefix (1) and
 * the due time (8). A payload is a 1 and its bytes, or a 0 for null. A traced timer has a third row in {@link TimerContexts}.
 *
 * <p>No row keeps headers, so the serializers get none, as in any store without headers. They then write a schema's id into the
 * bytes. The deserializers get empty headers, with which earlier releases wrote and read their rows.
 *
 * <p>Confined to the task's thread.
 */
public final class StoredTimers<K extends @Nullable Object, P extends @Nullable Object>
        implements Timers<K, P>, OperatorWork {
    private static final byte BY_ID = 0;
    private static final byte EVENT_TIME = 1;
    static final byte WALL_CLOCK = 2;

    /** How often a timer that is due checks whether the task has caught up. */
    private static final long CATCH_UP_CHECK_MS = 50;

    private final ProcessingContext context;
    private final Times times;
    private final Consumer<Timer<K, P>> onTimer;
    private final KeyValueStore<Bytes, byte[]> store;
    private final Serde<K> keys;
    private final Serde<P> payloads;
    private final String topic;
    private final DueIndex inEventTime;
    private final DueIndex inWallClockTime;
    private final TimerContexts traceContexts;
    private @Nullable KeyWatch watch;

    @SuppressWarnings("unchecked") // the default serdes have no static type
    public StoredTimers(
            ProcessingContext context, TimerStore<K, P> declared, Times times, Consumer<Timer<K, P>> onTimer) {
        this.context = context;
        this.times = times;
        this.onTimer = onTimer;
        this.store = context.getStateStore(declared.name());
        this.keys = declared.keySerde() != null ? declared.keySerde() : (Serde<K>) context.keySerde();
        this.payloads = declared.payloadSerde() != null ? declared.payloadSerde() : (Serde<P>) context.valueSerde();
        this.topic = context.applicationId() + "-" + declared.name() + "-changelog";
        this.watch = KeyWatch.in(context, declared.name());
        this.inEventTime = new DueIndex(store, EVENT_TIME);
        this.inWallClockTime = new DueIndex(store, WALL_CLOCK);
        this.traceContexts = new TimerContexts(store);
        times.keepsTimersIn(declared.name());
        if (inWallClockTime.first() != null) {
            times.usesWallClock();
        }
    }

    @Override
    public void setInEventTime(K key, String name, long dueMs, P payload) {
        set(inEventTime, id(key, name), dueMs, payload);
    }

    @Override
    public void setInWallClockTime(K key, String name, long dueMs, P payload) {
        set(inWallClockTime, id(key, name), dueMs, payload);
        times.usesWallClock();
    }

    private void set(DueIndex index, byte[] id, long dueMs, P payload) {
        if (dueMs < 0) {
            throw new IllegalArgumentException("a timer cannot be due before the epoch: " + dueMs);
        }
        byte[] bytes = payload == null ? null : payloads.serializer().serialize(topic, payload);
        remove(id);
        Bytes key = index.key(dueMs, id);
        index.add(key, bytes == null ? new byte[] {0} : prefixed((byte) 1, bytes));
        store.put(byId(id), Arrays.copyOf(key.get(), 1 + Long.BYTES));
        traceContexts.put(id, times.traceContext());
    }

    @Override
    public boolean cancel(K key, String name) {
        return remove(id(key, name));
    }

    private boolean remove(byte[] id) {
        Bytes key = find(id);
        if (key != null) {
            remove(key, id);
        }
        return key != null;
    }

    /** Removes a timer, and returns its trace context. */
    private Header[] remove(Bytes key, byte[] id) {
        (key.get()[0] == EVENT_TIME ? inEventTime : inWallClockTime).remove(key);
        store.put(byId(id), null);
        return traceContexts.remove(id);
    }

    @Override
    public Optional<Timer<K, P>> get(K key, String name) {
        return Optional.ofNullable(find(id(key, name))).map(found -> read(found, requireNonNull(store.get(found))));
    }

    /** Returns the key of a timer's row in its index; null if it is not set. */
    private @Nullable Bytes find(byte[] id) {
        byte[] start = store.get(byId(id));
        return start == null
                ? null
                : Bytes.wrap(ByteBuffer.allocate(start.length + id.length)
                        .put(start)
                        .put(id)
                        .array());
    }

    private byte[] id(K key, String name) {
        byte[] text = requireNonNull(name, "the name of a timer cannot be null").getBytes(UTF_8);
        byte[] bytes = key == null ? null : keys.serializer().serialize(topic, key);
        if (watch != null && key != null && bytes != null && !watch.observe(key, bytes, keys.serializer())) {
            watch = null;
        }
        ByteBuffer id = ByteBuffer.allocate(Integer.BYTES + (bytes == null ? 0 : bytes.length) + text.length);
        return FieldBytes.put(id, bytes).put(text).array();
    }

    /** Returns whether a row of the store says that timers may have trace contexts. It belongs to no timer. */
    public static boolean isTraceMark(byte[] key) {
        return Arrays.equals(key, TimerContexts.MARK.get());
    }

    private static Bytes byId(byte[] id) {
        return Bytes.wrap(prefixed(BY_ID, id));
    }

    private static byte[] prefixed(byte prefix, byte[] bytes) {
        return ByteBuffer.allocate(1 + bytes.length).put(prefix).put(bytes).array();
    }

    @SuppressWarnings("NullAway") // the key and the payload are null only if they were set so
    private Timer<K, P> read(Bytes row, byte[] value) {
        byte[] id = DueIndex.id(row);
        int keyLength = ByteBuffer.wrap(id).getInt();
        int nameStart = Integer.BYTES + Math.max(0, keyLength);
        return new Timer<>(
                keyLength < 0 ? null : read(keys, Arrays.copyOfRange(id, Integer.BYTES, nameStart)),
                new String(id, nameStart, id.length - nameStart, UTF_8),
                row.get()[0] == EVENT_TIME ? PunctuationType.STREAM_TIME : PunctuationType.WALL_CLOCK_TIME,
                DueIndex.dueMs(row),
                value[0] == 0 ? null : read(payloads, Arrays.copyOfRange(value, 1, value.length)));
    }

    private <T extends @Nullable Object> T read(Serde<T> serde, byte[] bytes) {
        return serde.deserializer().deserialize(topic, new RecordHeaders(), bytes);
    }

    @Override
    public long untilDueMs() {
        if (isDueInEventTime()) {
            return 0;
        }
        long dueMs = inWallClockTime.firstDueMs();
        if (dueMs == NEVER) {
            return NEVER;
        }
        long untilMs = dueMs - context.currentSystemTimeMs();
        return untilMs > 0 ? untilMs : times.hasCaughtUpWith(dueMs) ? 0 : CATCH_UP_CHECK_MS;
    }

    private boolean isDueInEventTime() {
        return inEventTime.first() != null && inEventTime.firstDueMs() <= times.eventTimeMs();
    }

    @Override
    public @Nullable Step poll() {
        if (untilDueMs() > 0) {
            return null;
        }
        boolean isEventTime = isDueInEventTime();
        Bytes key = requireNonNull((isEventTime ? inEventTime : inWallClockTime).first());
        byte[] payload = requireNonNull(store.get(key));
        Header[] traceContext = remove(key, DueIndex.id(key));
        Runnable callback = times.inTrace(traceContext, () -> onTimer.accept(read(key, payload)));
        long timestamp = isEventTime ? DueIndex.dueMs(key) : times.workTimeMs();
        return new Step(key, timestamp, null, null, callback, null, null, () -> held(key, payload, timestamp), null);
    }

    private HeldResult held(Bytes row, byte[] stored, long firedMs) {
        byte[] id = DueIndex.id(row);
        int keyLength = ByteBuffer.wrap(id).getInt();
        byte[] payload = stored[0] == 0 ? null : Arrays.copyOfRange(stored, 1, stored.length);
        Header[] headers = {};
        long timestamp = firedMs;
        if (payload != null && payloads instanceof OperatorRows.Holding delayed) {
            Optional<OperatorRows.Held> record = delayed.finder().apply(row.get(), payload);
            timestamp =
                    Math.max(firedMs, record.map(OperatorRows.Held::timestamp).orElse(firedMs));
            payload = record.isPresent() ? record.get().value() : null;
            headers = HeldRecord.at(store.name(), row.get(), null, -1)
                    .mark(record.map(OperatorRows.Held::headers).orElse(headers));
        }
        byte[] key = keyLength < 0 ? null : Arrays.copyOfRange(id, Integer.BYTES, Integer.BYTES + keyLength);
        return new HeldResult(row.get(), key, payload, timestamp, headers, Optional.empty());
    }

    @Override
    public Kind kind() {
        return Kind.TIMER;
    }

    @Override
    public boolean isBusy() {
        return isDueInEventTime();
    }

    @Override
    public long earliestPendingMs() {
        return inEventTime.firstDueMs();
    }

    @Override
    public long dueEventTimeMs() {
        return inEventTime.firstDueMs();
    }

    @Override
    public void beforeCommit() {
        inEventTime.beforeCommit();
        inWallClockTime.beforeCommit();
    }

    @Override
    public Optional<String> describeWait() {
        return Optional.ofNullable(inWallClockTime.first())
                .map(key -> "wall-clock time " + Instant.ofEpochMilli(DueIndex.dueMs(key)))
                .or(() -> Optional.ofNullable(inEventTime.first())
                        .map(key -> "stream time " + Instant.ofEpochMilli(DueIndex.dueMs(key))))
                .map(time -> "fires its next timer at " + time);
    }

    /** The times and traces of the processor's task. */
    public interface Times {
        /** Returns the event time up to which the processor has received its records; -1 if it is unknown. */
        long eventTimeMs();

        /** Returns the timestamp for work without an input record. */
        long workTimeMs();

        /** Returns whether the task has processed the input that it had at a wall-clock time in the past. */
        boolean hasCaughtUpWith(long wallClockMs);

        /** Notes that the processor may forward records at any event time. */
        void usesWallClock();

        void keepsTimersIn(String store);

        /** Returns the headers with which a timer can continue the running trace; none if there is no trace. */
        Header[] traceContext();

        /** Returns an action that runs a timer's callback in the trace that set it. */
        Runnable inTrace(Header[] traceContext, Runnable callback);
    }
}
