package io.streamwright.dsl.operator;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.common.math.LongMath;
import io.streamwright.bytes.FieldBytes;
import io.streamwright.kstream.Delayed;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timer;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.TimerStore;
import io.streamwright.state.spec.OperatorRows;
import io.streamwright.topology.DelaysRecords;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorNotes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the processors of {@code KStream.delay}, which keep each record as a timer of its key. The payload has the
 * timestamp (8), then the value and the headers as {@link FieldBytes}. If the serializer has changed the headers, the
 * record's own follow.
 */
public record DelayOperator<K extends @Nullable Object, V extends @Nullable Object>(String store, Delayed<K, V> delay)
        implements ProcessorSupplier<K, V, K, V>, DelaysRecords {

    private TimerStore<K, byte[]> timerStore() {
        return new TimerStore<>(
                store,
                delay.keySerde(),
                new OperatorRows.Holding(OperatorRows.Kind.DELAYED, delay.valueSerde(), (_, payload) -> {
                    ByteBuffer in = ByteBuffer.wrap(payload);
                    return Optional.of(
                            new OperatorRows.Held(in.getLong(), FieldBytes.readBytes(in), FieldBytes.readHeaders(in)));
                }));
    }

    @Override
    public Cause cause() {
        return Cause.TIMER;
    }

    @Override
    public Set<StoreBuilder<?>> stores() {
        return Set.of(timerStore().builder());
    }

    @Override
    public Processor<K, V, K, V> get() {
        return new Delay();
    }

    private final class Delay extends ContextualProcessor<K, V, K, V> {
        private @Nullable Timers<K, byte[]> timers;
        private @Nullable Serde<V> values;
        private String topic = "";

        /** Names the timers. Those that are due together fire in the order of their names, so it starts at the clock. */
        private long sequence;

        @Override
        @SuppressWarnings("unchecked") // the default serde has no static type
        public void init(ProcessorContext<K, V> context) {
            super.init(context);
            timers = context.timers(timerStore(), this::release);
            values = delay.valueSerde() != null ? delay.valueSerde() : (Serde<V>) context.valueSerde();
            topic = context.applicationId() + "-" + store + "-changelog";
            sequence = context.currentSystemTimeMs() << 20;
            OperatorNotes.of(context).resumesWith(store, this::resume);
        }

        @SuppressWarnings({"unchecked", "NullAway"}) // as in init and release
        private void resume(HeldResult replayed) {
            Serde<K> keys = delay.keySerde() != null
                    ? delay.keySerde()
                    : (Serde<K>) context().keySerde();
            Headers headers = new RecordHeaders(replayed.headers());
            K key = replayed.key() == null
                    ? null
                    : keys.deserializer().deserialize(topic, new RecordHeaders(), replayed.key());
            V value = replayed.value() == null
                    ? null
                    : requireNonNull(values).deserializer().deserialize(topic, headers, replayed.value());
            context().forward(new Record<>(key, value, replayed.timestamp(), headers));
        }

        @Override
        public void process(Record<K, V> record) {
            Headers headers = new RecordHeaders(record.headerArray());
            ByteArrayDataOutput payload = ByteStreams.newDataOutput();
            payload.writeLong(record.timestamp());
            FieldBytes.write(
                    payload,
                    record.value() == null
                            ? null
                            : requireNonNull(values).serializer().serialize(topic, headers, record.value()));
            FieldBytes.write(payload, headers.toArray());
            if (!Arrays.equals(headers.toArray(), record.headerArray())) {
                FieldBytes.write(payload, record.headerArray());
            }

            Timers<K, byte[]> all = requireNonNull(timers);
            String name;
            do {
                name = HexFormat.of().toHexDigits(sequence++);
            } while (all.get(record.key(), name).isPresent());
            long delayMs = delay.duration().toMillis();
            if (delay.type() == PunctuationType.STREAM_TIME) {
                all.setInEventTime(
                        record.key(), name, LongMath.saturatedAdd(record.timestamp(), delayMs), payload.toByteArray());
            } else {
                all.setInWallClockTime(
                        record.key(), name, context().currentSystemTimeMs() + delayMs, payload.toByteArray());
            }
        }

        @SuppressWarnings("NullAway") // the value is null only if the record's was
        private void release(Timer<K, byte[]> timer) {
            ByteBuffer payload = ByteBuffer.wrap(timer.payload());
            long timestamp = Math.max(
                    payload.getLong(),
                    timer.type() == PunctuationType.STREAM_TIME
                            ? timer.dueMs()
                            : context().currentStreamTimeMs());
            byte[] bytes = FieldBytes.readBytes(payload);
            Header[] ofSerde = FieldBytes.readHeaders(payload);
            Header[] own = payload.hasRemaining() ? FieldBytes.readHeaders(payload) : ofSerde;
            V value = bytes == null
                    ? null
                    : requireNonNull(values).deserializer().deserialize(topic, new RecordHeaders(ofSerde), bytes);
            context().forward(new Record<>(timer.key(), value, timestamp, new RecordHeaders(own)));
        }
    }
}
