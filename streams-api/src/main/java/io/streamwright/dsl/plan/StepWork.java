package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.TableOperation;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.topology.SinkDefinition;

/** Supplies the processor that a {@link StreamStep} runs. */
public sealed interface StepWork {

    /** A processor that may change keys. */
    record FreeKey(ProcessorSupplier<?, ?, ?, ?> supplier) implements StepWork {}

    /** A processor that cannot change keys. */
    record FixedKey(FixedKeyProcessorSupplier<?, ?, ?> supplier) implements StepWork {}

    /** A processor that compares each record with the earlier ones of its key. */
    record ByKey(ProcessorSupplier<?, ?, ?, ?> supplier) implements StepWork {}

    /**
     * The processor that aggregates one input stream of a cogroup. Its supplier is created only when the topology is
     * built, because it depends on downstream operators.
     *
     * @param operation creates the processor supplier
     * @param store the store that all aggregators of the cogroup share
     */
    record Cogrouped(TableOperation operation, Materialization store) implements StepWork {}

    /** Writes the topic before it to a transactional sink. */
    record ToSink(SinkDefinition<?, ?> sink) implements StepWork {}
}
