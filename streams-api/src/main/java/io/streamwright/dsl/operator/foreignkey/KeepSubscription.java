package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.foreignkey.Subscription.Request;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.topology.OperatorNotes;
import java.util.Objects;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds subscriptions to, or removes them from, the subscription store in the right table's task.
 *
 * <p>A row that leaves or repeats its subscription must find it. Otherwise the results were computed with other foreign keys.
 *
 * <p>Confined to the task's thread.
 *
 * @param <KO> the foreign key type
 */
public final class KeepSubscription<KO>
        extends ContextualProcessor<@Nullable KO, Subscription, @Nullable KO, Subscription> {
    /** A fill adds this header within the task, to a subscription that the store should have already. */
    public static final String REPEATED = "streamwright.repeated";

    private static final Logger logger = LoggerFactory.getLogger(KeepSubscription.class);

    private final String storeName;
    private final JoinSerdes<?, ?, KO> serdes;
    private @Nullable StateStore store;
    private JoinSerdes.@Nullable Part<KO> foreignKeys;
    private boolean hasWarned;

    private KeepSubscription(String storeName, JoinSerdes<?, ?, KO> serdes) {
        this.storeName = storeName;
        this.serdes = serdes;
    }

    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <KO> ProcessorSupplier<@Nullable KO, Subscription, @Nullable KO, Subscription> in(
            String storeName, JoinSerdes<?, ?, KO> serdes) {
        return () -> new KeepSubscription<>(storeName, serdes);
    }

    @Override
    public void init(ProcessorContext<@Nullable KO, Subscription> context) {
        super.init(context);
        store = context.getStateStore(storeName);
        foreignKeys = serdes.foreignKeys(context);
    }

    @Override
    @SuppressWarnings("NullAway") // NullAway misses the nullable type arguments of the superclass
    public void process(Record<@Nullable KO, Subscription> record) {
        KO key = record.key();
        Subscription subscription = record.value();
        boolean isRepeated = record.headers().lastHeader(REPEATED) != null;
        if (isRepeated) {
            record.headers().remove(REPEATED);
        }
        boolean isCheck = CheckHeader.take(record); // a store with headers must not keep the mark
        if (key != null) {
            // After a replay, the row subscribes again with its present value.
            if (subscription.request().leaves() || !OperatorNotes.of(context()).isReplay()) {
                keep(key, record, isRepeated);
            }
        } else if (subscription.request() != Request.TELL) {
            DroppedRecords.report(logger, context(), "a subscription needs a foreign key");
            return;
        }
        CheckHeader.set(record, isCheck);
        context().forward(record);
    }

    private void keep(KO key, Record<@Nullable KO, Subscription> record, boolean isRepeated) {
        Subscription subscription = record.value();
        byte[] foreignKey =
                Objects.requireNonNull(foreignKeys, "serde of foreign keys").bytes(record.headers(), key);
        Bytes place = SubscriptionKeys.of(foreignKey, subscription.primaryKey());
        if ((isRepeated || subscription.request().leaves())
                && !RowHash.RENEW.equals(subscription.rowHash()) // its note may be outdated
                && !OperatorNotes.of(context()).isReplay()) {
            warnIfMissing(place);
        }
        keep(place, subscription.request().leaves() ? null : subscription, record.timestamp(), record.headers());
    }

    @SuppressWarnings("unchecked") // the store is this join's
    private void warnIfMissing(Bytes place) {
        if (!hasWarned && ((ReadOnlyKeyValueStore<Bytes, ?>) Objects.requireNonNull(store)).get(place) == null) {
            hasWarned = true;
            logger.warn(
                    "task={} store {} lacks the subscription of an existing row, so the results of its foreign-key join may be wrong. The foreign"
                            + " key or the logic before it may have changed, or an update may have been skipped. To rebuild the join, rename the store"
                            + " of its results, or change its name in TableJoined if it has none",
                    context().taskId(),
                    storeName);
        }
    }

    @SuppressWarnings("unchecked") // the store is this join's
    private void keep(Bytes place, @Nullable Subscription kept, long timestamp, Headers headers) {
        if (store instanceof TimestampedKeyValueStoreWithHeaders<?, ?> withHeaders) {
            ((TimestampedKeyValueStoreWithHeaders<Bytes, Subscription>) withHeaders)
                    .put(place, ValueTimestampHeaders.make(kept, timestamp, headers));
        } else {
            ((TimestampedKeyValueStore<Bytes, Subscription>) Objects.requireNonNull(store, "store of subscriptions"))
                    .put(place, ValueAndTimestamp.make(kept, timestamp));
        }
    }
}
