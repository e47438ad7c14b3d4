package io.streamwright.testing.oracle;

import com.google.common.collect.Sets;
import io.streamwright.log.LogRecord;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.store.NoteStores;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.RememberingNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.Tables;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Knows for {@link ViewAudit} which notes a deployment may write. Those of an aggregation are beside the stores of the table that it groups, and those of a
 * processor that remembers its rows are beside the stores of its input. */
final class NoteAudit {
    private final SimulatedApp app;

    /** The changelogs with notes of aggregations that the last deployment has added, rebuilt, moved or removed. */
    private final Set<String> written = new HashSet<>();

    /** The other changelogs of contributions in those tasks, which look again for rows that have none. */
    private final Set<String> completed = new HashSet<>();

    /** By the store of each aggregation, and by a name for each processor that remembers its rows and each of its stores. */
    private Map<String, Place> places = Map.of();

    /**
     * The changelogs of some notes.
     *
     * @param stores those with which the notes are rebuilt
     * @param notesOfTask the names of all notes in that task
     */
    private record Place(String contributions, Optional<String> skips, Set<String> stores, Set<String> notesOfTask) {}

    NoteAudit(SimulatedApp app) {
        this.app = app;
    }

    /** Follows a deployment that may rebuild some stores. */
    void deployed(Set<String> rebuilt) {
        Map<String, Place> next = placesIn(app.blueprint());
        Set<String> changed = new HashSet<>();
        written.clear();
        completed.clear();
        for (String store : Sets.union(places.keySet(), next.keySet())) {
            Place before = places.get(store);
            Place now = next.get(store);
            boolean isFilled = before == null || (now != null && !Collections.disjoint(rebuilt, now.stores));
            if (isFilled || now == null || !now.contributions.equals(before.contributions)) {
                changed.add(store);
                Stream.concat(Stream.ofNullable(before), Stream.ofNullable(now))
                        .forEach(place -> written.add(place.contributions));
            }
            if (isFilled && now != null) {
                now.skips.ifPresent(written::add); // the selector can fail for a row of the fill
            }
        }
        next.forEach((store, now) -> {
            if (!Collections.disjoint(changed, now.notesOfTask)
                    || !now.notesOfTask.equals(places.get(store).notesOfTask)) {
                completed.add(now.contributions);
            }
        });
        places = next;
    }

    /** Runs a restart that is not the deployment's, and keeps what that deployment may write. */
    void unchangedBy(Runnable restart) {
        Set<String> formerlyWritten = Set.copyOf(written);
        Set<String> formerlyCompleted = Set.copyOf(completed);
        restart.run();
        written.addAll(formerlyWritten);
        completed.addAll(formerlyCompleted);
    }

    /** Returns whether the deployment accounts for the records that a topic has beyond a former count. */
    boolean explains(String topic, int count) {
        return written.contains(topic) || (completed.contains(topic) && onlyInserts(topic, count));
    }

    private boolean onlyInserts(String topic, int count) {
        List<LogRecord> records = app.committedRecords(topic);
        Set<ByteBuffer> keys = new HashSet<>();
        for (int index = 0; index < records.size(); index++) {
            LogRecord record = records.get(index);
            ByteBuffer key = ByteBuffer.wrap(record.key());
            if (record.value() == null) {
                keys.remove(key);
            }
            boolean isInserted = record.value() != null && keys.add(key);
            if (index >= count && !isInserted) {
                return false;
            }
        }
        return true;
    }

    private Map<String, Place> placesIn(Blueprint topology) {
        Map<String, Place> found = new HashMap<>();
        Tables tables = topology.tables();
        for (SubTopology part : topology.subTopologies()) {
            Set<String> names = new HashSet<>();
            for (TableOperator table : tables.all()) {
                if (table.kind() == Kind.AGGREGATION
                        && has(part, table.topics().orElseThrow().sender())) {
                    String store = table.store().orElseThrow();
                    List<String> before = storesFrom(tables.parentsOf(table).getFirst(), tables);
                    String skips = NoteStores.Kind.SKIPS.changelogOf(app.id(), before.getFirst());
                    names.add(store);
                    found.put(store, new Place(addedTo(before), Optional.of(skips), Set.of(store), names));
                }
            }
            for (RememberingNode node : tables.remembering()) {
                for (String store : has(part, node.node()) ? node.stores() : List.<String>of()) {
                    String changelog = addedTo(storesFrom(tables.ofNode(node.input()), tables));
                    String name = changelog + "/" + node.role() + "/" + store;
                    while (!names.add(name)) {
                        name += "+";
                    }
                    found.put(name, new Place(changelog, Optional.empty(), rebuiltWith(store, tables), names));
                }
            }
        }
        return found;
    }

    private String addedTo(List<String> stores) {
        return NoteStores.Kind.CONTRIBUTIONS.changelogOf(app.id(), stores.getLast());
    }

    /** The subscriptions of a foreign-key join are rebuilt with the first stores of its results. */
    private static Set<String> rebuiltWith(String store, Tables tables) {
        Stream<String> results = tables.ofStore(store).filter(table -> table.kind() == Kind.SUBSCRIPTIONS).stream()
                .flatMap(table -> tables.behind(table, next -> next.store().isEmpty()).stream())
                .flatMap(table -> table.store().stream());
        return Stream.concat(Stream.of(store), results).collect(Collectors.toSet());
    }

    private static boolean has(SubTopology part, String name) {
        return part.nodes().stream().anyMatch(node -> node.name().equals(name));
    }

    /** Returns the stores with the keys of a table, along the left sides of joins, the nearest first. */
    private static List<String> storesFrom(TableOperator table, Tables tables) {
        List<String> stores = new ArrayList<>();
        if (!table.isBuffer()) {
            table.store().ifPresent(stores::add);
        }
        if (table.isBuffer() || table.kind() == Kind.TRANSFORMATION || table.kind() == Kind.JOIN) {
            stores.addAll(storesFrom(tables.parentsOf(table).getFirst(), tables));
        }
        return stores;
    }
}
