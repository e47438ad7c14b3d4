package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.process.JavaProcess;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A killed task keeps exactly its committed state. */
@Tag("process")
final class KilledTaskTest {
    private static final int KILLS = LongRuns.choose(2, 6);
    private static final long SEED = 42;

    @TempDir
    private Path directory;

    @Test
    void killedTask_holdsACommittedPositionOfItsChangelog_andRestoresTheTailOnly() throws Exception {
        Random random = new Random(SEED);
        Map<String, Long> restoredBefore = new HashMap<>();
        for (int kill = 0; kill < KILLS; kill++) {
            // when
            JavaProcess.start(
                            directory.resolve("process"),
                            KilledTask.class,
                            directory.toString(),
                            Long.toString(random.nextLong()))
                    .killAfter(5 + random.nextInt(40));
            // then each store is at some committed position, no older than that of earlier runs
            ChangelogFiles changelogs = KilledTask.changelogs(directory);
            try (TaskStores stores = KilledTask.setup(directory).open()) {
                for (String store : KilledTask.STORES) {
                    long position = stores.position(store);
                    assertThat(position).isGreaterThanOrEqualTo(restoredBefore.getOrDefault(store, 0L));
                    assertThat(content(stores, store))
                            .as("store %s at offset %d after kill %d", store, position, kill)
                            .isEqualTo(replay(changelogs.of(store), position));
                }
                // and restoring the tail gives what restoring everything would
                changelogs.restore(stores);
                for (String store : KilledTask.STORES) {
                    assertThat(content(stores, store)).isEqualTo(replay(changelogs.of(store), Long.MAX_VALUE));
                    restoredBefore.put(store, stores.position(store));
                }
            }
        }
    }

    private static Map<String, String> content(TaskStores stores, String name) {
        Map<String, String> content = new TreeMap<>();
        KeyValueStore<String, String> store = TaskSetup.store(stores, name);
        try (KeyValueIterator<String, String> all = store.all()) {
            while (all.hasNext()) {
                KeyValue<String, String> entry = all.next();
                content.put(entry.key, entry.value);
            }
        }
        return content;
    }

    private static Map<String, String> replay(FileChangelog changelog, long endOffset) {
        Map<String, String> content = new HashMap<>();
        for (Optional<FileChangelog.Change> entry : changelog.entries(endOffset)) {
            entry.ifPresent(change -> {
                if (change.value() == null) {
                    content.remove(change.keyText());
                } else {
                    content.put(change.keyText(), change.valueText());
                }
            });
        }
        return content;
    }
}
