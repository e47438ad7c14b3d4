package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.ReceivedKeys;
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
import io.streamwright.topology.OperatorNotes;
import java.util.Objects;
import org.apache.kafka.common.serialization.BytesSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * In a foreign-key join, sends a changed right row's new value to every left row that references it. Ignores
 * out-of-order updates of a versioned table (KIP-914). Except in the replacement jars, a tombstone for an absent row is at most a check.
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
    private final ForeignKeyRule<K, ?, KO, VO, ?> rule;
    private @Nullable TimestampedKeyValueStore<Bytes, Subscription> store;
    private JoinSerdes.@Nullable Part<K> primaryKeys;
    private JoinSerdes.@Nullable Part<KO> foreignKeys;
    private ReceivedKeys received = ReceivedKeys.NONE;

    private NotifySubscribers(String storeName, ForeignKeyRule<K, ?, KO, VO, ?> rule) {
        this.storeName = storeName;
        this.rule = rule;
    }

    public static <K, KO, VO> ProcessorSupplier<KO, Change<VO>, K, SubscriptionResponse<VO>> in(
            String storeName, ForeignKeyRule<K, ?, KO, VO, ?> rule) {
        return () -> new NotifySubscribers<>(storeName, rule);
    }

    @Override
    public void init(ProcessorContext<K, SubscriptionResponse<VO>> context) {
        super.init(context);
        store = TableStores.table(context, storeName);
        primaryKeys = rule.serdes().primaryKeys(context);
        foreignKeys = rule.serdes().foreignKeys(context);
        received = ReceivedKeys.in(OperatorNotes.of(context).rowMemory());
    }

    @Override
    public void process(Record<KO, Change<VO>> update) {
        Change<VO> change = update.value();
        if (!change.latest()) {
            DroppedRecords.intended(context(), DropReason.SUPERSEDED);
            return;
        }
        boolean deletesRow = received.note(update.key(), change);
        boolean seemsRedundant = change.newValue() == null
                && change.oldValue() == null
                && !Dialect.CURRENT.emitsRedundantForeignKeyResults();
        boolean isCheck = !deletesRow && (change.isCheck() || seemsRedundant);
        if (isCheck && !rule.mayHaveFormerRows()) {
            return;
        }
        byte[] foreignKey =
                Objects.requireNonNull(foreignKeys, "serde of foreign keys").bytes(update.headers(), update.key());
        try (KeyValueIterator<Bytes, ValueAndTimestamp<Subscription>> subscriptions = Objects.requireNonNull(
                        store, "store of subscriptions")
                .prefixScan(SubscriptionKeys.prefix(foreignKey), new BytesSerializer())) {
            while (subscriptions.hasNext()) {
                KeyValue<Bytes, ValueAndTimestamp<Subscription>> entry = subscriptions.next();
                respond(update, entry.value.value(), isCheck);
            }
        }
    }

    private void respond(Record<KO, Change<VO>> update, Subscription subscription, boolean isCheck) {
        K key = Objects.requireNonNull(primaryKeys, "serde of keys")
                .read(update.headers(), subscription.primaryKey().get());
        SubscriptionResponse<VO> response = new SubscriptionResponse<>(
                subscription.rowHash(), update.value().newValue(), subscription.partition());
        var message = new Record<>(key, response, update.timestamp(), update.headers());
        CheckHeader.set(message, isCheck);
        context().forward(message);
    }
}
