package io.streamwright.change.deploy;

import com.google.common.hash.Hashing;
import io.streamwright.control.Note;
import io.streamwright.control.StoreRecord;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.Tables;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a store derives from, as its {@link StoreRecord} notes it.
 *
 * @param operators a hash of the kinds of table operators up to the store, whether they are materialized or not
 * @param stores those of the tables before it
 */
public record Ancestry(String operators, Set<String> stores) {
    private static final Note<String> OPERATORS = Note.ofText("operators");
    private static final Note<Set<String>> STORES = Note.ofSet("tables");

    /** Returns the ancestry of each table, by its node. */
    static Map<String, Ancestry> of(Tables tables) {
        Map<String, Ancestry> all = new HashMap<>();
        for (TableOperator table : tables.all()) {
            List<String> parents = table.parents().stream()
                    .map(parent -> Objects.requireNonNull(all.get(parent)).operators)
                    .toList();
            String operators = table.isBuffer() // it changes no row
                    ? parents.get(0)
                    : Hashing.farmHashFingerprint64()
                            .hashString(
                                    (table.isDerived() ? table.kind().name() : "") + parents, StandardCharsets.UTF_8)
                            .toString();
            all.put(
                    table.node(),
                    new Ancestry(
                            operators,
                            tables.before(table).stream()
                                    .filter(other -> !other.isBuffer())
                                    .flatMap(other -> other.store().stream())
                                    .collect(Collectors.toCollection(TreeSet::new))));
        }
        return all;
    }

    /** Returns the recorded ancestry; empty for a store of an earlier release, and one that no table feeds. */
    public static Optional<Ancestry> in(StoreRecord store) {
        return store.notes()
                .get(OPERATORS)
                .map(operators ->
                        new Ancestry(operators, store.notes().get(STORES).orElse(Set.of())));
    }

    /** Notes it in the records of the stores that are fed by tables. */
    static void addTo(Map<String, StoreRecord> records, Tables tables) {
        Map<String, Ancestry> all = of(tables);
        for (TableOperator table : tables.all()) {
            Ancestry own = Objects.requireNonNull(all.get(table.node()));
            table.store()
                    .filter(any -> table.isDerived())
                    .ifPresent(store -> records.computeIfPresent(
                            store,
                            (name, record) ->
                                    record.noting(OPERATORS, own.operators).noting(STORES, own.stores)));
        }
    }
}
