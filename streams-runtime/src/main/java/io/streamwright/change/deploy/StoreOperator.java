package io.streamwright.change.deploy;

import com.google.common.collect.Collections2;
import io.streamwright.control.Derivation;
import io.streamwright.control.GeneratedNames;
import io.streamwright.control.RecordedOperator;
import io.streamwright.control.StateDescription;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * What is known about the operator of a store.
 *
 * @param isUnnamed whether the store's name is generated
 * @param method the method of the API that has added it; empty if it is not known
 * @param structure a hash of the nodes before and behind it, which renumbering does not change; empty if they are not known
 * @param derivation empty if no table feeds it, or if that is not known
 */
record StoreOperator(
        String store,
        StateDescription record,
        boolean isUnnamed,
        Optional<String> method,
        Optional<String> structure,
        Optional<Derivation> derivation) {

    /** Returns the operator that a store of the starting topology is taken to have had, if it has run without a record. */
    StoreOperator unrecorded() {
        return new StoreOperator(store, record, isUnnamed, Optional.empty(), Optional.empty(), derivation);
    }

    /** Returns whether a table may feed it although it has no derivation. */
    boolean mayLackDerivation() {
        return record.notes()
                .operator()
                .filter(RecordedOperator::mayLackDerivation)
                .isPresent();
    }

    /** Returns whether all that is known about its place in the topology also holds for a present operator. */
    boolean fits(StoreOperator present) {
        if (structure.isPresent()) {
            return structure.equals(present.structure);
        }
        return record.sources().equals(present.record.sources())
                && (inputs().isEmpty() || inputs().equals(present.inputs()))
                && derivation
                        .map(own ->
                                present.derivation.filter(own::hasSameTables).isPresent())
                        .orElse(true);
    }

    private Optional<Set<String>> inputs() {
        return record.partitioning()
                .map(rows -> Set.copyOf(Collections2.transform(rows.keyedBy(), GeneratedNames::withoutNumbers)));
    }

    /** Returns whether another may differ only in its functions, and in the steps around it that change no table. */
    boolean looksLike(StoreOperator other) {
        return isNamedLike(other)
                && sharesSourceWith(other)
                && outputs().equals(other.outputs())
                && (method.isEmpty() || method.equals(other.method))
                && derivation
                        .map(own -> other.derivation
                                .filter(its -> its.kinds().equals(own.kinds()))
                                .isPresent())
                        .orElse(true);
    }

    boolean sharesSourceWith(StoreOperator other) {
        return !Collections.disjoint(record.sources(), other.record.sources());
    }

    /** Returns whether two names differ at most in a generated number. */
    boolean isNamedLike(StoreOperator other) {
        return GeneratedNames.withoutNumbers(store).equals(GeneratedNames.withoutNumbers(other.store));
    }

    Set<String> outputs() {
        return record.outputs();
    }
}
