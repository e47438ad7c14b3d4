package io.streamwright.topology;

import io.streamwright.processor.api.FixedKeyProcessor;
import io.streamwright.processor.api.Processor;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A node that runs a processor.
 *
 * @param work creates the processor, once for each task and again whenever the task rewinds
 * @param stores the names of the connected stores
 */
public record ProcessorNode(String name, List<String> parents, Work work, Set<String> stores) implements TopologyNode {
    public ProcessorNode {
        parents = List.copyOf(parents);
        stores = Set.copyOf(stores);
    }

    @Override
    public <R> R match(Cases<R> cases) {
        return cases.processor(this);
    }

    /** The supplier of a node's processor, either regular or fixed-key. */
    public sealed interface Work {
        /** Returns whether it is a DSL operator, whose effect on timestamps is known. */
        boolean isBuiltIn();
    }

    /**
     * A processor that may change keys.
     *
     * @param supplier returns a new processor at each call
     */
    public record FreeKey(Supplier<? extends Processor<?, ?, ?, ?>> supplier, boolean isBuiltIn) implements Work {}

    /**
     * A processor whose records keep their key.
     *
     * @param supplier returns a new processor at each call
     */
    public record FixedKey(Supplier<? extends FixedKeyProcessor<?, ?, ?>> supplier, boolean isBuiltIn)
            implements Work {}
}
