package io.streamwright.settings;

import com.google.common.collect.ImmutableMap;
import io.streamwright.StreamsConfig;
import java.util.Map;

/** Legacy setting names, which are read only if their replacement is unset. */
@SuppressWarnings("deprecation") // it lists the deprecated names
public final class OlderNames {
    /** Maps the deprecated name of each setting that was only renamed to its current name. */
    public static final Map<String, String> RENAMED = Map.of(
            StreamsConfig.DEFAULT_DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
            StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
            StreamsConfig.DEFAULT_PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
            StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
            StreamsConfig.CACHE_MAX_BYTES_BUFFERING_CONFIG,
            StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG);

    /** Maps each deprecated setting name to its replacement, which may take other values. */
    public static final Map<String, String> NEWER = ImmutableMap.<String, String>builder()
            .putAll(RENAMED)
            .put(StreamsConfig.DEFAULT_DSL_STORE_CONFIG, StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG)
            .build();

    private OlderNames() {}
}
