package io.streamwright.testing.oracle;

import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import java.time.Duration;
import java.util.Optional;

/**
 * Changes and deletes rows in a table's store: that of each record's key, and all of them in a punctuation. It emits the
 * difference that each write makes.
 */
final class RowWriter extends ContextualProcessor<String, Long, String, Long> {
    private static final Duration INTERVAL = Duration.ofMillis(400);

    private final View table;
    private TimestampedKeyValueStore<String, Long> store;

    RowWriter(View table) {
        this.table = table;
    }

    /** Returns what a value is replaced with, which then stays; null if its row is deleted. */
    static Long rewritten(long value) {
        if (value % 7 == 0) {
            return null;
        }
        return value % 7 == 2 ? value + 1 : value;
    }

    @Override
    public void init(ProcessorContext<String, Long> context) {
        super.init(context);
        store = context.getStateStore(table.store());
        context.schedule(INTERVAL, PunctuationType.WALL_CLOCK_TIME, nowMs -> {
            try (KeyValueIterator<String, ValueAndTimestamp<Long>> rows = store.all()) {
                rows.forEachRemaining(row -> rewrite(row.key, row.value));
            }
        });
    }

    @Override
    public void process(Record<String, Long> record) {
        if (record.value() % 2 == 0) {
            Optional.ofNullable(store.get(record.key())).ifPresent(row -> rewrite(record.key(), row));
        }
    }

    private void rewrite(String key, ValueAndTimestamp<Long> row) {
        Long value = rewritten(row.value());
        if (row.value().equals(value)) {
            return;
        }
        if (value == null) {
            store.delete(key);
        } else {
            store.put(key, ValueAndTimestamp.make(value, row.timestamp()));
        }
        context()
                .forward(new Record<>(
                        table.name() + " " + key, (value == null ? 0 : value) - row.value(), row.timestamp()));
    }
}
