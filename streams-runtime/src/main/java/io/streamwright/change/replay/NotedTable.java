package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreContent;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.TableRows;
import io.streamwright.topology.Tables;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A table, as far as the {@link RowNotes} of a node that reads it must know it. Immutable.
 *
 * @param reader that node
 * @param owner the store that serializes its keys, and beside which the notes are. It is the first store with those keys, so
 *     that those behind it can come and go
 * @param losesRowsSilently whether a row can go while the reader gets neither an update nor a check
 */
record NotedTable(String reader, TableRows rows, String owner, boolean losesRowsSilently) {
    /** Returns empty if the table never updates a row. */
    static Optional<NotedTable> of(String reader, TableOperator input, TableRows rows, Blueprint topology) {
        Tables tables = topology.tables();
        List<TableOperator> line = Stream.iterate(
                        Optional.of(input),
                        Optional::isPresent,
                        table -> table.filter(NotedTable::keepsKeys)
                                .map(own -> tables.parentsOf(own).getFirst()))
                .flatMap(Optional::stream)
                .toList();
        if (line.stream()
                .takeWhile(table -> table.kind() != Kind.JOIN)
                .anyMatch(table -> emitsEachRowOnce(table, topology))) {
            return Optional.empty();
        }
        String owner = line.reversed().stream()
                .filter(table -> !table.isBuffer())
                .flatMap(table -> table.store().stream())
                .findFirst()
                .orElse(rows.keyStores().getFirst());
        boolean hasWindows = rows.keyStores().stream()
                .anyMatch(store -> contentOf(store, topology).windows().isPresent());
        return Optional.of(new NotedTable(reader, rows, owner, hasWindows || rows.usesState()));
    }

    private static boolean keepsKeys(TableOperator table) {
        return table.kind() == Kind.TRANSFORMATION || table.kind() == Kind.JOIN || table.isBuffer();
    }

    private static boolean emitsEachRowOnce(TableOperator table, Blueprint topology) {
        return table.kind() == Kind.FINAL_RESULTS
                || table.store()
                        .filter(store -> contentOf(store, topology).emitsOnClose())
                        .isPresent();
    }

    private static StoreContent contentOf(String store, Blueprint topology) {
        return requireNonNull(topology.stores().get(store)).content();
    }
}
