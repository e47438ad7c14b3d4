package io.streamwright.settings;

import com.google.common.collect.Maps;
import io.streamwright.StreamsConfig;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Normalizes settings as users supply them. */
public final class RawSettings {
    /**
     * A class added in kafka-clients 3.9, whose absence indicates an older version. Kafka's version file is not used,
     * because a fat jar may drop it.
     */
    private static final String REQUIRED_CLASS = "org.apache.kafka.common.errors.VoterNotFoundException";

    private RawSettings() {}

    /**
     * Returns a mutable copy that includes the defaults of a {@link Properties}. Values are trimmed, except those of
     * custom settings, where a blank may be significant.
     *
     * @throws ConfigException if a key is not a string
     */
    public static Map<String, Object> of(Map<?, ?> given) {
        checkClientsVersion(); // every application and log client passes through here first
        Dialect.CURRENT.checkClassPath();
        Map<String, Object> settings = new HashMap<>();
        given.forEach((key, value) -> {
            if (!(key instanceof String name)) {
                throw new ConfigException("the name of a setting must be a string, but found " + key);
            }
            settings.put(name, value instanceof String text && SettingNames.isDefined(name) ? text.trim() : value);
        });
        if (given instanceof Properties properties
                && !settings.keySet().containsAll(Collections.list(properties.propertyNames()))) {
            of(DefaultsReader.defaultsOf(properties)).forEach(settings::putIfAbsent);
        }
        return settings;
    }

    /**
     * Returns whether {@code processing.guarantee} is explicitly set to {@code exactly_once_v2}. Otherwise Kafka
     * Streams would run these settings at-least-once.
     */
    public static boolean requestExactlyOnce(Map<String, ?> settings) {
        return StreamsConfig.EXACTLY_ONCE_V2.equals(settings.get(StreamsConfig.PROCESSING_GUARANTEE_CONFIG));
    }

    /**
     * Returns the settings that processors see: the parsed values, the defaults and the custom settings. A value under a deprecated name is
     * there under the current name too.
     */
    public static Map<String, Object> appConfigs(StreamsConfig config) {
        Map<String, Object> given = config.originals();
        Map<String, Object> configs = new HashMap<>(given);
        configs.putAll(Maps.filterValues(config.values(), Objects::nonNull));
        OlderNames.RENAMED.forEach((older, newer) -> {
            Object value = configs.get(older);
            if (value != null && given.containsKey(older) && !given.containsKey(newer)) {
                configs.put(newer, value);
            }
        });
        return configs;
    }

    /** Rejects a kafka-clients that is too old before it causes a linkage error. */
    private static void checkClientsVersion() {
        try {
            Class.forName(REQUIRED_CLASS);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "Streamwright needs kafka-clients 3.9.1 or later, but the class path has an older one."
                            + " If a BOM chooses the version, override it there (Spring Boot: the property kafka.version)",
                    e);
        }
    }

    /**
     * Extracts the defaults of a {@link Properties} by serializing it; they are its last field. The methods of {@code
     * Properties} do not return default values that are not strings, such as a serde class or a number.
     */
    private static final class DefaultsReader extends ObjectOutputStream {
        private boolean started;
        private Properties defaults = new Properties();

        private DefaultsReader() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        static Properties defaultsOf(Properties properties) {
            try (var reader = new DefaultsReader()) {
                reader.writeObject(properties);
                return reader.defaults;
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the default settings", e);
            }
        }

        @Override
        protected @Nullable Object replaceObject(Object object) {
            if (!started) {
                started = true;
                return object;
            }
            if (object instanceof Properties nested) {
                defaults = nested;
            }
            return null; // values need not be serializable
        }
    }
}
