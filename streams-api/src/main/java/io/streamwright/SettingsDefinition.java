package io.streamwright;

import io.streamwright.settings.Strictness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ConfigDef} that also accepts an instance, such as a lambda, for a class setting whose rule allows it. Safe
 * to share once all settings are defined.
 */
final class SettingsDefinition extends ConfigDef {

    /** The settings of Kafka Streams for which only we have a rule, apart from those that name a class. */
    private static final Set<String> WITH_OWN_RULE = Set.of(
            StreamsConfig.BUFFERED_RECORDS_PER_PARTITION_CONFIG,
            StreamsConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG,
            StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG,
            StreamsConfig.LOG_SUMMARY_INTERVAL_MS_CONFIG,
            StreamsConfig.MAX_TASK_IDLE_MS_CONFIG,
            StreamsConfig.METRICS_SAMPLE_WINDOW_MS_CONFIG,
            StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG,
            StreamsConfig.NUM_STREAM_THREADS_CONFIG,
            StreamsConfig.POLL_MS_CONFIG,
            StreamsConfig.REPLICATION_FACTOR_CONFIG,
            StreamsConfig.STATE_CLEANUP_DELAY_MS_CONFIG,
            StreamsConfig.STATE_CLEANUP_DIR_MAX_AGE_MS_CONFIG,
            StreamsConfig.STATE_DIR_CONFIG,
            StreamsConfig.WINDOW_STORE_CHANGE_LOG_ADDITIONAL_RETENTION_MS_CONFIG);

    private final List<Setting> settings;

    SettingsDefinition(List<Setting> settings) {
        this.settings = settings;
        settings.forEach(setting -> setting.defineIn(this));
    }

    /** Validates and parses settings whose config provider variables have been resolved. */
    @Override
    public Map<String, Object> parse(Map<?, ?> props) {
        Map<Object, @Nullable Object> others = new HashMap<>(props);
        Map<String, Object> classesAndInstances = new HashMap<>();
        for (Setting setting : settings) {
            Object given = props.get(setting.name());
            try {
                setting.check(props);
            } catch (ConfigException refusal) {
                (isAcceptedByKafka(setting, given) ? Strictness.of(props) : Strictness.STRICT).reject(refusal);
                others.remove(setting.name()); // the default applies, except that a class fails when it is used
            }
            if (setting.values().type() == Type.CLASS && given != null) {
                others.remove(setting.name());
                classesAndInstances.put(setting.name(), setting.parse(given));
            }
        }
        Map<String, Object> values = super.parse(others);
        values.putAll(classesAndInstances);
        return values;
    }

    private static boolean isAcceptedByKafka(Setting setting, @Nullable Object given) {
        return given == null
                ? !setting.values().isRequired()
                : setting.parse(given) instanceof Class<?> || WITH_OWN_RULE.contains(setting.name());
    }
}
