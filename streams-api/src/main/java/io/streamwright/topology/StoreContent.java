package io.streamwright.topology;

import java.util.Optional;
import java.util.Set;

/**
 * Describes what a DSL store holds, beyond what its store builder exposes, so that incompatible topology changes can be
 * detected at startup.
 *
 * @param windows the window definition of an aggregation. It is compared with the text that the previously deployed
 *     version recorded, so its wording must not change
 * @param tableTopic the source topic, if the store holds the table of that topic
 * @param keyedSources the source nodes whose records the store combines by key, if it aggregates a stream
 * @param emitsOnClose whether its windows are emitted only when they close
 * @param hasChosenName whether it is a table's store that the user has named, even if like a generated one
 */
public record StoreContent(
        Optional<String> windows,
        Optional<String> tableTopic,
        Set<String> keyedSources,
        boolean emitsOnClose,
        boolean hasChosenName) {
    public static final StoreContent UNKNOWN =
            new StoreContent(Optional.empty(), Optional.empty(), Set.of(), false, false);
}
