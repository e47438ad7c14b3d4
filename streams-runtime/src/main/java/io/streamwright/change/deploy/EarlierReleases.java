package io.streamwright.change.deploy;

import io.streamwright.change.input.InputReaders;
import io.streamwright.control.GeneratedNames;
import io.streamwright.control.Note;
import io.streamwright.control.Notes;
import io.streamwright.control.StateDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads and writes what releases without an {@link OperatorGraph} know about a store's operator: digests in the store's description.
 *
 * <p>Release 049d7639 has all of them, and earlier ones only some. They are still written, because they are all that is left of an operator
 * that the graph lacks: that of an orphan, or any after two starts have mixed their pages.
 */
final class EarlierReleases {
    private static final Note<String> KINDS = Note.ofText("operators");
    private static final Note<Set<String>> STORES = Note.ofSet("tables");
    private static final Note<List<String>> METHODS = Note.ofList("methods");
    private static final Note<String> STRUCTURE = Note.ofText("surroundings");

    private EarlierReleases() {}

    /** Returns an operator whose other parts are unknown. */
    static StoreOperator operatorOf(String store, StateDescription record) {
        Notes notes = record.notes();
        return new StoreOperator(
                store,
                record,
                GeneratedNames.isGenerated(store),
                Optional.empty(),
                notes.get(STRUCTURE),
                notes.get(KINDS)
                        .map(kinds -> new Derivation(kinds, notes.get(STORES).orElse(Set.of()), notes.get(METHODS))));
    }

    /** Returns the operator that a store of the starting topology is taken to have had, if Kafka Streams or the first release has left no record. */
    static StoreOperator unrecorded(StoreOperator present) {
        return new StoreOperator(
                present.store(),
                present.record(),
                present.isUnnamed(),
                Optional.empty(),
                Optional.empty(),
                present.derivation());
    }

    /** Returns whether the lack of a recorded derivation can have another reason than that no table feeds the store. */
    static boolean mayLackDerivations(Map<String, StateDescription> records) {
        return InputReaders.areOfEarlierRelease(records);
    }

    /** Returns the description of an operator's store, with the digests. */
    static StateDescription describe(StoreOperator operator) {
        StateDescription record = GeneratedNames.isGenerated(operator.store())
                ? operator.record().noting(STRUCTURE, operator.structure().orElseThrow())
                : operator.record();
        return operator.derivation()
                .map(own -> record.noting(KINDS, own.kinds())
                        .noting(STORES, own.stores())
                        .noting(METHODS, own.methods().orElseThrow()))
                .orElse(record);
    }
}
