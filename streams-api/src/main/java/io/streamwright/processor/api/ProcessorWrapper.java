package io.streamwright.processor.api;

import static java.util.Objects.requireNonNull;

import io.streamwright.state.StoreBuilder;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Configurable;
import org.jspecify.annotations.Nullable;

/**
 * Wraps or replaces the processor suppliers of a topology (KIP-1112).
 *
 * <p>Set it with {@code processor.wrapper.class}; the class needs a no-argument constructor. One instance is created
 * and configured for each {@link io.streamwright.Topology} that has a {@link io.streamwright.TopologyConfig}. It is
 * called once for each user or DSL processor, except those that update global and read-only stores. The DSL's
 * processors, their order and their generated names may change between versions and with optimizations.
 *
 * <p>Called on the thread that builds the topology. An exception fails the build.
 */
public interface ProcessorWrapper extends Configurable {

    /** Receives the application's configuration. Does nothing by default. */
    @Override
    default void configure(Map<String, ?> configs) {}

    /**
     * Returns the supplier to use for a processor node.
     *
     * @param processorSupplier the original supplier; it declares the node's stores, except those connected by name
     * @return never null; use {@link #asWrapped} to leave the processor unchanged
     */
    <
                    KIn extends @Nullable Object,
                    VIn extends @Nullable Object,
                    KOut extends @Nullable Object,
                    VOut extends @Nullable Object>
            WrappedProcessorSupplier<KIn, VIn, KOut, VOut> wrapProcessorSupplier(
                    String processorName, ProcessorSupplier<KIn, VIn, KOut, VOut> processorSupplier);

    /**
     * Returns the supplier to use for a fixed-key processor node.
     *
     * @param processorSupplier the original supplier; it declares the node's stores, except those connected by name
     * @return never null; use {@link #asWrappedFixedKey} to leave the processor unchanged
     */
    <KIn extends @Nullable Object, VIn extends @Nullable Object, VOut extends @Nullable Object>
            WrappedFixedKeyProcessorSupplier<KIn, VIn, VOut> wrapFixedKeyProcessorSupplier(
                    String processorName, FixedKeyProcessorSupplier<KIn, VIn, VOut> processorSupplier);

    /** Returns a wrapped supplier that delegates to the given one for both processors and stores. */
    static <
                    KIn extends @Nullable Object,
                    VIn extends @Nullable Object,
                    KOut extends @Nullable Object,
                    VOut extends @Nullable Object>
            WrappedProcessorSupplier<KIn, VIn, KOut, VOut> asWrapped(
                    ProcessorSupplier<KIn, VIn, KOut, VOut> processorSupplier) {
        requireNonNull(processorSupplier, "processor supplier cannot be null");
        return new WrappedProcessorSupplier<>() {
            @Override
            public Processor<KIn, VIn, KOut, VOut> get() {
                return processorSupplier.get();
            }

            @Override
            public @Nullable Set<StoreBuilder<?>> stores() {
                return processorSupplier.stores();
            }
        };
    }

    /** Returns a wrapped supplier that delegates to the given one for both processors and stores. */
    static <KIn extends @Nullable Object, VIn extends @Nullable Object, VOut extends @Nullable Object>
            WrappedFixedKeyProcessorSupplier<KIn, VIn, VOut> asWrappedFixedKey(
                    FixedKeyProcessorSupplier<KIn, VIn, VOut> processorSupplier) {
        requireNonNull(processorSupplier, "processor supplier cannot be null");
        return new WrappedFixedKeyProcessorSupplier<>() {
            @Override
            public FixedKeyProcessor<KIn, VIn, VOut> get() {
                return processorSupplier.get();
            }

            @Override
            public @Nullable Set<StoreBuilder<?>> stores() {
                return processorSupplier.stores();
            }
        };
    }
}
