package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.kstream.Windowed;
import io.streamwright.process.JavaProcess;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.SessionStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.VersionedRecord;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a kill, session and versioned stores equal fresh stores restored to the same changelog offset. */
@Tag("process")
final class KilledHistoriesTest {
    private static final int KILLS = LongRuns.choose(2, 5);
    private static final long SEED = 44;

    @TempDir
    private Path directory;

    @Test
    void killedTask_holdsSessionsAndVersionsOfACommittedPosition() throws Exception {
        Random random = new Random(SEED);
        for (int kill = 0; kill < KILLS; kill++) {
            // when
            JavaProcess.start(
                            directory.resolve("process"),
                            KilledHistories.class,
                            directory.toString(),
                            Long.toString(random.nextLong()))
                    .killAfter(5 + random.nextInt(40));
            // then
            ChangelogFiles changelogs = KilledHistories.changelogs(directory);
            try (TaskStores killed = KilledHistories.setup(directory).open();
                    TaskStores fresh = KilledHistories.setup(directory.resolve("fresh " + kill))
                            .open()) {
                Map<String, Long> positions = Map.of(
                        KilledHistories.SESSIONS, killed.position(KilledHistories.SESSIONS),
                        KilledHistories.VERSIONS, killed.position(KilledHistories.VERSIONS));
                changelogs.restore(fresh, positions);
                assertThat(content(killed, changelogs))
                        .as("at %s after kill %d", positions, kill)
                        .isEqualTo(content(fresh, changelogs));
                // and restoring the tail gives what restoring everything does
                changelogs.restore(killed);
                changelogs.restore(fresh);
                assertThat(content(killed, changelogs)).isNotEmpty().isEqualTo(content(fresh, changelogs));
            }
        }
    }

    private static Map<String, String> content(TaskStores stores, ChangelogFiles changelogs) {
        Map<String, String> content = new TreeMap<>();
        SessionStore<String, String> sessions = TaskSetup.store(stores, KilledHistories.SESSIONS);
        for (int number = 0; number < KilledHistories.KEYS; number++) {
            try (KeyValueIterator<Windowed<String>, String> all = sessions.fetch("key " + number)) {
                while (all.hasNext()) {
                    KeyValue<Windowed<String>, String> entry = all.next();
                    content.put(entry.key.toString(), entry.value);
                }
            }
        }
        VersionedKeyValueStore<String, String> versions = TaskSetup.store(stores, KilledHistories.VERSIONS);
        List<Optional<FileChangelog.Change>> changes =
                changelogs.of(KilledHistories.VERSIONS).entries();
        for (Optional<FileChangelog.Change> change : changes) {
            change.ifPresent(written -> {
                VersionedRecord<String> found = versions.get(written.keyText(), written.timestamp());
                if (found != null) {
                    content.put(written.keyText() + "@" + written.timestamp(), found.toString());
                }
            });
        }
        return content;
    }
}
