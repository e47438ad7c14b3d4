package io.streamwright.topology;

import java.util.Optional;
import java.util.Set;

/**
 * DSL metadata about a store's contents that the store builder does not expose.
 *
 * @param windows the window definition of an aggregation. Deployments are compared by this text, so its wording must
 *     not change
 * @param tableTopic the source topic, if the store holds the table of that topic
 * @param keyedSources the source nodes whose records the store combines by key, if it aggregates a stream
 */
public record StoreContent(Optional<String> windows, Optional<String> tableTopic, Set<String> keyedSources) {
    public static final StoreContent UNKNOWN = new StoreContent(Optional.empty(), Optional.empty(), Set.of());
}
