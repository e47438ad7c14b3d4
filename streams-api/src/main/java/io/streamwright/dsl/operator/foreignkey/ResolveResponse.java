package io.streamwright.dsl.operator.foreignkey;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.foreignkey.SentSubscriptions.Unresolved;
import io.streamwright.dsl.operator.foreignkey.Subscription.Request;
import io.streamwright.dsl.operator.join.TableLookup;
import io.streamwright.dsl.operator.join.WindowRetention;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorNotes;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns responses to subscriptions into join results, with the larger of both rows' timestamps.
 *
 * <p>A response carries the hash of the left value that subscribed. It is compared with the row that was forwarded
 * last, which is the one that subscribed. If the hashes differ, the response is dropped. That does not prove that a
 * newer one will follow: an inner join does not respond to every subscription, and a serde may write other bytes for
 * the same value (a new schema id, a nonce).
 *
 * <p>So the row subscribes again at the commit and demands a response, unless a newer one has arrived or is known to be
 * on its way. The hash of this renewal is remembered until its response arrives, which ends the exchange even if no two
 * serializations are equal. If a restart forgets it, the row renews once more.
 *
 * <p>If a handler may skip records, a response that should be on its way may never come. The row then sends a spare renewal,
 * whose result is left out if it is a repeat ({@link SpareResponses}).
 *
 * <p>An equal hash does not prove that a response is current, because the row may have left its foreign key and returned. So a row also
 * renews when its leaving is confirmed, unless it has demanded a response from its present foreign key.
 *
 * <p>A response that is a {@linkplain CheckHeader check} changes only a stored result that differs.
 *
 * <p>A replayed subscription or response may be outdated in both tables, so it only makes its row renew.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the keys of the left table
 * @param <V> the values of the left table
 * @param <KO> the keys of the right table
 * @param <VO> the values of the right table
 * @param <VOut> the results
 */
public final class ResolveResponse<K, V, KO, VO, VOut>
        extends ContextualProcessor<K, SubscriptionResponse<VO>, @Nullable Object, @Nullable Object>
        implements EmitOnCommit {
    private static final Logger logger = LoggerFactory.getLogger(ResolveResponse.class);

    private final ForeignKeyRule<K, V, KO, VO, VOut> rule;
    private final TableLookup<K, V> left;
    private final WindowRetention retention;
    private final Children children;

    /** Subscriptions that were resent after a stale response and await their own response, by serialized left key. */
    private final ListMultimap<Bytes, Renewal> renewals = ArrayListMultimap.create();

    private TableLookup.@Nullable Rows<K, V> rows;
    private @Nullable SubscriptionFactory<K, V, KO> asking;
    private @Nullable SubscribedKeys<K, V, KO> subscribed;

    /** Null unless a handler may skip records. */
    private @Nullable SpareResponses spares;

    private ResolveResponse(
            ForeignKeyRule<K, V, KO, VO, VOut> rule,
            TableLookup<K, V> left,
            WindowRetention retention,
            Children children) {
        this.rule = rule;
        this.left = left;
        this.retention = retention;
        this.children = children;
    }

    /**
     * Returns the supplier of the processor that joins foreign-key subscription responses with the left table's rows.
     *
     * @param retention keeps the windows of a windowed left table from expiring while responses may refer to them
     */
    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <K, V, KO, VO, VOut>
            ProcessorSupplier<K, SubscriptionResponse<VO>, @Nullable Object, @Nullable Object> with(
                    ForeignKeyRule<K, V, KO, VO, VOut> rule,
                    TableLookup<K, V> left,
                    WindowRetention retention,
                    Children children) {
        return () -> new ResolveResponse<>(rule, left, retention, children);
    }

    /**
     * The names of the two nodes that the processor forwards to.
     *
     * @param results the node of the join's result table
     * @param subscriptions the sink of the subscription topic, for subscriptions resent after a stale response
     */
    public record Children(String results, String subscriptions) {}

    @Override
    public void init(ProcessorContext<@Nullable Object, @Nullable Object> context) {
        super.init(context);
        rows = left.open(context, TableLookup.Moment.FORWARDED);
        retention.update(context);
        asking = new SubscriptionFactory<>(rule, context);
        subscribed =
                SubscribedKeys.open(rule, asking, context, leave -> context.forward(leave, children.subscriptions()));
        spares = OperatorNotes.of(context).maySkipRecords() ? new SpareResponses() : null;
    }

    @Override
    public void process(Record<K, SubscriptionResponse<VO>> record) {
        boolean isCheck = CheckHeader.take(record);
        if (OperatorNotes.of(context()).isReplay()
                || RowHash.RENEW.equals(record.value().rowHash())) {
            asking().renewAtCommit(record);
            return;
        }
        if (RowHash.LEFT.equals(record.value().rowHash())) {
            if (!asking().hasDemandedResponse(asking().keyBytes(record.headers(), record.key()))) {
                asking().renewAtCommit(record);
            }
            return;
        }
        boolean deletes = record.value().foreignValue() == null && !rule.keepsUnmatched();
        if (!isCheck || (deletes && rule.hasStoredResult(context(), record.key()))) {
            resolve(record, deletes, isCheck);
        } else if (!deletes && !left.usesState()) {
            check(record);
        }
    }

    private void check(Record<K, SubscriptionResponse<VO>> record) {
        ValueAndTimestamp<V> row = find(record.key());
        V value = ValueAndTimestamp.getValueOrNull(row);
        RowHash hash = asking().hash(record.headers(), value);
        if (value != null && Objects.equals(record.value().rowHash(), hash)) {
            send(
                    record,
                    row,
                    Change.check(rule.joiner().apply(value, record.value().foreignValue())));
        } else {
            drop(record, value, hash, false);
        }
    }

    private void resolve(Record<K, SubscriptionResponse<VO>> record, boolean deletes, boolean isCheck) {
        ValueAndTimestamp<V> row = find(record.key());
        V value = ValueAndTimestamp.getValueOrNull(row);
        VO foreignValue = record.value().foreignValue();
        Renewal renewal = takeRenewal(record);
        RowHash hash =
                isCurrent(renewal, record, value) ? record.value().rowHash() : asking().hash(record.headers(), value);
        if (Objects.equals(record.value().rowHash(), hash)) {
            if (!asking().unresolved().isEmpty()) {
                asking().unresolved().remove(asking().keyBytes(record.headers(), record.key()));
            }
            if (!isRepeat(record, value, later(record, row), renewal != null)) {
                send(
                        record,
                        row,
                        deletes || value == null ? null : rule.joiner().apply(value, foreignValue));
            }
        } else if ((deletes || renewal != null) && !canHaveResult(record.key(), value)) {
            Bytes key = asking().keyBytes(record.headers(), record.key());
            asking().unresolved().remove(key);
            if (spares != null) {
                spares.forget(key);
            }
            send(record, row, null);
        } else {
            // In a join that may have former rows, each later subscription gets a response or a check of its own.
            boolean isFollowed = isCheck && rule.mayHaveFormerRows();
            drop(record, value, hash, (deletes && !isFollowed) || renewal != null);
        }
    }

    private @Nullable ValueAndTimestamp<V> find(K key) {
        return Objects.requireNonNull(rows, "rows of the left table").find(key);
    }

    /** Removes and returns the resent subscription that a response belongs to; null if there is none. */
    private @Nullable Renewal takeRenewal(Record<K, SubscriptionResponse<VO>> record) {
        if (renewals.isEmpty()) {
            return null;
        }
        Bytes key = asking().keyBytes(record.headers(), record.key());
        List<Renewal> sent = renewals.get(key);
        int index = Iterables.indexOf(
                sent, renewal -> Objects.equals(renewal.hash, record.value().rowHash()));
        if (index < 0) {
            return null;
        }
        sent.subList(0, index).clear(); // they were skipped or overtaken
        return sent.remove(0);
    }

    /**
     * Returns whether the left row's current {@code value} has the same foreign key as the resent subscription {@code
     * renewal}; false if that is null.
     */
    private boolean isCurrent(@Nullable Renewal renewal, Record<K, ?> record, @Nullable V value) {
        return renewal != null
                && Objects.equals(renewal.foreignKey, asking().foreignKeyBytes(record.headers(), record.key(), value));
    }

    private boolean isRepeat(
            Record<K, SubscriptionResponse<VO>> record, @Nullable V value, long resultMs, boolean isRenewed) {
        if (spares == null) {
            return false;
        }
        Bytes key = asking().keyBytes(record.headers(), record.key());
        RowHash hash = record.value().rowHash();
        if (isRenewed && !Objects.equals(hash, asking().hash(record.headers(), value))) {
            spares.forget(key); // the response does not tell which left value it is joined with
            return false;
        }
        return spares.isRepeat(
                key,
                hash,
                SpareResponses.fingerprint(
                        key,
                        OperatorNotes.of(context()).inputValue(),
                        record.value().foreignValue() != null,
                        resultMs));
    }

    private boolean canHaveResult(K key, @Nullable V value) {
        return rule.keepsUnmatched() ? value != null : asking().foreignKey(key, value) != null;
    }

    private void drop(
            Record<K, SubscriptionResponse<VO>> record, @Nullable V value, @Nullable RowHash hash, boolean mayDelete) {
        // No warning: this is routine for a row that changes quickly, and no result is lost.
        logger.debug("task={} stale foreign-key response dropped", context().taskId());
        OperatorNotes.of(context()).dropped(DropReason.SUPERSEDED, "a response for an older value of the row");
        Bytes key = asking().keyBytes(record.headers(), record.key());
        boolean isReplaced = renewals.containsKey(key)
                || (!mayDelete && asking().isUpdatedTo(key, hash, context().currentSystemTimeMs()));
        if (spares != null) {
            spares.keepOnly(key, hash);
        }
        if (isReplaced && spares == null) {
            return;
        }
        if (canHaveResult(record.key(), value)) {
            asking().unresolved()
                    .merge(
                            key,
                            new Unresolved(record.timestamp(), record.headers(), isReplaced),
                            (old, next) -> next.isSpare() && !old.isSpare() ? old : next);
        } else if (rule.mayHaveFormerRows() && !(record.key() instanceof Windowed<?>)) {
            // A missing window may have expired under Kafka Streams, and then keeps its result.
            asking().clearFormerResult(record);
        }
    }

    @Override
    public void emitPending() {
        OperatorNotes notes = OperatorNotes.of(context());
        asking().unresolved()
                .forEach((key, response) -> notes.emit(
                        () -> new HeldResult(key.get(), key.get(), null, response.timestamp()),
                        () -> renew(key, response)));
        asking().unresolved().clear();
    }

    @SuppressWarnings("NullAway") // as in send
    private void renew(Bytes keyBytes, Unresolved response) {
        K key = asking().key(response.headers(), keyBytes);
        ValueAndTimestamp<V> row = find(key);
        if (spares != null && !response.isSpare()) {
            spares.forget(keyBytes);
        }

        if (row == null || !canHaveResult(key, row.value())) {
            if (response.isSpare()) {
                return;
            }
            // The row has gone since, and the dropped response may have been the one to delete its result.
            send(
                    new Record<>(
                            key,
                            new SubscriptionResponse<>(null, null, null),
                            response.timestamp(),
                            response.headers()),
                    row,
                    null);
            return;
        }
        // A spare renewal has the kind and timestamp of the subscription that it doubles.
        boolean isUpdate = response.isSpare()
                && asking().isUpdatedTo(
                                keyBytes,
                                asking().hash(response.headers(), row.value()),
                                context().currentSystemTimeMs());
        Subscription again = asking().subscription(response.headers(), key, row.value(), Request.TELL, isUpdate);
        long timestamp =
                isUpdate && row.timestamp() >= 0 ? row.timestamp() : Math.max(response.timestamp(), row.timestamp());
        KO foreignKey = asking().foreignKey(key, row.value());
        if (subscribed != null) {
            subscribed.renew(new Record<>(key, row.value(), timestamp, response.headers()), foreignKey);
        }
        context().forward(new Record<>(foreignKey, again, timestamp, response.headers()), children.subscriptions());
        if (spares != null && response.isSpare()) {
            spares.expect(keyBytes, again.rowHash());
        }
        if (!isUpdate) {
            var renewal = new Renewal(again.rowHash(), asking().foreignKeyBytes(response.headers(), key, row.value()));
            renewals.remove(keyBytes, renewal);
            renewals.put(keyBytes, renewal);
        }
    }

    @SuppressWarnings("NullAway") // NullAway misses the nullable type arguments of the superclass
    private void send(
            Record<K, SubscriptionResponse<VO>> record, @Nullable ValueAndTimestamp<V> row, @Nullable Object result) {
        context()
                .forward(
                        new Record<K, @Nullable Object>(record.key(), result, later(record, row), record.headers()),
                        children.results());
    }

    /**
     * Returns the timestamp of a join result: the larger of the response's and the left row's. The timestamp of a
     * suppressed table's row may be unknown (-1).
     */
    private static long later(Record<?, ?> response, @Nullable ValueAndTimestamp<?> row) {
        return row == null ? response.timestamp() : Math.max(response.timestamp(), row.timestamp());
    }

    private SubscriptionFactory<K, V, KO> asking() {
        return Objects.requireNonNull(asking, "subscriptions of a join");
    }

    @Override
    public void close() {
        TableLookup.Rows.closeIfOpen(rows);
    }

    private record Renewal(@Nullable RowHash hash, @Nullable Bytes foreignKey) {}
}
