package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.kstream.Windowed;
import io.streamwright.process.JavaProcess;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.WindowStore;
import io.streamwright.store.window.WindowKey;
import io.streamwright.testing.LongRuns;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A window store that is killed in the middle of anything keeps the windows and the time that were committed, and no others. */
@Tag("process")
final class KilledWindowsTest {
    private static final int KILLS = LongRuns.choose(2, 5);
    private static final long SEED = 43;

    @TempDir
    private Path directory;

    @Test
    void killedTask_holdsWindowsAndTimeOfACommittedPosition() throws Exception {
        Random random = new Random(SEED);
        for (int kill = 0; kill < KILLS; kill++) {
            // when
            JavaProcess.start(
                            directory.resolve("process"),
                            KilledWindows.class,
                            directory.toString(),
                            Long.toString(random.nextLong()))
                    .killAfter(5 + random.nextInt(40));
            // then
            ChangelogFiles changelogs = KilledWindows.changelogs(directory);
            FileChangelog changelog = changelogs.of(KilledWindows.STORE);
            try (TaskStores stores = KilledWindows.setup(directory).open()) {
                long position = stores.position(KilledWindows.STORE);
                assertThat(content(stores))
                        .as("windows at offset %d after kill %d", position, kill)
                        .isEqualTo(replay(changelog, position));
                // and restoring the tail gives what restoring everything would
                changelogs.restore(stores);
                Map<String, String> all = replay(changelog, Long.MAX_VALUE);
                assertThat(all).isNotEmpty();
                assertThat(content(stores)).isEqualTo(all);
            }
        }
    }

    private static Map<String, String> content(TaskStores stores) {
        Map<String, String> content = new TreeMap<>();
        WindowStore<String, String> store = TaskSetup.store(stores, KilledWindows.STORE);
        try (KeyValueIterator<Windowed<String>, String> all = store.all()) {
            while (all.hasNext()) {
                KeyValue<Windowed<String>, String> entry = all.next();
                byte[] key = entry.key.key().getBytes(StandardCharsets.UTF_8);
                content.put(hex(WindowKey.of(key, entry.key.window().start(), 0)), entry.value);
            }
        }
        return content;
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static Map<String, String> replay(FileChangelog changelog, long endOffset) {
        Map<String, String> content = new TreeMap<>();
        long observed = -1;
        for (Optional<FileChangelog.Change> entry : changelog.entries(endOffset)) {
            if (entry.isPresent()) {
                FileChangelog.Change change = entry.get();
                observed = Math.max(observed, WindowKey.startOf(change.key()));
                if (change.value() == null) {
                    content.remove(hex(change.key()));
                } else {
                    content.put(hex(change.key()), change.valueText());
                }
            }
        }
        long leftBehind = observed - KilledWindows.RETENTION_MS;
        content.keySet().removeIf(key -> startOf(key) <= leftBehind);
        return content;
    }

    private static long startOf(String key) {
        return WindowKey.startOf(HexFormat.of().parseHex(key));
    }
}
