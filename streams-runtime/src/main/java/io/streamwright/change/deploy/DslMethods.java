package io.streamwright.change.deploy;

import io.streamwright.control.Note;
import io.streamwright.control.StoreRecord;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.CallSite;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.Tables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells operators of one kind apart by the methods that have created them, such as {@code join} and {@code leftJoin}. Immutable. */
final class DslMethods {
    private static final Note<List<String>> NOTE = Note.ofList("methods");
    private static final Set<String> PASSING_RECORDS_ON = Set.of("peek", "repartition", "suppress", "writeTo");

    private final Tables tables;
    private final Map<String, CallSite> callSites = new HashMap<>();

    DslMethods(Blueprint topology) {
        this.tables = topology.tables();
        topology.subTopologies().forEach(part -> callSites.putAll(part.callSites()));
    }

    Optional<String> ofNode(String node) {
        return Optional.ofNullable(callSites.get(node)).map(CallSite::method);
    }

    /** Leaves out the nodes that change no record. */
    List<String> of(Stream<String> nodes) {
        return nodes.flatMap(node -> ofNode(node).stream())
                .filter(method -> !PASSING_RECORDS_ON.contains(method))
                .sorted()
                .toList();
    }

    List<String> ofDerived(Stream<TableOperator> operators) {
        return of(operators.filter(TableOperator::isDerived).map(TableOperator::node));
    }

    /** Notes for each derived store the methods that have led to its rows. */
    void addTo(Map<String, StoreRecord> records) {
        for (TableOperator table : tables.all()) {
            table.store()
                    .filter(any -> table.isDerived())
                    .ifPresent(store -> records.computeIfPresent(
                            store,
                            (name, record) -> record.noting(
                                    NOTE, ofDerived(Stream.concat(Stream.of(table), tables.before(table).stream())))));
        }
    }

    /** Returns false for a record of an earlier release, which has no such note. */
    static boolean differ(@Nullable StoreRecord before, @Nullable StoreRecord now) {
        return before != null
                && now != null
                && before.notes().get(NOTE).isPresent()
                && !Objects.equals(before.notes().get(NOTE), now.notes().get(NOTE));
    }
}
