package io.streamwright.rows;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.async.StoredCall;
import io.streamwright.dsl.operator.combine.CombinedValues;
import io.streamwright.dsl.operator.foreignkey.ResponseSerializer;
import io.streamwright.dsl.operator.foreignkey.Subscription;
import io.streamwright.dsl.operator.foreignkey.SubscriptionSerde;
import io.streamwright.dsl.operator.regroup.ChangeDeserializer;
import io.streamwright.dsl.operator.regroup.ChangeSerializer;
import io.streamwright.dsl.operator.streamjoin.PendingValues;
import io.streamwright.log.LogRecord;
import io.streamwright.store.buffer.BufferedUpdate;
import io.streamwright.store.window.Emitted;
import io.streamwright.store.window.KeyForm;
import io.streamwright.task.timer.StoredTimers;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.topology.SinkTopic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * Finds and replaces the user's keys and values in the rows of one kind. A row is a record of a changelog or internal topic, except
 * that pending calls are first {@linkplain #wholeCalls joined}.
 */
public record RowFormat(RowKind kind) {
    /** The length of a type and a time, with which the keys of buffers and indexes begin. */
    private static final int TIME_PREFIX = 1 + Long.BYTES;

    /** The length of a version and a hash, with which a response begins unless the version's top bit is set. */
    private static final int RESPONSE_PREFIX = 1 + 2 * Long.BYTES;

    /** Returns the rows of one partition of a store of calls, in which a large row is spread over several records. */
    public static List<LogRecord> wholeCalls(Map<Integer, byte[]> store) {
        return StoredCall.allIn(store).stream()
                .map(row -> new LogRecord(-1, new StoredCall(row).timestamp(), null, row, LogRecord.NO_HEADERS))
                .toList();
    }

    /** Returns the serialized key that a row belongs to; null if it has none, or holds the store's own bookkeeping. */
    public byte @Nullable [] keyOf(LogRecord row) {
        byte[] key = row.key();
        if (kind == RowKind.CALLS) {
            return callIn(row).key();
        }
        if (kind == RowKind.REQUESTS) {
            return subscriptionIn(row).primaryKey().get();
        }
        if (key == null || isBookkeeping(row, key)) {
            return null;
        }
        int start = keyStart(key);
        int end = keyEnd(key, start);
        return end < start ? null : Arrays.copyOfRange(key, start, end);
    }

    /** Replaces the key that {@link #keyOf} finds, and the headers of {@link #keyHeadersOf}. Not for subscriptions, which have two keys. */
    public LogRecord withKey(LogRecord row, byte[] newKey, Header[] headers) {
        if (kind == RowKind.CALLS) {
            StoredCall call = callIn(row);
            return new LogRecord(
                    row.offset(), row.timestamp(), null, call.with(newKey, call.value(), headers), row.headers());
        }
        byte[] key = requireNonNull(row.key());
        int start = keyStart(key);
        int end = keyEnd(key, start);
        ByteBuffer changed = ByteBuffer.allocate(start + newKey.length + key.length - end)
                .put(key, 0, start)
                .put(newKey)
                .put(key, end, key.length - end);
        if (kind.hasTimers()) {
            changed.putInt(start - Integer.BYTES, newKey.length);
        }
        return new LogRecord(
                row.offset(),
                row.timestamp(),
                changed.array(),
                row.value(),
                kind.hasTimers() ? row.headers() : headers);
    }

    private boolean isBookkeeping(LogRecord row, byte[] key) {
        return kind.hasTimers()
                ? key.length == 1 || StoredTimers.isTraceMark(key)
                : kind.windowBytes() > 0
                        && Emitted.entryIn(row, kind == RowKind.SESSIONS ? KeyForm.SESSION : KeyForm.WINDOW) != null;
    }

    /** Returns the due time of a {@linkplain #hasPayload timer}, or the timestamp of a record that waits in a join. */
    public long timeOf(LogRecord row) {
        return ByteBuffer.wrap(requireNonNull(row.key())).getLong(kind == RowKind.UNMATCHED ? 0 : 1);
    }

    private int keyStart(byte[] key) {
        return switch (kind) {
            case JOIN_BUFFER, UNMATCHED -> TIME_PREFIX;
            case SUBSCRIPTIONS -> Integer.BYTES + ByteBuffer.wrap(key).getInt();
            case TIMERS, DELAYED -> (key[0] == 0 ? 1 : TIME_PREFIX) + Integer.BYTES;
            default -> 0;
        };
    }

    private int keyEnd(byte[] key, int start) {
        return switch (kind) {
            case WINDOWS -> key.length - Long.BYTES - Integer.BYTES;
            case SESSIONS -> key.length - 2 * Long.BYTES;
            case JOIN_BUFFER -> key.length - Integer.BYTES;
            case TIMERS, DELAYED -> start + ByteBuffer.wrap(key).getInt(start - Integer.BYTES);
            default -> key.length;
        };
    }

    /** Returns the headers that the deserializer of a row's key gets, if it gets any. */
    public Header[] keyHeadersOf(LogRecord row) {
        return kind == RowKind.CALLS ? callIn(row).headers() : row.headers();
    }

    /** Returns whether the operator passes headers to its serdes. For a table, that depends on its store. */
    public boolean passesHeaders() {
        return kind.isTopic() || kind.hasTimers() || kind == RowKind.CALLS || kind == RowKind.SUBSCRIPTIONS;
    }

    /** Returns whether a row can keep the headers of its key's serializer. */
    public boolean keepsKeyHeaders() {
        return !kind.hasTimers();
    }

    /** Returns whether a row can keep the headers of its value's serializer. */
    public boolean keepsValueHeaders() {
        return kind != RowKind.TIMERS;
    }

    /** Returns which of the {@linkplain HeldData#parts parts} a row belongs to. */
    public String partOf(LogRecord row) {
        return switch (kind) {
            case UNMATCHED -> requireNonNull(row.key())[Long.BYTES] == 1 ? HeldData.LEFT : HeldData.RIGHT;
            case COMBINED -> header(row, CombinedValues.PARTIAL).isPresent() ? HeldData.PARTIAL : HeldData.SINGLE;
            case SINKS -> header(row, SinkTopic.HEADER).map(SinkTopic::sinkOf).orElse(HeldData.WHOLE);
            default -> HeldData.WHOLE;
        };
    }

    /** The parts of subscriptions are the keys of the two tables. */
    public boolean canHavePart(String part) {
        return switch (kind) {
            case UNMATCHED, SUBSCRIPTIONS -> part.equals(HeldData.LEFT) || part.equals(HeldData.RIGHT);
            case COMBINED -> part.equals(HeldData.SINGLE) || part.equals(HeldData.PARTIAL);
            default -> kind == RowKind.SINKS;
        };
    }

    private static Optional<Header> header(LogRecord row, String name) {
        return Optional.ofNullable(new RecordHeaders(row.headers()).lastHeader(name));
    }

    /** Returns the topic name that the key serde of a part gets. */
    public String keyTopic(String applicationId, String topic, String part) {
        return kind == RowKind.SINKS ? SinkDefinition.topicOf(part).resolve(applicationId) : topic;
    }

    /** Returns the topic name that the value serde of a part gets; see {@link HeldData#aggregation}. */
    public String valueTopic(String applicationId, String topic, String part, String aggregation) {
        return kind == RowKind.COMBINED && part.equals(HeldData.PARTIAL)
                ? applicationId + "-" + aggregation + "-changelog"
                : keyTopic(applicationId, topic, part);
    }

    /** Returns whether a row's value is the user's, without a format around it. */
    public boolean hasPlainValues() {
        return switch (kind) {
            case TABLE, VERSIONS, WINDOWS, SESSIONS, RECORDS, COMBINED, SINKS -> true;
            default -> false;
        };
    }

    public List<HeldValue> valuesOf(LogRecord row) {
        List<HeldValue> values = new ArrayList<>();
        withValues(row, value -> {
            values.add(value);
            return value.bytes();
        });
        return values;
    }

    /** Replaces each value of a row. A value may become null only if it is {@linkplain #hasPlainValues plain}. */
    public LogRecord withValues(LogRecord row, HeldValue.Change change) {
        byte[] key = row.key();
        byte[] stored = row.value();
        if ((stored == null && kind != RowKind.VERSIONS && !kind.isTopic())
                || (key != null && isBookkeeping(row, key))) {
            return row;
        }
        var values = new Values(row.headers(), change);
        byte[] changed = stored == null
                ? values.current(null)
                : switch (kind) {
                    case TABLE, VERSIONS, WINDOWS, SESSIONS, RECORDS, COMBINED, SINKS -> values.current(stored);
                    case SUPPRESSED, JOIN_BUFFER -> buffered(BufferedUpdate.of(stored), values);
                    case UNMATCHED ->
                        PendingValues.of(
                                partOf(row).equals(HeldData.LEFT),
                                PendingValues.in(stored).stream()
                                        .map(value -> requireNonNull(values.current(value)))
                                        .toList());
                    case TIMERS ->
                        hasPayload(row)
                                ? behind(1, stored, stored[0] != 0, new Values(LogRecord.NO_HEADERS, change))
                                : stored;
                    case DELAYED -> hasPayload(row) ? delayed(stored, change) : stored;
                    case CALLS -> call(stored, change);
                    case CHANGES -> update(stored, values);
                    case RESPONSES -> response(stored, values);
                    case SUBSCRIPTIONS, REQUESTS -> {
                        values.current(null);
                        yield stored;
                    }
                };
        return new LogRecord(row.offset(), row.timestamp(), key, changed, values.written.toArray());
    }

    /** Returns whether a record of a store of timers is a timer's row in an index: of a type other than 0, and due after the epoch. */
    public static boolean hasPayload(LogRecord row) {
        byte[] key = requireNonNull(row.key());
        return key.length > 1 && key[0] != 0 && key[1] >= 0;
    }

    private static byte[] buffered(BufferedUpdate update, Values values) {
        return new BufferedUpdate(
                        update.timeMs(),
                        update.cause(),
                        values.former(update.prior()),
                        values.former(update.old()),
                        values.current(update.now()))
                .toBytes();
    }

    private static byte[] response(byte[] stored, Values values) {
        int prefix = stored[0] < 0 ? 1 : RESPONSE_PREFIX;
        boolean hasValue = stored.length > prefix || ResponseSerializer.hasEmptyValue(values.written);
        byte[] changed = behind(prefix, stored, hasValue, values);
        ResponseSerializer.markEmptyValue(values.written, hasValue && changed.length == prefix);
        return changed;
    }

    private static byte[] behind(int prefix, byte[] stored, boolean hasValue, Values values) {
        byte[] value = values.current(hasValue ? Arrays.copyOfRange(stored, prefix, stored.length) : null);
        return value == null
                ? stored
                : ByteBuffer.allocate(prefix + value.length)
                        .put(stored, 0, prefix)
                        .put(value)
                        .array();
    }

    private static byte[] delayed(byte[] stored, HeldValue.Change change) {
        ByteBuffer in = ByteBuffer.wrap(stored).position(TIME_PREFIX);
        byte[] value = FieldBytes.readBytes(in);
        var values = new Values(FieldBytes.readHeaders(in), change);
        Header[] own = in.hasRemaining() ? FieldBytes.readHeaders(in) : values.read;
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.write(stored, 0, TIME_PREFIX);
        FieldBytes.write(out, values.current(value));
        FieldBytes.write(out, values.written.toArray());
        if (!Arrays.equals(own, values.written.toArray())) {
            FieldBytes.write(out, own);
        }
        return out.toByteArray();
    }

    private static byte[] call(byte[] stored, HeldValue.Change change) {
        var call = new StoredCall(stored);
        var values = new Values(call.headers(), change);
        return call.with(call.key(), values.current(call.value()), values.written.toArray());
    }

    private static byte[] update(byte[] stored, Values values) {
        Change<byte[]> old =
                new ChangeDeserializer<>("", new ByteArrayDeserializer()).deserialize("", values.written, stored);
        return new ChangeSerializer<>("", new ByteArraySerializer())
                .serialize(
                        "",
                        values.written,
                        new Change<>(values.current(old.newValue()), values.former(old.oldValue())));
    }

    private static StoredCall callIn(LogRecord row) {
        return new StoredCall(requireNonNull(row.value()));
    }

    public static Subscription subscriptionIn(LogRecord row) {
        return new SubscriptionSerde().deserializer().deserialize("", row.value());
    }

    /** Changes values that share their headers. */
    private static final class Values {
        private final Header[] read;
        private final Headers written;
        private final HeldValue.Change change;

        Values(Header[] headers, HeldValue.Change change) {
            this.read = headers;
            this.written = new RecordHeaders(headers);
            this.change = change;
        }

        byte @Nullable [] current(byte @Nullable [] value) {
            return change.apply(new HeldValue(value, read, written, false));
        }

        byte @Nullable [] former(byte @Nullable [] value) {
            return value == null ? null : change.apply(new HeldValue(value, read, written, true));
        }
    }
}
