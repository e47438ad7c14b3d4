package io.streamwright.replacement;

import io.streamwright.AutoOffsetReset;
import org.apache.kafka.clients.consumer.internals.AutoOffsetResetStrategy.StrategyType;

/** A copy of an {@link AutoOffsetReset} that names its strategy as kafka-clients 4 does. */
public class AutoOffsetResetInternal extends AutoOffsetReset {
    public AutoOffsetResetInternal(AutoOffsetReset reset) {
        super(reset);
    }

    public StrategyType offsetResetStrategy() {
        return StrategyType.valueOf(strategy().name());
    }
}
