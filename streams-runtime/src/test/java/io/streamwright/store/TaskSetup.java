package io.streamwright.store;

import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.spill.SpillBudget;
import io.streamwright.store.view.CurrentRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** Opens the stores of one task again and again, and plays the transaction around them. */
final class TaskSetup {
    static final TaskId TASK = new TaskId(0, 1);
    static final FlushLimits TINY_FLUSH_LIMITS = new FlushLimits(64 << 10, 16 << 10, 50, 0);

    private final Path directory;
    private final List<TaskStore> stores = new ArrayList<>();
    private FlushLimits flushLimits = FlushLimits.DEFAULT;
    private long memoryMaxBytes = 1 << 20;
    private SpillBudget spillBudget = SpillBudget.PROCESS;
    private TestContext context;
    Clock clock = Clock.system();

    /** Date of the record in work. */
    long timestamp = 7;

    /** Headers of the record in work. */
    Headers headers = new RecordHeaders();

    private final CurrentRecord recordInWork = new CurrentRecord() {
        @Override
        public long timestamp() {
            return timestamp;
        }

        @Override
        public Headers headers() {
            return headers;
        }
    };

    TaskSetup(Path directory) {
        this.directory = directory;
        this.context = TestContext.in(directory);
    }

    TaskSetup flushLimits(FlushLimits limits) {
        flushLimits = limits;
        return this;
    }

    TaskSetup memoryMaxBytes(long bytes) {
        memoryMaxBytes = bytes;
        return this;
    }

    /** Leaves room for only a few entries in memory. */
    TaskSetup evictingIf(boolean evicts) {
        return evicts ? memoryMaxBytes(2_000) : this;
    }

    TaskSetup spillBudget(SpillBudget budget) {
        spillBudget = budget;
        return this;
    }

    /** Returns an area that is not open, so that nothing spills. */
    static SpillArea noSpills() {
        return new SpillArea(TASK, Path.of("unused"), new SpillBudget(Long.MAX_VALUE));
    }

    TaskSetup context(TestContext newContext) {
        context = newContext;
        return this;
    }

    static KeyValueBytesStoreSupplier supplier(StoreLocation location, String name) {
        return location == StoreLocation.PERSISTENT
                ? Stores.persistentKeyValueStore(name)
                : Stores.inMemoryKeyValueStore(name);
    }

    static StoreBuilder<KeyValueStore<String, String>> strings(StoreLocation location, String name) {
        return Stores.keyValueStoreBuilder(supplier(location, name), Serdes.String(), Serdes.String());
    }

    static StoreBuilder<KeyValueStore<Bytes, byte[]>> bytes(StoreLocation location, String name) {
        return Stores.keyValueStoreBuilder(supplier(location, name), Serdes.Bytes(), Serdes.ByteArray());
    }

    static StoreBuilder<TimestampedKeyValueStore<String, String>> timestamped(StoreLocation location, String name) {
        return Stores.timestampedKeyValueStoreBuilder(supplier(location, name), Serdes.String(), Serdes.String());
    }

    static TopicPartition changelogOf(String store) {
        return new TopicPartition("app-" + store + "-changelog", TASK.partition());
    }

    TaskSetup logged(StoreBuilder<?> builder) {
        stores.add(new TaskStore(builder, Optional.of(changelogOf(builder.name())), true));
        return this;
    }

    TaskSetup with(TaskStore store) {
        stores.add(store);
        return this;
    }

    TaskStores open() {
        return TaskStores.open(new TaskStoresOptions(
                TASK, directory, stores, recordInWork, context, memoryMaxBytes, flushLimits, spillBudget, clock));
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // The test asks for what it has built.
    static <S> S store(TaskStores stores, String name) {
        return (S) stores.store(name);
    }

    /** Commits as the engine does, each changelog record taking one offset and the marker another. */
    static void commit(TaskStores stores) {
        Map<TopicPartition, Long> written = write(stores);
        stores.seal();
        stores.commit(written);
    }

    /** Writes the changes; returns the offsets after them. */
    static Map<TopicPartition, Long> write(TaskStores stores) {
        Map<TopicPartition, Long> next = new HashMap<>();
        Map<TopicPartition, String> names = new HashMap<>();
        stores.logged().forEach(store -> names.put(store.changelog().orElseThrow(), store.name()));
        stores.writeChanges((changelog, timestamp, key, value, headers) ->
                next.merge(changelog, stores.position(names.get(changelog)) + 2, (offset, _) -> offset + 1));
        return next;
    }
}
