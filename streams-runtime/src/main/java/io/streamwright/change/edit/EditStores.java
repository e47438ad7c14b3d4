package io.streamwright.change.edit;

import io.streamwright.KeyValue;
import io.streamwright.bytes.HeapShare;
import io.streamwright.log.LogRecord;
import io.streamwright.state.KeyValueStore;
import io.streamwright.store.RowEdits;
import io.streamwright.task.TaskAccess;
import io.streamwright.topology.HeldResult;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Bytes;

/** The stores of {@link RowEdits} that a task has. Confined to the task's thread. */
final class EditStores {
    private static final int BATCH_ENTRIES = 64;
    private static final long BATCH_BYTES = HeapShare.ROW_BATCH.bytes();

    private final TaskAccess task;

    EditStores(TaskAccess task) {
        this.task = task;
    }

    /** Returns the entries for a table's store. */
    @SuppressWarnings("unchecked") // as RowEdits defines it
    KeyValueStore<Bytes, byte[]> of(String store) {
        return (KeyValueStore<Bytes, byte[]>) task.context().stores().store(RowEdits.storeOf(store));
    }

    /** Applies an entry as a unit of work, whose dead letter shows the row. */
    void runUnit(String node, String store, Bytes entry, LogRecord row, Runnable work) {
        task.nodes()
                .runUnit(
                        node,
                        List.of(RowEdits.storeOf(store), entry),
                        new HeldResult(
                                entry.get(), row.key(), row.value(), row.timestamp(), row.headers(), Optional.empty()),
                        work);
    }

    /** Takes as many entries as a task may keep on the heap. */
    static List<KeyValue<Bytes, byte[]>> nextBatch(Iterator<KeyValue<Bytes, byte[]>> entries) {
        List<KeyValue<Bytes, byte[]>> batch = new ArrayList<>();
        for (long bytes = 0; batch.size() < BATCH_ENTRIES && bytes < BATCH_BYTES && entries.hasNext(); ) {
            KeyValue<Bytes, byte[]> entry = entries.next();
            batch.add(entry);
            bytes += entry.key.get().length + entry.value.length;
        }
        return batch;
    }
}
