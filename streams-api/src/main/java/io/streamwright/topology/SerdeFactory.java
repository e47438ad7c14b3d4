package io.streamwright.topology;

import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Creates instances of a configured default serde. Thread-safe. */
@FunctionalInterface
public interface SerdeFactory {
    /** Returns a new instance; null if no default is configured. */
    @Nullable
    Serde<?> create();
}
