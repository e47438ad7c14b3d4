package io.streamwright.kstream.suppression;

import io.streamwright.kstream.Suppressed.EagerBufferConfig;
import java.util.Map;

/** Configures a suppression buffer that emits updates early when it is full. */
public record EagerBuffer(BufferLimits limits) implements EagerBufferConfig {

    @Override
    public EagerBufferConfig withMaxRecords(long recordLimit) {
        return new EagerBuffer(limits.withMaxRecords(recordLimit));
    }

    @Override
    public EagerBufferConfig withMaxBytes(long byteLimit) {
        return new EagerBuffer(limits.withMaxBytes(byteLimit));
    }

    @Override
    public EagerBufferConfig withLoggingDisabled() {
        return new EagerBuffer(limits.withoutChangelog());
    }

    @Override
    public EagerBufferConfig withLoggingEnabled(Map<String, String> config) {
        return new EagerBuffer(limits.withChangelog(config));
    }
}
