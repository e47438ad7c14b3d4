package io.streamwright.topology;

import java.util.Optional;

/**
 * DSL metadata about a store's contents that the store builder does not expose.
 *
 * @param windows the window definition of an aggregation. Deployments are compared by this text, so its wording must
 *     not change
 * @param tableTopic the source topic, if the store holds the table of that topic
 */
public record StoreContent(Optional<String> windows, Optional<String> tableTopic) {
    public static final StoreContent UNKNOWN = new StoreContent(Optional.empty(), Optional.empty());
}
