package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.OriginContext;
import java.util.Optional;

/** Forwards buffered records with the topic, partition and offset of their original input record. */
public final class Origins {

    private Origins() {}

    /**
     * Forwards a buffered record, so that downstream processors see {@code origin} as its topic, partition and offset.
     * If the context is not an {@link OriginContext}, the record is forwarded without that metadata.
     */
    public static <K, V> void forward(
            ProcessorContext<K, V> context, Record<K, V> record, Optional<RecordMetadata> origin) {
        if (context instanceof OriginContext aware) {
            aware.forward(record, origin);
        } else {
            context.forward(record);
        }
    }
}
