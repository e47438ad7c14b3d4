package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.TableStores;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.settings.Dialect;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.DropReason;
import java.util.Objects;
import org.apache.kafka.common.serialization.BytesSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * In a foreign-key join, sends a changed right row's new value to every left row that references it. Ignores
 * out-of-order updates of a versioned table (KIP-914) and, except in the replacement jars, tombstones for absent rows.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the left key type
 * @param <KO> the right key type
 * @param <VO> the right value type
 */
public final class NotifySubscribers<K, KO, VO>
        extends ContextualProcessor<KO, Change<VO>, K, SubscriptionResponse<VO>> {
    private final String storeName;
    private final JoinSerdes<K, ?, KO> serdes;
    private @Nullable TimestampedKeyValueStore<Bytes, Subscription> store;
    private JoinSerdes.@Nullable Part<K> primaryKeys;
    private JoinSerdes.@Nullable Part<KO> foreignKeys;

    private NotifySubscribers(String storeName, JoinSerdes<K, ?, KO> serdes) {
        this.storeName = storeName;
        this.serdes = serdes;
    }

    public static <K, KO, VO> ProcessorSupplier<KO, Change<VO>, K, SubscriptionResponse<VO>> in(
            String storeName, JoinSerdes<K, ?, KO> serdes) {
        return () -> new NotifySubscribers<>(storeName, serdes);
    }

    @Override
    public void init(ProcessorContext<K, SubscriptionResponse<VO>> context) {
        super.init(context);
        store = TableStores.table(context, storeName);
        primaryKeys = serdes.primaryKeys(context);
        foreignKeys = serdes.foreignKeys(context);
    }

    @Override
    public void process(Record<KO, Change<VO>> update) {
        Change<VO> change = update.value();
        if (!change.latest()) {
            DroppedRecords.intended(context(), DropReason.SUPERSEDED);
            return;
        }
        if (change.newValue() == null
                && change.oldValue() == null
                && !Dialect.CURRENT.emitsRedundantForeignKeyResults()) {
            return;
        }
        byte[] foreignKey =
                Objects.requireNonNull(foreignKeys, "serde of foreign keys").bytes(update.headers(), update.key());
        try (KeyValueIterator<Bytes, ValueAndTimestamp<Subscription>> subscriptions = Objects.requireNonNull(
                        store, "store of subscriptions")
                .prefixScan(SubscriptionKeys.prefix(foreignKey), new BytesSerializer())) {
            while (subscriptions.hasNext()) {
                KeyValue<Bytes, ValueAndTimestamp<Subscription>> entry = subscriptions.next();
                respond(update, entry.value.value());
            }
        }
    }

    private void respond(Record<KO, Change<VO>> update, Subscription subscription) {
        K key = Objects.requireNonNull(primaryKeys, "serde of keys")
                .read(update.headers(), subscription.primaryKey().get());
        SubscriptionResponse<VO> response = new SubscriptionResponse<>(
                subscription.rowHash(), update.value().newValue(), subscription.partition());
        context().forward(new Record<>(key, response, update.timestamp(), update.headers()));
    }
}
