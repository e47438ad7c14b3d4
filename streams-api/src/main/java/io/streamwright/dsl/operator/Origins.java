package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.OriginContext;
import java.util.Optional;

/** Forwards buffered records with the topic, partition and offset of their original input record. */
public final class Origins {

    private Origins() {}

    /** Forwards a record. The origin is ignored unless the context is an {@link OriginContext}. */
    public static <K, V> void forward(
            ProcessorContext<K, V> context, Record<K, V> record, Optional<RecordMetadata> origin) {
        if (context instanceof OriginContext aware) {
            aware.forward(record, origin);
        } else {
            context.forward(record);
        }
    }
}
