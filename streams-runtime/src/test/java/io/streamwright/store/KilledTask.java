package io.streamwright.store;

import io.streamwright.state.KeyValueStore;
import io.streamwright.state.spec.StoreLocation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/** The task that {@link KilledTaskTest} kills: a process that commits and aborts transactions until it dies. */
final class KilledTask {
    static final List<String> STORES = List.of("first", "second");
    /** Fits the buffers a hundred times, so that RocksDB flushes in the middle of everything. */
    static final String FILLER = "x".repeat(400);

    static final int KEYS = 2_000;
    private static final int WRITES_PER_TRANSACTION = 300;

    private KilledTask() {}

    static TaskSetup setup(Path directory) {
        TaskSetup setup = new TaskSetup(directory.resolve("0_1")).flushLimits(TaskSetup.TINY_FLUSH_LIMITS);
        STORES.forEach(store -> setup.logged(TaskSetup.strings(StoreLocation.PERSISTENT, store)));
        return setup;
    }

    static ChangelogFiles changelogs(Path directory) throws IOException {
        return ChangelogFiles.open(directory, STORES);
    }

    /** Arguments: directory, seed. Prints a line for each transaction. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        Random random = new Random(Long.parseLong(arguments[1]));
        ChangelogFiles changelogs = changelogs(directory);
        TaskStores stores = setup(directory).evictingIf(random.nextBoolean()).open();
        changelogs.restore(stores);
        while (true) {
            boolean commits = random.nextInt(3) > 0;
            write(stores, random, commits ? "clean" : "dirty");
            changelogs.end(stores, commits);
        }
    }

    private static void write(TaskStores stores, Random random, String value) {
        for (int i = 0; i < WRITES_PER_TRANSACTION; i++) {
            KeyValueStore<String, String> store = TaskSetup.store(stores, STORES.get(random.nextInt(STORES.size())));
            String key = "key " + random.nextInt(KEYS);
            if (random.nextInt(5) == 0) {
                store.delete(key);
            } else {
                store.put(key, value + " " + random.nextInt() + FILLER);
            }
        }
    }
}
