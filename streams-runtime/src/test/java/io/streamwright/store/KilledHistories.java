package io.streamwright.store;

import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.SessionStore;
import io.streamwright.state.Stores;
import io.streamwright.state.VersionedKeyValueStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.serialization.Serdes;

/** The task that {@link KilledHistoriesTest} kills: it writes sessions, and versions of rows, until it dies. */
final class KilledHistories {
    static final String SESSIONS = "sessions";
    static final String VERSIONS = "versions";
    static final int KEYS = 50;
    private static final Duration RETENTION = Duration.ofMinutes(5);
    private static final int WRITES_PER_TRANSACTION = 300;
    private static final int LATEST_MS = 20_000;

    private KilledHistories() {}

    static TaskSetup setup(Path directory) {
        return new TaskSetup(directory.resolve("0_1"))
                .flushLimits(TaskSetup.TINY_FLUSH_LIMITS)
                .logged(Stores.sessionStoreBuilder(
                        Stores.persistentSessionStore(SESSIONS, RETENTION), Serdes.String(), Serdes.String()))
                .logged(Stores.versionedKeyValueStoreBuilder(
                        Stores.persistentVersionedKeyValueStore(VERSIONS, RETENTION),
                        Serdes.String(),
                        Serdes.String()));
    }

    static ChangelogFiles changelogs(Path directory) throws IOException {
        return ChangelogFiles.open(directory, List.of(SESSIONS, VERSIONS));
    }

    /** Arguments: directory, seed. Prints a line for each transaction. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        Random random = new Random(Long.parseLong(arguments[1]));
        ChangelogFiles changelogs = changelogs(directory);
        TaskStores stores = setup(directory).evictingIf(random.nextBoolean()).open();
        changelogs.restore(stores);
        long time = changelogs.of(VERSIONS).entries().size()
                * 100L; // resumes at or shortly before the killed process's position
        while (true) {
            boolean commits = random.nextInt(3) > 0;
            write(stores, random, commits ? "clean" : "dirty", time);
            changelogs.end(stores, commits);
            time += commits ? WRITES_PER_TRANSACTION * 50L : 0;
        }
    }

    private static void write(TaskStores stores, Random random, String text, long startMs) {
        SessionStore<String, String> sessions = TaskSetup.store(stores, SESSIONS);
        VersionedKeyValueStore<String, String> versions = TaskSetup.store(stores, VERSIONS);
        for (int i = 0; i < WRITES_PER_TRANSACTION; i++) {
            String key = "key " + random.nextInt(KEYS);
            String value = random.nextInt(5) == 0 ? null : text + " " + random.nextInt() + KilledTask.FILLER;
            long time = startMs + i * 50L + random.nextInt(LATEST_MS);
            if (random.nextBoolean()) {
                versions.put(key, value, time);
            } else {
                sessions.put(new Windowed<>(key, new SessionWindow(time, time + random.nextInt(1_000))), value);
            }
        }
    }
}
