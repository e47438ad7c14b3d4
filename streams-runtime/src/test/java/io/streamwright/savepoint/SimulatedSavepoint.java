package io.streamwright.savepoint;

import com.google.common.collect.Maps;
import io.streamwright.change.command.CommandTime;
import io.streamwright.migration.EarlierState;
import io.streamwright.migration.RecordedKinds;
import io.streamwright.topology.RowKind;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Creates a savepoint on a manual clock. */
public final class SimulatedSavepoint {
    private SimulatedSavepoint() {}

    public static Savepoint create(Savepoints command, Path directory, CommandTime time) {
        return command.create(directory, time);
    }

    /** Returns a savepoint as release c84da666 wrote it: without source rows, and without the newer notes on its stores. */
    public static Savepoint ofEarlierRelease(Savepoint savepoint) {
        return new Savepoint(
                savepoint.directory(),
                savepoint.manifest.withSourceRows(Map.of()).with(EarlierState.of(savepoint.manifest.state())));
    }

    /** Returns the kinds of the stores that have rows in a savepoint. */
    public static Set<RowKind> kindsOfRows(Savepoint savepoint) {
        Set<RowKind> kinds = EnumSet.noneOf(RowKind.class);
        Set<String> changelogs = topicsWithRows(savepoint, SavedTopic.Role.CHANGELOG);
        Maps.filterValues(
                        savepoint.manifest.descriptions(),
                        store -> store.isStore() && changelogs.contains(store.topic()))
                .forEach((name, store) -> kinds.add(RecordedKinds.of(name, store, List.of())));
        return kinds;
    }

    public static Set<String> unreadTopics(Savepoint savepoint) {
        return topicsWithRows(savepoint, SavedTopic.Role.REPARTITION);
    }

    private static Set<String> topicsWithRows(Savepoint savepoint, SavedTopic.Role role) {
        Set<String> names = new HashSet<>();
        for (SavedTopic topic : savepoint.manifest.topics(role)) {
            topic.partitions()
                    .forEach(partition -> partition.file().forEach(savepoint.directory(), record -> {
                        if (record.value() != null) {
                            names.add(topic.name());
                        }
                    }));
        }
        return names;
    }
}
