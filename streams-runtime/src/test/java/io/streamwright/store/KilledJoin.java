package io.streamwright.store;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;

import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.StoreLocation;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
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

    private static final int TRANSACTIONS_UNTIL_FILES = 7;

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

    /** Takes the directory. After some transactions, prints a line for each file that RocksDB creates or deletes. */
    public static void main(String[] arguments) {
        Path directory = Path.of(arguments[0]);
        TaskStores stores = setup(directory).open();
        long first = transactions(stores) + 1;
        for (long number = first; ; number++) {
            if (number == first + TRANSACTIONS_UNTIL_FILES) {
                var watcher = new Thread(() -> printChanges(directory.resolve("0_1/rocksdb")));
                watcher.setDaemon(true);
                watcher.start();
            }
            for (String side : SIDES) {
                WindowStore<Integer, Long> rows = TaskSetup.store(stores, side);
                for (int key = 0; key < ROWS_PER_TRANSACTION; key++) {
                    rows.put(key, number, number);
                }
            }
            TaskSetup.<KeyValueStore<String, String>>store(stores, COUNT).put(COUNT, Long.toString(number));
            TaskSetup.commit(stores);
        }
    }

    private static void printChanges(Path database) {
        try (WatchService watcher = database.getFileSystem().newWatchService()) {
            WatchKey files = database.register(watcher, ENTRY_CREATE, ENTRY_DELETE);
            while (files.reset()) {
                watcher.take().pollEvents().forEach(change -> System.out.println(change.context()));
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
