package io.streamwright;

import java.util.Map;

/** Legacy setting names, which are read only if their replacement is unset. */
final class OlderNames {
    /** Maps each deprecated setting name to its replacement. */
    static final Map<String, String> NEWER = Map.of(
            ErrorSettings.DEFAULT_DESERIALIZATION_HANDLER,
            StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
            ErrorSettings.DEFAULT_PRODUCTION_HANDLER,
            StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
            StoreSettings.CACHE_MAX_BYTES_BUFFERING,
            StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
            StoreSettings.DEFAULT_DSL_STORE,
            StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG);

    private OlderNames() {}
}
