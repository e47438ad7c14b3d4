package io.streamwright.dsl.operator.join;

import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.ReceivedKeys;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.OperatorNotes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One side of a table-table join: joins each update of its table with the other table's row for the same key.
 *
 * <p>An out-of-order update of a versioned table has no result (KIP-914). A result has the larger of both timestamps
 * and the headers of the update. If both sides derive from the same table, updates are forwarded to {@link
 * JoinSharedTable}, which joins them.
 *
 * <p>Confined to the task's thread.
 */
public final class JoinTables extends ContextualProcessor<Object, Change<Object>, Object, Object>
        implements EmitOnCommit {
    private final Rule rule;
    private final boolean isLeft;
    private final TableLookup<Object, Object> other;
    private final WindowRetention retention;
    private TableLookup.@Nullable Rows<Object, Object> others;
    private ReceivedKeys received = ReceivedKeys.NONE;

    private JoinTables(Rule rule, boolean isLeft, TableLookup<Object, Object> other, WindowRetention retention) {
        this.rule = rule;
        this.isLeft = isLeft;
        this.other = other;
        this.retention = retention;
    }

    /** Returns the supplier of the processor that joins one table's updates with rows of the other. */
    public static ProcessorSupplier<Object, Change<Object>, Object, Object> side(
            Rule rule, boolean isLeft, TableLookup<Object, Object> other, WindowRetention retention) {
        return () -> new JoinTables(rule, isLeft, other, retention);
    }

    @Override
    public void init(ProcessorContext<Object, Object> context) {
        super.init(context);
        others = other.open(context, TableLookup.Moment.FORWARDED);
        received = ReceivedKeys.in(OperatorNotes.of(context).rowMemory());
        retention.update(context);
    }

    @Override
    public void process(Record<Object, Change<Object>> record) {
        Record<Object, Change<Object>> update = received.take(record);
        if (!update.value().latest()) {
            DroppedRecords.intended(context(), DropReason.SUPERSEDED);
        } else if (!rule.sharedTables.isEmpty()) {
            context().forward(update.withValue(new JoinSharedTable.SideUpdate(this, update)));
        } else {
            Record<Object, Change<Object>> result = join(update);
            if (result != null) {
                context().forward(result);
            }
        }
    }

    boolean isLeft() {
        return isLeft;
    }

    /** Joins an update with the other table's row. Returns null or a check if no join result needs to be written or deleted. */
    @Nullable
    Record<Object, Change<Object>> join(Record<Object, Change<Object>> update) {
        Change<Object> change = update.value();
        if (change.isCheck()
                && change.newValue() == null
                && !(isLeft ? rule.type.keepsRight() : rule.type.keepsLeft())) {
            return update;
        }
        if (change.isCheck() && other.usesState()) {
            return null;
        }
        ValueAndTimestamp<Object> row =
                Objects.requireNonNull(others, "rows of a join's other table").find(update.key());
        boolean keepsOwn = isLeft ? rule.type.keepsLeft() : rule.type.keepsRight();
        if (row == null && (!keepsOwn || (change.newValue() == null && change.oldValue() == null))) {
            return rule.takesChecks && (change.newValue() == null || rule.hasComputedSide)
                    ? update.withValue(Change.check(null))
                    : null;
        }
        Object found = ValueAndTimestamp.getValueOrNull(row);
        Change<Object> unchanged = new Change<>(found, found);
        long timestamp = row == null ? update.timestamp() : Math.max(update.timestamp(), row.timestamp());
        return new Record<>(
                update.key(),
                isLeft ? rule.result(change, unchanged) : rule.result(unchanged, change),
                timestamp,
                update.headers());
    }

    @Override
    public void emitPending() {
        retention.update(context());
    }

    @Override
    public void close() {
        TableLookup.Rows.closeIfOpen(others);
    }

    /**
     * The definition of a join, common to its processors.
     *
     * @param type which rows have results
     * @param joiner computes the results
     * @param sendsOldValues whether a downstream operator needs old results
     * @param takesChecks whether the results reach a store or an aggregation
     * @param hasComputedSide whether a function decides if one of the tables has a row
     * @param sharedTables the nodes whose updates reach both sides, upstream first
     */
    public record Rule(
            JoinType type,
            ValueJoiner<@Nullable Object, @Nullable Object, @Nullable Object> joiner,
            boolean sendsOldValues,
            boolean takesChecks,
            boolean hasComputedSide,
            List<String> sharedTables) {
        Change<Object> result(Change<Object> left, Change<Object> right) {
            Object newValue = type.<Object, Object, Object>result(joiner, left.newValue(), right.newValue());
            if (left.isCheck() || right.isCheck()) {
                return Change.check(newValue);
            }
            Object oldValue = sendsOldValues
                    ? type.<Object, Object, Object>result(joiner, left.oldValue(), right.oldValue())
                    : null;
            return new Change<>(newValue, oldValue);
        }
    }
}
