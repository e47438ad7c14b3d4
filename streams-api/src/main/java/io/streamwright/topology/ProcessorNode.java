package io.streamwright.topology;

import io.streamwright.processor.api.FixedKeyProcessor;
import io.streamwright.processor.api.Processor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A topology node that runs a processor.
 *
 * @param work creates the processor, once for each task and again whenever the task rolls back to its last commit
 * @param stores the names of the connected stores
 */
public record ProcessorNode(String name, List<String> parents, Work work, Set<String> stores) implements TopologyNode {
    public ProcessorNode {
        parents = List.copyOf(parents);
        stores = Set.copyOf(stores);
    }

    /** Returns whether a processor or supplier is one of the DSL, and neither a user's nor a wrapper's. */
    public static boolean isOfDsl(Object code) {
        return code.getClass().getName().startsWith("io.streamwright.dsl.");
    }

    /** The supplier of a node's processor, either regular or fixed-key. */
    public sealed interface Work {
        /**
         * Returns whether the processor is a DSL operator rather than user code, so that the engine knows which
         * timestamps its output can have.
         */
        boolean isBuiltIn();

        /** Returns whether a wrapper may have put an {@code EmitOnCommit} processor behind a decorator. */
        boolean isDecorated();

        /** Returns the supplier without a wrapper's decorators, whose processors tell what kind of operator it is. */
        Supplier<?> unwrapped();

        /** Returns why it forwards its records later, if it is such a DSL operator. */
        default Optional<DelaysRecords.Cause> delay() {
            return Optional.empty();
        }
    }

    /**
     * The supplier of a regular {@code Processor}, which may change record keys.
     *
     * @param supplier returns a new processor at each call
     * @param isBuiltIn whether the processor is a DSL operator rather than user code
     */
    public record FreeKey(
            Supplier<? extends Processor<?, ?, ?, ?>> supplier,
            Supplier<?> unwrapped,
            boolean isBuiltIn,
            boolean isDecorated,
            Optional<DelaysRecords.Cause> delay,
            Optional<WritesSinks> sinks)
            implements Work {}

    /**
     * The supplier of a {@code FixedKeyProcessor}, which cannot change record keys.
     *
     * @param supplier returns a new processor at each call
     * @param isBuiltIn whether the processor is a DSL operator rather than user code
     */
    public record FixedKey(
            Supplier<? extends FixedKeyProcessor<?, ?, ?>> supplier,
            Supplier<?> unwrapped,
            boolean isBuiltIn,
            boolean isDecorated)
            implements Work {}
}
