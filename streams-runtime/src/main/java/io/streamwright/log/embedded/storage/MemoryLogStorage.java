package io.streamwright.log.embedded.storage;

import io.streamwright.log.embedded.batch.RecordBatch;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the log on the heap, for tests and for applications that need no persistence.
 *
 * <p>Thread-safe. Each batch is looked up under the monitor that writes hold, so no reader sees a range half
 * replaced. Data survives {@link #close}, so a log can be reopened on the same object.
 */
public final class MemoryLogStorage implements LogStorage {
    private final String name;
    private final Map<StateTable, ConcurrentNavigableMap<String, byte[]>> tables = new ConcurrentHashMap<>();
    private final Map<PartitionKey, ConcurrentNavigableMap<Long, RecordBatch>> batches = new ConcurrentHashMap<>();

    /** Creates an empty storage; the name appears in messages. */
    public MemoryLogStorage(String name) {
        this.name = name;
    }

    @Override
    public String location() {
        return "memory:" + name;
    }

    @Override
    public synchronized void write(StorageWrite write, boolean sync) {
        write.replay(new StorageWrite.Sink<RuntimeException>() {
            @Override
            public void append(PartitionKey partition, RecordBatch batch) {
                batchesOf(partition).put(batch.baseOffset(), batch);
            }

            @Override
            public void put(StateTable table, String key, byte @Nullable [] value) {
                if (value == null) {
                    entriesOf(table).remove(key);
                } else {
                    entriesOf(table).put(key, value);
                }
            }

            @Override
            public void dropBatches(PartitionKey partition, long startOffset, long endOffset) {
                batchesOf(partition).subMap(startOffset, endOffset).clear();
            }
        });
    }

    private ConcurrentNavigableMap<Long, RecordBatch> batchesOf(PartitionKey partition) {
        return batches.computeIfAbsent(partition, _ -> new ConcurrentSkipListMap<>());
    }

    private ConcurrentNavigableMap<String, byte[]> entriesOf(StateTable table) {
        return tables.computeIfAbsent(table, _ -> new ConcurrentSkipListMap<>());
    }

    @Override
    public void recover() {
        // Writes to the heap do not fail halfway.
    }

    @Override
    public void forEach(StateTable table, BiConsumer<String, byte[]> entries) {
        entriesOf(table).forEach(entries);
    }

    @Override
    public void readBatches(PartitionKey partition, long fromOffset, Predicate<RecordBatch> consumer) {
        RecordBatch batch = firstFrom(partition, fromOffset);
        while (batch != null && consumer.test(batch)) {
            batch = firstFrom(partition, batch.nextOffset());
        }
    }

    private synchronized @Nullable RecordBatch firstFrom(PartitionKey partition, long offset) {
        Map.Entry<Long, RecordBatch> entry = batchesOf(partition).floorEntry(offset);
        if (entry == null || entry.getValue().nextOffset() <= offset) {
            entry = batchesOf(partition).higherEntry(offset);
        }
        return entry == null ? null : entry.getValue();
    }

    @Override
    public boolean maintain(boolean urgentOnly) {
        return false;
    }

    @Override
    public Optional<String> logId() {
        return Optional.empty();
    }

    @Override
    public void backup(Path target) {
        throw new UnsupportedOperationException(location() + " is not in a directory and cannot be backed up");
    }

    @Override
    public void close() {
        // The data is kept so that the log can be reopened.
    }
}
