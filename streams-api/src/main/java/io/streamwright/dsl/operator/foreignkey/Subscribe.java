package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.foreignkey.Subscription.Request;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns updates of the left table into subscriptions: a row subscribes to its new foreign key and unsubscribes from the
 * old one.
 *
 * <p>An inner join requests a response for a missing right row only if a result may have to be deleted, which is when
 * the foreign key changed. A left join requests a response for every update, even with a null foreign key. Out-of-order
 * updates of a versioned table are dropped (KIP-914).
 *
 * <p>Confined to the task's thread.
 *
 * @param <KO> the foreign key type
 */
public final class Subscribe<K, V, KO> extends ContextualProcessor<K, Change<V>, @Nullable KO, Subscription> {
    private static final Logger logger = LoggerFactory.getLogger(Subscribe.class);

    private final BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKey;
    private final boolean keepsUnmatched;
    private final JoinSerdes<K, V, KO> serdes;
    private final SentSubscriptions sent;
    private @Nullable SubscriptionFactory<K, V, KO> asking;
    private JoinSerdes.@Nullable Part<KO> foreignKeys;

    private Subscribe(
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKey,
            boolean keepsUnmatched,
            JoinSerdes<K, V, KO> serdes,
            SentSubscriptions sent) {
        this.foreignKey = foreignKey;
        this.keepsUnmatched = keepsUnmatched;
        this.serdes = serdes;
        this.sent = sent;
    }

    /**
     * Returns the supplier of the processor that turns the left table's updates into foreign-key subscriptions.
     *
     * @param foreignKey extracts the foreign key, which may be null
     * @param keepsUnmatched whether this is a left join
     * @param sent the recently sent subscriptions, shared by the processors of the join
     */
    public static <K, V, KO> ProcessorSupplier<K, Change<V>, @Nullable KO, Subscription> by(
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKey,
            boolean keepsUnmatched,
            JoinSerdes<K, V, KO> serdes,
            SentSubscriptions sent) {
        return () -> new Subscribe<>(foreignKey, keepsUnmatched, serdes, sent);
    }

    @Override
    public void init(ProcessorContext<@Nullable KO, Subscription> context) {
        super.init(context);
        asking = new SubscriptionFactory<>(foreignKey, serdes, sent, context);
        foreignKeys = serdes.foreignKeys(context);
    }

    @Override
    public void process(Record<K, Change<V>> update) {
        if (!update.value().latest()) {
            DroppedRecords.superseded(
                    logger, context(), "a table join ignores out-of-order updates of a versioned table");
            return;
        }
        V newValue = update.value().newValue();
        V oldValue = update.value().oldValue();
        if (newValue == null && oldValue == null) {
            return;
        }
        KO before = asking().foreignKey(update.key(), oldValue);
        KO now = asking().foreignKey(update.key(), newValue);
        if (keepsUnmatched) {
            if (before != null && !isSame(update, before, now)) {
                send(update, before, Request.LEAVE);
            }
            send(update, now, Request.TELL);
        } else {
            subscribeForPairs(update, before, now);
        }
    }

    private void subscribeForPairs(Record<K, Change<V>> update, @Nullable KO before, @Nullable KO now) {
        if (now == null) {
            if (update.value().newValue() != null) {
                DroppedRecords.report(logger, context(), "a row without a foreign key has no result in an inner join");
            }
            if (before != null) {
                send(update, before, Request.LEAVE_AND_CLEAR);
            }
        } else if (before == null || isSame(update, before, now)) {
            send(update, now, Request.TELL_IF_FOUND);
        } else {
            send(update, before, Request.LEAVE);
            send(update, now, Request.TELL);
        }
    }

    private boolean isSame(Record<K, Change<V>> update, KO before, @Nullable KO now) {
        JoinSerdes.Part<KO> keys = Objects.requireNonNull(foreignKeys, "serde of foreign keys");
        return now != null && Arrays.equals(keys.bytes(update.headers(), before), keys.bytes(update.headers(), now));
    }

    @SuppressWarnings("NullAway") // NullAway misses the nullable type arguments of the superclass
    private void send(Record<K, Change<V>> update, @Nullable KO to, Request request) {
        Subscription subscription = asking().subscription(
                        update.headers(), update.key(), update.value().newValue(), request);
        context()
                .forward(
                        new Record<@Nullable KO, Subscription>(to, subscription, update.timestamp(), update.headers()));
    }

    private SubscriptionFactory<K, V, KO> asking() {
        return Objects.requireNonNull(asking, "subscriptions of a join");
    }
}
