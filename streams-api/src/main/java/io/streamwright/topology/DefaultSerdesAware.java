package io.streamwright.topology;

/**
 * A DSL serializer or deserializer that wraps the user's, or the configured default if the user gave none.
 *
 * <p>All tasks share it, so it keeps a default in a {@link ThreadDefault}. Each task passes the defaults before its first record.
 */
public interface DefaultSerdesAware {

    /**
     * Supplies the defaults for any serde that the user did not specify.
     *
     * @param keySerde creates a default key serde; null if none is configured
     * @param valueSerde creates a default value serde; null if none is configured
     */
    void useDefaults(SerdeFactory keySerde, SerdeFactory valueSerde);

    /**
     * Returns whether a default serde must be configured because the user gave none. False if a store uses the same
     * serde, so that the missing default is reported only once.
     */
    default boolean needsDefault() {
        return false;
    }
}
