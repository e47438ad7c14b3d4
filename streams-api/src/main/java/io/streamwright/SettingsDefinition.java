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

    SettingsDefinition(List<Setting> settings) {
        settings.forEach(setting -> setting.defineIn(this));
    }

    /** Reads the settings; an object is its own value. */
    @Override
    public Map<String, Object> parse(Map<?, ?> props) {
        Map<Object, @Nullable Object> texts = new HashMap<>();
        Map<String, Object> objects = new HashMap<>();
        props.forEach((name, value) -> {
            ConfigKey key = configKeys().get(name);
            if (key != null && key.type == Type.CLASS && Setting.isObject(value)) {
                key.validator.ensureValid(key.name, value);
                objects.put(key.name, value);
            } else {
                texts.put(name, value);
            }
        });
        Map<String, Object> values = super.parse(texts);
        values.putAll(objects);
        return values;
    }
}
