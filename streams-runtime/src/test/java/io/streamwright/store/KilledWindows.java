package io.streamwright.store;

import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.serialization.Serdes;

/** The task that {@link KilledWindowsTest} kills: it writes windows, lets time pass, commits and aborts until it dies. */
final class KilledWindows {
    static final String STORE = "windows";
    static final long RETENTION_MS = 300_000;
    private static final int WRITES_PER_TRANSACTION = 300;
    private static final int KEYS = 50;
    private static final int LATEST_MS = 20_000;

    private KilledWindows() {}

    static TaskSetup setup(Path directory) {
        return new TaskSetup(directory.resolve("0_1"))
                .flushLimits(TaskSetup.TINY_FLUSH_LIMITS)
                .logged(Stores.windowStoreBuilder(
                        Stores.persistentWindowStore(
                                STORE, Duration.ofMillis(RETENTION_MS), Duration.ofSeconds(1), false),
                        Serdes.String(),
                        Serdes.String()));
    }

    static ChangelogFiles changelogs(Path directory) throws IOException {
        return ChangelogFiles.open(directory, List.of(STORE));
    }

    /** Arguments: directory, seed. Prints a line for each transaction. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        Random random = new Random(Long.parseLong(arguments[1]));
        ChangelogFiles changelogs = changelogs(directory);
        TaskStores stores = setup(directory).evictingIf(random.nextBoolean()).open();
        changelogs.restore(stores);
        WindowStore<String, String> store = TaskSetup.store(stores, STORE);
        long time = changelogs.of(STORE).entries().size()
                * 100L; // resumes at or shortly before the killed process's position
        while (true) {
            boolean commits = random.nextInt(3) > 0;
            for (int i = 0; i < WRITES_PER_TRANSACTION; i++) {
                String value = random.nextInt(5) == 0 ? null : (commits ? "clean" : "dirty") + KilledTask.FILLER;
                store.put("key " + random.nextInt(KEYS), value, time + random.nextInt(LATEST_MS));
                time += commits ? 100 : 500; // an aborted transaction had left more behind
            }
            changelogs.end(stores, commits);
            if (!commits) {
                time -= WRITES_PER_TRANSACTION * 500L;
            }
        }
    }
}
