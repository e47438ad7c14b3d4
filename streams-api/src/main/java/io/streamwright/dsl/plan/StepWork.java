package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.ProcessorSupplier;

/** Supplies the processor that a {@link StreamStep} runs. */
public sealed interface StepWork {

    /** A processor that may change keys. */
    record FreeKey(ProcessorSupplier<?, ?, ?, ?> supplier) implements StepWork {}

    /** A processor that cannot change keys. */
    record FixedKey(FixedKeyProcessorSupplier<?, ?, ?> supplier) implements StepWork {}

    /**
     * One of the aggregations of a cogroup, whose role is known only when the topology is built.
     *
     * @param operation aggregates one stream
     * @param store the store that all of them share
     */
    record Cogrouped(TableOperation operation, Materialization store) implements StepWork {}
}
