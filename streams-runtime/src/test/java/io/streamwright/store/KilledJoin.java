package io.streamwright.store;

import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreLocation;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serdes;

/** The task that {@link KilledJoinTest} kills. Its two sides get so many new rows that they reach RocksDB as files. */
final class KilledJoin {
    static final List<String> SIDES = List.of("left", "right");

    /** It has no changelog, and holds the value of the newest rows. */
    static final String COUNT = "count";

    static final int ROWS_PER_TRANSACTION = 3_000;

    private KilledJoin() {}

    static TaskSetup setup(Path directory) {
        TaskSetup setup = new TaskSetup(directory.resolve("0_1")).flushLimits(TaskSetup.TINY_FLUSH_LIMITS);
        SIDES.forEach(side -> setup.logged(Stores.windowStoreBuilder(
                Stores.persistentWindowStore(side, Duration.ofDays(1), Duration.ofSeconds(1), true),
                Serdes.Integer(),
                Serdes.Long())));
        return setup.with(new TaskStore(TaskSetup.strings(StoreLocation.PERSISTENT, COUNT), Optional.empty(), false));
    }

    static long transactions(TaskStores stores) {
        String count =
                TaskSetup.<KeyValueStore<String, String>>store(stores, COUNT).get(COUNT);
        return count == null ? 0 : Long.parseLong(count);
    }

    /** Takes the directory. Prints a line for each transaction. */
    public static void main(String[] arguments) {
        TaskStores stores = setup(Path.of(arguments[0])).open();
        for (long number = transactions(stores) + 1; ; number++) {
            for (String side : SIDES) {
                WindowStore<Integer, Long> rows = TaskSetup.store(stores, side);
                for (int key = 0; key < ROWS_PER_TRANSACTION; key++) {
                    rows.put(key, number, number);
                }
            }
            TaskSetup.<KeyValueStore<String, String>>store(stores, COUNT).put(COUNT, Long.toString(number));
            TaskSetup.commit(stores);
            System.out.println(number);
        }
    }
}
