package io.streamwright;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** The definition and validation of one {@link StreamsConfig} setting. */
record Setting(
        String name,
        ConfigDef.Type type,
        Presence presence,
        ConfigDef.Importance importance,
        Rule rule,
        String documentation) {

    /**
     * Whether a setting is required, and its default if it is not.
     *
     * @param defaultValue null if the setting has no default
     * @param remedy the advice that ends the error message about a missing or invalid value
     */
    record Presence(boolean isRequired, @Nullable Object defaultValue, String remedy) {

        static Presence required(String remedy) {
            return new Presence(true, null, remedy);
        }

        static Presence defaultsTo(Object value) {
            String text = value instanceof Class<?> type ? type.getName() : value.toString();
            return new Presence(false, value, "Leave it out for the default, " + text + ".");
        }

        static Presence optional(String remedy) {
            return new Presence(false, null, remedy);
        }
    }

    /** Defines a setting in milliseconds. */
    static Setting ms(String name, long defaultMs, long lowest, ConfigDef.Importance importance, String documentation) {
        Rule rule = Rule.atLeast(lowest, "milliseconds");
        return new Setting(name, ConfigDef.Type.LONG, Presence.defaultsTo(defaultMs), importance, rule, documentation);
    }

    static Setting flag(String name, boolean defaultValue, ConfigDef.Importance importance, String documentation) {
        return new Setting(
                name,
                ConfigDef.Type.BOOLEAN,
                Presence.defaultsTo(defaultValue),
                importance,
                Rule.any("true, false"),
                documentation);
    }

    void defineIn(ConfigDef definition) {
        Object defaultValue = presence.isRequired() ? ConfigDef.NO_DEFAULT_VALUE : presence.defaultValue();
        definition.define(
                name,
                type,
                defaultValue,
                ConfigDef.LambdaValidator.with((key, value) -> checkParsed(value, value), rule::allowed),
                importance,
                documentation);
    }

    /**
     * Validates this setting's value in the given configuration.
     *
     * @throws ConfigException if it is missing or invalid
     */
    void check(Map<?, ?> settings) {
        Object given = settings.get(name);
        if (given != null) {
            checkParsed(given, parse(given));
        } else if (presence.isRequired()) {
            throw new ConfigException(name + " is missing. Allowed: " + rule.allowed() + ". " + presence.remedy());
        } else if (settings.containsKey(name) && presence.defaultValue() != null) {
            throw refusal("null", "has no value");
        }
    }

    /** Returns whether the value is an instance rather than a class or class name. */
    static boolean isObject(@Nullable Object value) {
        return value != null && !(value instanceof Class<?>) && !(value instanceof String);
    }

    Object parse(Object given) {
        if (type == ConfigDef.Type.CLASS && isObject(given)) {
            return given; // the rule says whether it may be one
        }
        try {
            if (type == ConfigDef.Type.CLASS && given instanceof String className) {
                // Not initialized yet: its static fields may need RocksDB's native library.
                return Class.forName(className.trim(), false, ClassLoading.currentLoader());
            }
            return ConfigDef.parseType(name, given, type);
        } catch (ConfigException | ClassNotFoundException e) {
            throw refusal(given, problemOfType());
        }
    }

    private void checkParsed(@Nullable Object given, @Nullable Object parsed) {
        if (given == null || parsed == null) {
            return;
        }
        String problem = rule.problem().apply(parsed);
        if (problem != null) {
            throw refusal(given, problem);
        }
    }

    private ConfigException refusal(Object given, String problem) {
        String text = given instanceof List<?> list
                ? String.join(",", list.stream().map(String::valueOf).toList())
                : given instanceof Class<?> c ? c.getName() : given.toString();
        String shown = type == ConfigDef.Type.PASSWORD ? Password.HIDDEN : text;
        return new ConfigException(name + " = " + shown + " is refused: it " + problem + ". Allowed: " + rule.allowed()
                + ". " + presence.remedy());
    }

    private String problemOfType() {
        return switch (type) {
            case SHORT, INT, LONG -> "is not a whole number, or too large for one";
            case DOUBLE -> "is not a number";
            case BOOLEAN -> "is neither true nor false";
            case CLASS -> "is not found on the class path";
            case STRING, PASSWORD -> "is not a string";
            case LIST -> "is not a list";
        };
    }
}
