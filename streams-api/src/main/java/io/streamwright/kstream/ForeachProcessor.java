package io.streamwright.kstream;

import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.Record;
import org.jspecify.annotations.Nullable;

/**
 * Runs an action for each record.
 *
 * @deprecated use {@link KStream#foreach}
 */
@Deprecated
public class ForeachProcessor<K extends @Nullable Object, V extends @Nullable Object>
        implements Processor<K, V, Void, Void> {

    private final ForeachAction<K, V> action;

    public ForeachProcessor(ForeachAction<K, V> action) {
        this.action = action;
    }

    @Override
    public void process(Record<K, V> record) {
        action.apply(record.key(), record.value());
    }
}
