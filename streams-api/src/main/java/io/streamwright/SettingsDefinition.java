package io.streamwright;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ConfigDef} that also accepts an instance, such as a lambda, for a class setting whose rule allows it. Safe
 * to share once all settings are defined.
 */
final class SettingsDefinition extends ConfigDef {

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
            setting.check(props);
            Object given = props.get(setting.name());
            if (setting.type() == Type.CLASS && given != null) {
                others.remove(setting.name());
                classesAndInstances.put(setting.name(), setting.parse(given));
            }
        }
        Map<String, Object> values = super.parse(others);
        values.putAll(classesAndInstances);
        return values;
    }
}
