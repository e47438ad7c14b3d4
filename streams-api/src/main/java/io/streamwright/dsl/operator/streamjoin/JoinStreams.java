package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.Clocks;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.TableStores;
import io.streamwright.dsl.operator.window.StreamTime;
import io.streamwright.kstream.ValueJoinerWithKey;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.WindowStoreIterator;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.Undoable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One side of a stream-stream join: joins each record with the matching records in the other side's window store.
 *
 * <p>Stream time is the highest timestamp in both stores, so dropped records do not advance it and it survives a
 * restart. A record first emits the unmatched results of the windows that it closes. Then it is joined with every
 * stored match, as in an inner join, even one whose unmatched result was emitted already.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the keys
 * @param <V1> the values of the left stream
 * @param <V2> the values of the right stream
 * @param <V> the values of this side
 * @param <VOther> the values of the other side
 * @param <VOut> the results
 */
final class JoinStreams<K, V1, V2, V, VOther, VOut extends @Nullable Object>
        extends ContextualProcessor<@Nullable K, @Nullable V, @Nullable K, VOut> implements Undoable {
    private static final Logger logger = LoggerFactory.getLogger(JoinStreams.class);

    private final StreamJoinWork<K, V1, V2, VOut> work;
    private final JoinBounds bounds;
    private final JoinSide side;
    private final ValueJoinerWithKey<@Nullable K, @Nullable V, @Nullable VOther, VOut> joiner;
    private @Nullable Opened<K, V1, V2, VOther> opened;

    /** Creates the processor of one side. The joiner takes this side's value first. */
    JoinStreams(
            StreamJoinWork<K, V1, V2, VOut> work,
            JoinSide side,
            ValueJoinerWithKey<@Nullable K, @Nullable V, @Nullable VOther, VOut> joiner) {
        this.work = work;
        this.bounds = work.bounds();
        this.side = side;
        this.joiner = joiner;
    }

    @Override
    public void init(ProcessorContext<@Nullable K, VOut> context) {
        super.init(context);
        PendingStore<K, V1, V2> pending = work.pending();
        KeptRecords<K, VOther> others = KeptRecords.in(context, work.store(side.opposite()));
        if (pending == null) {
            opened = new Opened<>(others, null);
            return;
        }
        long observedMs =
                Math.max(StreamTime.in(others.store()), StreamTime.in(TableStores.upstream(context, work.store(side))));
        OperatorClock clock = Clocks.open(
                context,
                pending.name(),
                observedMs,
                timeMs ->
                        Math.min(bounds.firstOpenMs(JoinSide.LEFT, timeMs), bounds.firstOpenMs(JoinSide.RIGHT, timeMs)),
                this::emitUnmatched);
        PendingRecords<K, V1, V2> unmatched = PendingRecords.open(context, pending, bounds, clock, observedMs);
        clock.holdsResultsUntil(unmatched::dueMs);
        opened = new Opened<>(others, unmatched);
    }

    private void emitUnmatched() {
        if (opened != null && opened.pending != null) {
            opened.pending.takeClosed(OperatorNotes.of(context()), this::forwardUnmatched);
        }
    }

    @Override
    public void process(Record<@Nullable K, @Nullable V> record) {
        K key = record.key();
        V value = record.value();
        if (value == null || (key == null && !bounds.keeps(side))) {
            DroppedRecords.report(logger, context(), "a record that is joined with a stream needs a key and a value");
            return;
        }
        if (key == null) {
            context().forward(record.withValue(joiner.apply(null, value, null)));
            return;
        }
        Opened<K, V1, V2, VOther> stores = Objects.requireNonNull(opened, "stores of a join");

        if (stores.pending != null) {
            stores.pending.clock().observe(record.timestamp());
            emitUnmatched();
        }
        boolean isMatched = forwardMatches(record, key, value, stores);
        if (!isMatched) {
            OperatorNotes.of(context()).missed(work.store(side.opposite()), key);
        }
        if (isMatched || !bounds.keeps(side)) {
            return;
        }
        if (stores.pending != null
                && bounds.closeMs(side, record.timestamp())
                        >= stores.pending.clock().timeMs()) {
            stores.pending.add(side, key, value, record.timestamp());
        } else {
            context().forward(record.withValue(joiner.apply(key, value, null)));
        }
    }

    private void forwardUnmatched(K key, @Nullable V1 left, @Nullable V2 right, long timestamp) {
        context().forward(new Record<>(key, work.joiner().apply(key, left, right), timestamp));
    }

    private boolean forwardMatches(
            Record<@Nullable K, @Nullable V> record, K key, V value, Opened<K, V1, V2, VOther> stores) {
        JoinSide opposite = side.opposite();
        long fromMs = bounds.fromMs(side, record.timestamp());

        boolean isMatched = false;
        try (WindowStoreIterator<VOther> others =
                stores.others.find(key, fromMs, bounds.toMs(side, record.timestamp()))) {
            while (others.hasNext()) {
                KeyValue<Long, VOther> other = others.next();
                isMatched = true;
                if (stores.pending != null && bounds.keeps(opposite)) {
                    stores.pending.remove(opposite, key, other.key);
                }
                VOut result = joiner.apply(key, value, other.value);
                long timestamp = Math.max(record.timestamp(), other.key);
                context().forward(record.withTimestamp(timestamp).withValue(result));
            }
        }
        return isMatched;
    }

    /**
     * The stores of an initialized processor.
     *
     * @param others the records of the opposite side
     * @param pending the unmatched records; null for an inner join
     */
    private record Opened<K, V1, V2, VOther>(
            KeptRecords<K, VOther> others, @Nullable PendingRecords<K, V1, V2> pending) {}
}
