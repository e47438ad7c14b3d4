package io.streamwright.control;

import java.util.Optional;

/**
 * What is left of the operator of a store that the {@link OperatorGraph} lacks.
 *
 * @param structure a hash of the nodes before and behind it; empty if they are not known, or the store's name is chosen
 * @param derivation empty if no table feeds it
 * @param mayLackDerivation whether a table may feed it all the same
 */
public record RecordedOperator(Optional<String> structure, Optional<Derivation> derivation, boolean mayLackDerivation) {
    public static final RecordedOperator UNKNOWN = new RecordedOperator(Optional.empty(), Optional.empty(), false);
}
