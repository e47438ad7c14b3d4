package io.streamwright.store;

import io.streamwright.store.changelog.RestoreProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** The changelogs of a task that is killed, by store, and the transactions that it writes to them. */
final class ChangelogFiles {
    private final Map<String, FileChangelog> files = new LinkedHashMap<>();

    static ChangelogFiles open(Path directory, List<String> stores) throws IOException {
        ChangelogFiles all = new ChangelogFiles();
        for (String store : stores) {
            all.files.put(store, FileChangelog.open(directory.resolve(store)));
        }
        return all;
    }

    FileChangelog of(String store) {
        return files.get(store);
    }

    /** Restores the stores to the ends of their changelogs. */
    void restore(TaskStores stores) {
        restore(stores, Map.of());
    }

    /** Restores the stores, each up to its offset if one is given. */
    void restore(TaskStores stores, Map<String, Long> endOffsets) {
        FakeLog log = new FakeLog().recordsPerPoll(500);
        files.forEach((store, file) -> {
            FakeLog.Partition partition = log.partition(TaskSetup.changelogOf(store));
            file.entries(endOffsets.getOrDefault(store, Long.MAX_VALUE))
                    .forEach(entry -> entry.ifPresentOrElse(
                            change -> partition.record(change.key(), change.value(), change.timestamp()),
                            partition::invisible));
        });
        try (SingleRestore process = new SingleRestore(log, stores, RestoreProgress.NONE)) {
            while (!process.step()) {}
        }
    }

    /** Ends the stores' open transaction: here first, as on a log, then in the stores. */
    void end(TaskStores stores, boolean commits) throws IOException {
        Map<TopicPartition, List<FileChangelog.Change>> changes = new HashMap<>();
        stores.writeChanges((changelog, timestamp, key, value, headers) -> changes.computeIfAbsent(
                        changelog, any -> new ArrayList<>())
                .add(new FileChangelog.Change(key, value, timestamp)));
        stores.seal();
        Map<TopicPartition, Long> written = new HashMap<>();
        for (Map.Entry<String, FileChangelog> entry : files.entrySet()) {
            TopicPartition changelog = TaskSetup.changelogOf(entry.getKey());
            Optional<List<FileChangelog.Change>> ofStore = Optional.ofNullable(changes.get(changelog));
            if (ofStore.isPresent()) {
                written.put(changelog, entry.getValue().append(ofStore.get(), commits));
            }
        }
        if (commits) {
            stores.commit(written);
        } else {
            stores.rollback();
        }
        System.out.println(commits ? "committed" : "aborted");
    }
}
