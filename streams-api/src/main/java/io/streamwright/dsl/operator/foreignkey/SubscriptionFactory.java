package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.foreignkey.Subscription.Request;
import io.streamwright.processor.api.ProcessingContext;
import java.util.function.BiFunction;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Creates subscriptions for left rows.
 *
 * <p>Confined to the task's thread.
 *
 * @param <KO> the foreign key type
 */
final class SubscriptionFactory<K, V, KO> {
    private final BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKey;
    private final JoinSerdes.Part<K> primaryKeys;
    private final JoinSerdes.Part<V> values;
    private final JoinSerdes.Part<KO> foreignKeys;
    private final int partition;
    private final SentSubscriptions.Recent sent;

    SubscriptionFactory(
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKey,
            JoinSerdes<K, V, KO> serdes,
            SentSubscriptions sent,
            ProcessingContext context) {
        this.foreignKey = foreignKey;
        this.primaryKeys = serdes.primaryKeys(context);
        this.values = serdes.values(context);
        this.foreignKeys = serdes.foreignKeys(context);
        this.partition = context.taskId().partition();
        this.sent = sent.reset(context);
    }

    /** Returns the key that a row refers to; null if there is no row, or if it refers to none. */
    @Nullable
    KO foreignKey(K key, @Nullable V value) {
        return value == null ? null : foreignKey.apply(key, value);
    }

    /** Returns the hash of a row; null if there is none. */
    @Nullable
    RowHash hash(Headers headers, @Nullable V value) {
        return value == null ? null : RowHash.of(values.bytes(headers, value));
    }

    /** Returns a subscription, which the caller must send. */
    Subscription subscription(Headers headers, K key, @Nullable V value, Request request) {
        Subscription subscription = new Subscription(hash(headers, value), request, keyBytes(headers, key), partition);
        sent.add(subscription);
        return subscription;
    }

    /** Returns whether a left row's latest known subscription has a value hash other than {@code hash}. */
    boolean isSuperseded(Bytes key, @Nullable RowHash hash) {
        return sent.isSuperseded(key, hash);
    }

    Bytes keyBytes(Headers headers, K key) {
        return Bytes.wrap(primaryKeys.bytes(headers, key));
    }

    K key(Headers headers, Bytes serialized) {
        return primaryKeys.read(headers, serialized.get());
    }

    /** Returns the serialized {@link #foreignKey}. */
    @Nullable
    Bytes foreignKeyBytes(Headers headers, K key, @Nullable V value) {
        KO referred = foreignKey(key, value);
        return referred == null ? null : Bytes.wrap(foreignKeys.bytes(headers, referred));
    }
}
