package io.streamwright.kstream.suppression;

import io.streamwright.kstream.Suppressed.StrictBufferConfig;
import java.util.Map;

/** Configures a suppression buffer that never emits updates early. */
public record StrictBuffer(BufferLimits limits) implements StrictBufferConfig {

    @Override
    public StrictBufferConfig withMaxRecords(long recordLimit) {
        return new StrictBuffer(limits.withMaxRecords(recordLimit));
    }

    @Override
    public StrictBufferConfig withMaxBytes(long byteLimit) {
        return new StrictBuffer(limits.withMaxBytes(byteLimit));
    }

    @Override
    public StrictBufferConfig withLoggingDisabled() {
        return new StrictBuffer(limits.withoutChangelog());
    }

    @Override
    public StrictBufferConfig withLoggingEnabled(Map<String, String> config) {
        return new StrictBuffer(limits.withChangelog(config));
    }
}
