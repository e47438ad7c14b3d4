package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.ReceivedKeys;
import io.streamwright.dsl.operator.join.TableLookup;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.settings.Dialect;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.OperatorNotes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Responds to a subscription with the right row, using the larger of the two timestamps.
 *
 * <p>{@code LEAVE_AND_CLEAR} needs a response only if the right row exists. If that row was deleted, its deletion has
 * already triggered the response that deletes the result. The replacement jars respond anyway, as Kafka Streams does.
 *
 * <p>A stored result may also stem from a row or a foreign key that only former functions gave. So where an inner join owes no response, it
 * may send a {@linkplain CheckHeader check}.
 *
 * <p>An inner join confirms {@code LEAVE} if the right row exists, since its last response then had a value. The row may have returned to its
 * former value by the time that one arrives, and would keep the result if its new subscription finds nothing.
 *
 * <p>If an update of the right row is still cached, the response carries the last forwarded value. All subscribers are
 * notified when the update is forwarded.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the left key type
 * @param <KO> the right key type
 * @param <VO> the right value type
 */
public final class RespondToSubscription<K, KO, VO>
        extends ContextualProcessor<@Nullable KO, Subscription, K, SubscriptionResponse<VO>> {
    private final TableLookup<KO, VO> right;
    private final ForeignKeyRule<K, ?, KO, VO, ?> rule;
    private TableLookup.@Nullable Rows<KO, VO> rows;
    private JoinSerdes.@Nullable Part<K> primaryKeys;
    private ReceivedKeys notified = ReceivedKeys.NONE;

    private RespondToSubscription(TableLookup<KO, VO> right, ForeignKeyRule<K, ?, KO, VO, ?> rule) {
        this.right = right;
        this.rule = rule;
    }

    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <K, KO, VO> ProcessorSupplier<@Nullable KO, Subscription, K, SubscriptionResponse<VO>> from(
            TableLookup<KO, VO> right, ForeignKeyRule<K, ?, KO, VO, ?> rule) {
        return () -> new RespondToSubscription<>(right, rule);
    }

    @Override
    public void init(ProcessorContext<K, SubscriptionResponse<VO>> context) {
        super.init(context);
        rows = right.open(context, TableLookup.Moment.FORWARDED);
        primaryKeys = rule.serdes().primaryKeys(context);
        notified = ReceivedKeys.in(OperatorNotes.of(context).rowMemoryOf(rule.notifier()));
    }

    @Override
    public void process(Record<@Nullable KO, Subscription> record) {
        if (OperatorNotes.of(context()).isReplay()
                || RowHash.RENEW.equals(record.value().rowHash())) {
            signal(record, RowHash.RENEW);
            return;
        }
        if (right.usesState() && CheckHeader.isOn(record)) {
            return; // a transformer with state must not run for a check
        }
        ValueAndTimestamp<VO> row = row(record.key());
        switch (record.value().request()) {
            case LEAVE -> {
                if (row != null && !rule.keepsUnmatched()) {
                    signal(record, RowHash.LEFT);
                }
            }
            case LEAVE_AND_CLEAR -> {
                if (row != null || Dialect.CURRENT.emitsRedundantForeignKeyResults() || hadRow(record.key())) {
                    respond(record, row, null);
                } else if (rule.hasStoredResults()) {
                    check(record);
                }
            }
            case TELL -> respond(record, row, ValueAndTimestamp.getValueOrNull(row));
            case TELL_IF_FOUND -> {
                if (row != null || hadRow(record.key())) {
                    respond(record, row, ValueAndTimestamp.getValueOrNull(row));
                } else if (rule.mayHaveFormerRows()) {
                    check(record);
                }
            }
        }
    }

    /** Returns whether former functions gave a right row that is missing now. A missing window may have expired instead. */
    private boolean hadRow(@Nullable KO key) {
        return key != null && !(key instanceof Windowed<?>) && notified.contains(key);
    }

    private void check(Record<@Nullable KO, Subscription> record) {
        CheckHeader.set(record, true);
        respond(record, null, null);
    }

    private void signal(Record<@Nullable KO, Subscription> record, RowHash signal) {
        Subscription old = record.value();
        respond(
                record.withValue(new Subscription(signal, old.request(), old.primaryKey(), old.partition())),
                null,
                null);
    }

    private @Nullable ValueAndTimestamp<VO> row(@Nullable KO key) {
        return key == null
                ? null
                : Objects.requireNonNull(rows, "rows of the right table").find(key);
    }

    private void respond(
            Record<@Nullable KO, Subscription> record, @Nullable ValueAndTimestamp<VO> row, @Nullable VO told) {
        Subscription subscription = record.value();
        K key = Objects.requireNonNull(primaryKeys, "serde of keys")
                .read(record.headers(), subscription.primaryKey().get());
        long timestamp = row == null ? record.timestamp() : Math.max(record.timestamp(), row.timestamp());
        SubscriptionResponse<VO> response =
                new SubscriptionResponse<>(subscription.rowHash(), told, subscription.partition());
        context().forward(new Record<>(key, response, timestamp, record.headers()));
    }

    @Override
    public void close() {
        TableLookup.Rows.closeIfOpen(rows);
    }
}
