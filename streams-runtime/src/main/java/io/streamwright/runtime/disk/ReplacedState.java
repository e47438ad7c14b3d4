package io.streamwright.runtime.disk;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.deploy.RecordedIds;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Causes;
import io.streamwright.store.rocksdb.ClosedDatabase;
import io.streamwright.store.rocksdb.ClosedDatabase.Changelog;
import io.streamwright.store.snapshot.Snapshots;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the local copies of changelogs that a restore or reset has replaced, because they may hold erased keys.
 *
 * <p>A store that opens would notice the new changelog by itself. But it would only hide its former rows until a
 * compaction, and the stores of other tasks and earlier topologies never open.
 */
public final class ReplacedState {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacedState.class);

    private ReplacedState() {}

    /** Checks the stores of all tasks in a directory. Call it before any of them opens. */
    public static void delete(StateDirectory directory, EngineLog log, String applicationId) {
        Map<ClosedDatabase, Map<String, Changelog>> found = new HashMap<>();
        warningOfFailure(() -> directory
                .tasks()
                .forEach(task -> warningOfFailure(
                        () -> ClosedDatabase.allOf(task, directory.path().resolve(task.toString()))
                                .forEach(database -> found.put(database, database.changelogs())))));
        Set<Changelog> all = found.values().stream()
                .flatMap(stores -> stores.values().stream())
                // No command replaces a source topic, and its store may have rows that it has lost.
                .filter(changelog -> changelog.topic().startsWith(applicationId + "-")
                        && changelog.topic().endsWith("-changelog"))
                .collect(Collectors.toSet());
        Set<Changelog> replaced = all.isEmpty() ? Set.of() : replacedOf(all, log, applicationId);
        found.forEach((database, changelogs) -> warningOfFailure(() -> {
            Set<String> stores =
                    Maps.filterValues(changelogs, replaced::contains).keySet();
            if (!stores.isEmpty()) {
                database.delete(stores);
                LOG.info(
                        "stores {} in {} were deleted: their changelogs no longer have the same ids",
                        stores,
                        database.directory());
            }
        }));
        if (!replaced.isEmpty()) {
            Snapshots.discardTransfers(directory.path());
        }
    }

    /** A topic that is not listed may only be hidden, so it counts only if another shows that a command has run. */
    private static Set<Changelog> replacedOf(Set<Changelog> all, EngineLog log, String applicationId) {
        Set<String> listed = all.stream()
                .map(Changelog::topic)
                .filter(log.topics().names()::contains)
                .collect(Collectors.toSet());
        Map<String, Uuid> ids = listed.isEmpty() ? Map.of() : log.topics().topicIds(listed);
        Map<String, Uuid> recorded =
                ids.keySet().containsAll(listed) ? Map.of() : new RecordedIds(log, applicationId).read();
        Set<Changelog> unconfirmed = Sets.filter(
                all,
                changelog -> ids.containsKey(changelog.topic())
                        ? !changelog.id().equals(Uuid.ZERO_UUID)
                                && !changelog.id().equals(ids.get(changelog.topic()))
                        : !changelog.id().equals(recorded.get(changelog.topic())));
        return unconfirmed.stream().map(Changelog::topic).anyMatch(listed::contains) ? unconfirmed : Set.of();
    }

    /** State that is damaged or in use must stop only an instance that gets its task. */
    private static void warningOfFailure(Runnable step) {
        try {
            step.run();
        } catch (StreamsException e) {
            LOG.warn("local state may keep rows that a restore or reset has removed: {}", Causes.message(e));
        }
    }
}
