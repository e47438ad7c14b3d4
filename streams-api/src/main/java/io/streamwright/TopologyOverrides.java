package io.streamwright;

import io.streamwright.settings.ClassLoading;
import io.streamwright.settings.OlderNames;
import io.streamwright.settings.RawSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The application settings that a topology overrides. */
record TopologyOverrides(Map<String, Object> settings) {
    private static final Logger LOG = LoggerFactory.getLogger(TopologyOverrides.class);

    /** The settings that a topology may override. */
    private static final Set<String> NAMES = Set.of(
            StreamsConfig.BUFFERED_RECORDS_PER_PARTITION_CONFIG,
            StoreSettings.CACHE_MAX_BYTES_BUFFERING,
            StoreSettings.DEFAULT_DSL_STORE,
            ErrorSettings.DEFAULT_DESERIALIZATION_HANDLER,
            StreamsConfig.DEFAULT_TIMESTAMP_EXTRACTOR_CLASS_CONFIG,
            StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
            StreamsConfig.DSL_STORE_FORMAT_CONFIG,
            StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
            StreamsConfig.ENSURE_EXPLICIT_INTERNAL_RESOURCE_NAMING_CONFIG,
            StreamsConfig.MAX_TASK_IDLE_MS_CONFIG,
            StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
            StreamsConfig.PROCESSOR_WRAPPER_CLASS_CONFIG,
            StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
            StreamsConfig.TASK_TIMEOUT_MS_CONFIG);

    private static final ConfigDef DEFINITION = StreamsConfigDef.definitionOf(NAMES);

    TopologyOverrides {
        settings = Map.copyOf(settings);
    }

    static ConfigDef definition() {
        return DEFINITION;
    }

    /** Selects the overridable settings and warns about the others. */
    static TopologyOverrides in(Properties given) {
        Map<String, Object> own = new HashMap<>();
        Set<Object> others = new TreeSet<>();
        RawSettings.of(given).forEach((name, value) -> {
            if (NAMES.contains(name)) {
                own.put(name, value);
            } else {
                others.add(name);
            }
        });
        if (!others.isEmpty()) {
            LOG.warn("settings without effect for one topology: {}; set them for the application", others);
        }
        return new TopologyOverrides(own);
    }

    /**
     * Returns the application's configuration with the topology's overrides applied.
     *
     * @throws ConfigException if an override is invalid
     */
    StreamsConfig over(StreamsConfig application) {
        if (settings.isEmpty()) {
            return application;
        }
        Map<String, Object> merged = new HashMap<>(application.originals());
        // An override under a deprecated name wins over the application's value under the current name.
        OlderNames.NEWER.forEach((older, newer) -> {
            if (settings.containsKey(older)) {
                merged.remove(newer);
            }
        });
        merged.putAll(settings);
        return ClassLoading.call(
                application.classLoader(), () -> new StreamsConfig(application, merged, settings.keySet()));
    }
}
