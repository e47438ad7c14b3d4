package io.streamwright.dsl.operator.distinct;

import io.streamwright.dsl.operator.Clocks;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.kstream.KeyValueMapper;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.WindowStoreIterator;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.StreamTimeKeeper;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards a record unless one with the same identity and a timestamp within the window was already forwarded.
 *
 * <p>The store has an entry for each forwarded record, by identity and timestamp. The highest of these timestamps
 * determines which records are late. It is transactional, so it stays consistent after an abort or crash.
 *
 * <p>Confined to the task's thread.
 *
 * @param <I> the identity type
 */
public final class DistinctRecords<K extends @Nullable Object, V extends @Nullable Object, I>
        extends ContextualProcessor<K, V, K, V> {
    private static final Logger logger = LoggerFactory.getLogger(DistinctRecords.class);
    private static final byte[] NOTHING = {};

    private final String storeName;
    private final Distinctness distinctness;
    private final KeyValueMapper<? super K, ? super V, ? extends @Nullable I> identities;
    private @Nullable TimestampedWindowStore<I, byte[]> passed;
    private @Nullable OperatorClock clock;

    private DistinctRecords(
            String storeName,
            Distinctness distinctness,
            KeyValueMapper<? super K, ? super V, ? extends @Nullable I> identities) {
        this.storeName = storeName;
        this.distinctness = distinctness;
        this.identities = identities;
    }

    /**
     * Returns the processor supplier for {@code KStream.distinct}.
     *
     * @param distinctness the deduplication window and the allowed lateness
     * @param identities extracts the value by which duplicates are detected; records for which it returns null are
     *     dropped
     */
    public static <K extends @Nullable Object, V extends @Nullable Object, I> ProcessorSupplier<K, V, K, V> by(
            String storeName,
            Distinctness distinctness,
            KeyValueMapper<? super K, ? super V, ? extends @Nullable I> identities) {
        return () -> new DistinctRecords<K, V, I>(storeName, distinctness, identities);
    }

    @Override
    public void init(ProcessorContext<K, V> context) {
        super.init(context);
        passed = context.getStateStore(storeName);
        clock = Clocks.open(context, storeName, ((StreamTimeKeeper) passed).streamTimeMs(), timeMs -> timeMs, () -> {});
    }

    @Override
    public void process(Record<K, V> record) {
        TimestampedWindowStore<I, byte[]> store = Objects.requireNonNull(passed, "store of a distinct stream");
        I identity = identities.apply(record.key(), record.value());
        if (identity == null) {
            DroppedRecords.report(logger, context(), "the record has no id to deduplicate by");
            return;
        }
        long timestamp = record.timestamp();
        OperatorClock time = Objects.requireNonNull(clock);
        if (timestamp < time.timeMs() - distinctness.latenessMs()) {
            DroppedRecords.late(
                    logger,
                    context(),
                    "the record is too late to be deduplicated: timestamp=" + timestamp + " newest=" + time.timeMs()
                            + " lateness=" + distinctness.latenessMs());
            return;
        }
        if (!wasForwardedNear(store, identity, timestamp)) {
            store.put(identity, ValueAndTimestamp.make(NOTHING, timestamp), timestamp);
            time.observe(timestamp);
            context().forward(record);
        } else {
            DroppedRecords.intended(context(), DropReason.DUPLICATE);
        }
    }

    private boolean wasForwardedNear(TimestampedWindowStore<I, byte[]> store, I identity, long timestamp) {
        long fromMs = Math.max(0, timestamp - distinctness.windowMs());
        try (WindowStoreIterator<ValueAndTimestamp<byte[]>> near =
                store.fetch(identity, fromMs, timestamp + distinctness.windowMs())) {
            return near.hasNext();
        }
    }
}
