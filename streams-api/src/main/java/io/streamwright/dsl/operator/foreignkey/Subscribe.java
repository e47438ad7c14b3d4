package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.foreignkey.Subscription.Request;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.DropReason;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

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
    private final ForeignKeyRule<K, V, KO, ?, ?> rule;
    private @Nullable SubscriptionFactory<K, V, KO> asking;
    private @Nullable SubscribedKeys<K, V, KO> subscribed;

    private Subscribe(ForeignKeyRule<K, V, KO, ?, ?> rule) {
        this.rule = rule;
    }

    /** Returns the supplier of the processor that turns the left table's updates into foreign-key subscriptions. */
    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <K, V, KO> ProcessorSupplier<K, Change<V>, @Nullable KO, Subscription> by(
            ForeignKeyRule<K, V, KO, ?, ?> rule) {
        return () -> new Subscribe<>(rule);
    }

    @Override
    public void init(ProcessorContext<@Nullable KO, Subscription> context) {
        super.init(context);
        asking = new SubscriptionFactory<>(rule, context);
        subscribed = SubscribedKeys.open(rule, asking, context, context::forward);
    }

    @Override
    public void process(Record<K, Change<V>> update) {
        if (!update.value().latest()) {
            DroppedRecords.intended(context(), DropReason.SUPERSEDED);
            return;
        }
        V newValue = update.value().newValue();
        V oldValue = update.value().oldValue();
        KO before = asking().foreignKey(update.key(), oldValue);
        KO now = asking().foreignKey(update.key(), newValue);
        if (subscribed != null) {
            subscribed.update(update, before, oldValue != null, now, newValue != null);
        }
        if (update.value().isCheck() && !rule.hasStoredResults()) {
            return;
        }
        if (newValue == null && oldValue == null) {
            clearFormerResult(update);
        } else if (rule.keepsUnmatched()) {
            if (before != null && !asking().isSame(update.headers(), before, now)) {
                send(update, before, Request.LEAVE);
            }
            send(update, now, Request.TELL);
        } else {
            subscribeForPairs(update, before, now);
        }
    }

    private void subscribeForPairs(Record<K, Change<V>> update, @Nullable KO before, @Nullable KO now) {
        if (now == null) {
            if (update.value().newValue() != null && !update.value().isCheck()) {
                DroppedRecords.intended(context(), DropReason.UNMATCHED);
            }
            if (before != null) {
                send(update, before, Request.LEAVE_AND_CLEAR);
            } else {
                clearFormerResult(update);
            }
        } else if (before == null || asking().isSame(update.headers(), before, now)) {
            send(update, now, Request.TELL_IF_FOUND);
        } else {
            send(update, before, Request.LEAVE);
            send(update, now, Request.TELL);
        }
    }

    /** Serves the rows of which {@link SubscribedKeys} has no note. Their former subscriptions stay. */
    private void clearFormerResult(Record<K, Change<V>> update) {
        boolean isDeleted = update.value().newValue() == null && update.value().oldValue() != null;
        if (isDeleted || rule.mayHaveFormerRows()) {
            asking().clearFormerResult(update);
        }
    }

    @SuppressWarnings("NullAway") // NullAway misses the nullable type arguments of the superclass
    private void send(Record<K, Change<V>> update, @Nullable KO to, Request request) {
        Change<V> change = update.value();
        Subscription subscription = asking().subscription(
                        update.headers(),
                        update.key(),
                        change.newValue(),
                        request,
                        change.oldValue() != null && !change.isCheck());
        var message = new Record<@Nullable KO, Subscription>(to, subscription, update.timestamp(), update.headers());
        CheckHeader.set(message, change.isCheck());
        context().forward(message);
    }

    private SubscriptionFactory<K, V, KO> asking() {
        return Objects.requireNonNull(asking, "subscriptions of a join");
    }
}
