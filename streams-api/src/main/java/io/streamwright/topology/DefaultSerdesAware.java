package io.streamwright.topology;

import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * A DSL serializer or deserializer that wraps the user's, or the configured default if the user gave none.
 *
 * <p>The engine passes the defaults once, before the first record, to each implementation in a {@link Blueprint}.
 */
public interface DefaultSerdesAware {

    /**
     * Supplies the defaults for any serde that the user did not specify.
     *
     * @param keySerde the configured default key serde; null if none is configured
     * @param valueSerde the configured default value serde; null if none is configured
     */
    void useDefaults(@Nullable Serde<?> keySerde, @Nullable Serde<?> valueSerde);

    /**
     * Returns whether a default serde must be configured because the user gave none. False if a store uses the same
     * serde, so that the missing default is reported only once.
     */
    default boolean needsDefault() {
        return false;
    }
}
