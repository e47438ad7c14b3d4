package io.streamwright.topology;

import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.spec.DefaultedStoreBuilder;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.StoreLocation;
import java.util.Optional;
import java.util.Set;

/**
 * A store in the topology, either global or shared by processors of one sub-topology.
 *
 * @param processors the names of the connected processors
 * @param sourceAsChangelog the source topic that replaces the store's own changelog, if any
 * @param restoredThrough the processor that reprocesses that topic during restoration; empty if the raw records are
 *     restored directly
 * @param content DSL metadata about the store's contents
 */
public record StoreNode(
        StoreBuilder<?> builder,
        Set<String> processors,
        Optional<TopicRef> sourceAsChangelog,
        Optional<String> restoredThrough,
        StoreContent content) {
    public StoreNode {
        processors = Set.copyOf(processors);
    }

    /**
     * Returns a copy with the configured store defaults applied wherever the user made no choice.
     *
     * @param kind the default store type (KIP-954)
     * @param headers whether stores keep headers (KIP-1285)
     */
    StoreNode of(DslStoreSuppliers kind, boolean headers) {
        return builder instanceof DefaultedStoreBuilder open
                ? new StoreNode(open.as(kind, headers), processors, sourceAsChangelog, restoredThrough, content)
                : this;
    }

    public String name() {
        return builder.name();
    }

    public StoreRole role() {
        return StoreRole.of(this);
    }

    /** Returns the source or changelog topic that the store is restored from, or empty if there is none. */
    public Optional<TopicRef> changelog() {
        if (sourceAsChangelog.isPresent()) {
            return sourceAsChangelog;
        }
        return builder.loggingEnabled() ? Optional.of(TopicRef.internal(name() + "-changelog")) : Optional.empty();
    }

    public boolean hasOwnChangelog() {
        return sourceAsChangelog.isEmpty() && builder.loggingEnabled();
    }

    /** Returns whether the store may need a directory: unless it is a built-in store in memory. */
    public boolean mayBePersistent() {
        return !(builder instanceof SpecifiedStoreBuilder<?> builtIn
                && builtIn.spec().location().equals(Optional.of(StoreLocation.IN_MEMORY)));
    }
}
