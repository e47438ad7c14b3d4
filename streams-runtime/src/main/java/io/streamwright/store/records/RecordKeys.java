package io.streamwright.store.records;

import io.streamwright.log.LogRecord;
import io.streamwright.store.StoreKeys;
import io.streamwright.store.StoreWrite;
import io.streamwright.store.TransactionalStore;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.view.StoreBytes;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the entries of a stream-table join's buffer and changelog records. The entry with the buffer's
 * stream time and sequence counter ({@link RecordClock}) is not logged.
 */
public final class RecordKeys implements StoreKeys {

    private RecordKeys() {}

    /**
     * Returns the converter between a join buffer's entries and its changelog records, after checking that any data in
     * {@code store} is that of a join buffer.
     *
     * @throws StoreInvariantException if the data was written by another type of store
     */
    public static RecordKeys in(StoreBytes store, String name) {
        if (store.get(RecordClock.KEY) == null && store.nearest(KeyRange.ALL, true) != null) {
            throw new StoreInvariantException(
                    "store " + name + " was written by a topology in which it was not a buffer of a join: give"
                            + " the join another name, or reset the application");
        }
        return new RecordKeys();
    }

    @Override
    public byte @Nullable [] changelogKey(StoreWrite write) {
        return Bytes.wrap(write.key()).equals(RecordClock.KEY) ? null : write.key();
    }

    @Override
    public Function<Bytes, byte @Nullable []> rowKeys(TransactionalStore store) {
        return stored -> stored.equals(RecordClock.KEY) ? null : stored.get();
    }

    @Override
    public String format() {
        return "records";
    }

    @Override
    public StoreUpdate restoring(
            TransactionalStore store, List<LogRecord> records, ValueLayout values, StoreUpdate update) {
        return new StoreUpdate(update.store(), update.position(), receiver -> {
            RecordClock clock = RecordClock.of(store.committedValue(RecordClock.KEY));
            for (LogRecord record : records) {
                byte[] place = record.key();
                if (place != null) {
                    receiver.accept(Bytes.wrap(place), record.value());
                    clock = clock.at(RecordPlace.timestampOf(place))
                            .withSequence(Math.max(clock.sequence(), RecordPlace.sequenceOf(place)));
                }
            }
            receiver.accept(RecordClock.KEY, clock.toBytes());
        });
    }
}
