package io.streamwright.dsl.plan;

import io.streamwright.dsl.settings.Consumption;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.state.StoreBuilder;
import java.util.function.Supplier;

/**
 * Reads all partitions of a topic into a global table or a user-defined global store.
 *
 * @param name the name of the processor that updates the store
 * @param consumption the source settings; the offset reset policy is ignored, since the whole topic is read
 */
public record GlobalStore(
        int id,
        String name,
        String sourceName,
        String topic,
        Consumption consumption,
        ProcessorSupplier<?, ?, ?, ?> work,
        Supplier<? extends StoreBuilder<?>> builder)
        implements RootNode {}
