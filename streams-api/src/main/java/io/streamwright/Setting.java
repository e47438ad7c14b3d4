package io.streamwright;

import static java.util.Objects.requireNonNull;

import io.streamwright.settings.ClassLoading;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/** The definition and validation of one {@link StreamsConfig} setting. */
record Setting(String name, Values values, ConfigDef.Importance importance, String documentation) {
    /**
     * The values that a setting can have, and its default if it is not required.
     *
     * @param defaultValue null if the setting has no default
     * @param remedy the advice that ends the error message about a missing or invalid value
     */
    record Values(
            ConfigDef.Type type,
            Rule rule,
            boolean isRequired,
            @Nullable Object defaultValue,
            String remedy) {
        private static final Map<Class<?>, ConfigDef.Type> TYPES = Map.of(
                Boolean.class, ConfigDef.Type.BOOLEAN,
                Integer.class, ConfigDef.Type.INT,
                Long.class, ConfigDef.Type.LONG,
                String.class, ConfigDef.Type.STRING,
                Class.class, ConfigDef.Type.CLASS);

        static Values required(ConfigDef.Type type, Rule rule, String remedy) {
            return new Values(type, rule, true, null, remedy);
        }

        static Values optional(ConfigDef.Type type, Rule rule, String remedy) {
            return new Values(type, rule, false, null, remedy);
        }

        static Values optionalClass(Class<?> supertype, String remedy) {
            return optional(ConfigDef.Type.CLASS, Rule.classThatIs(supertype), remedy);
        }

        /** The default is empty. */
        static Values text(Rule rule, String remedy) {
            return new Values(ConfigDef.Type.STRING, rule, false, "", remedy);
        }

        /** The type is that of the default. */
        static Values defaultsTo(Object value, Rule rule) {
            String text = value instanceof Class<?> type ? type.getName() : value.toString();
            ConfigDef.Type type =
                    value instanceof List ? ConfigDef.Type.LIST : requireNonNull(TYPES.get(value.getClass()));
            return new Values(type, rule, false, value, "Leave it out for the default, " + text + ".");
        }

        static Values number(Number defaultValue, long lowest, String unit) {
            return defaultsTo(defaultValue, Rule.atLeast(lowest, unit));
        }

        /** The first word is the default. */
        static Values oneOf(String... words) {
            return defaultsTo(words[0], Rule.oneOf(words));
        }

        /** The first word is the default. */
        static Values oneOfAnyCase(String... words) {
            return defaultsTo(words[0], Rule.oneOfAnyCase(words));
        }
    }

    /** Defines a setting in milliseconds. */
    static Setting ms(String name, long defaultMs, long lowest, ConfigDef.Importance importance, String documentation) {
        return new Setting(name, Values.number(defaultMs, lowest, "milliseconds"), importance, documentation);
    }

    static Setting flag(String name, boolean defaultValue, ConfigDef.Importance importance, String documentation) {
        return new Setting(name, Values.defaultsTo(defaultValue, Rule.any("true, false")), importance, documentation);
    }

    void defineIn(ConfigDef definition) {
        Object defaultValue = values.isRequired() ? ConfigDef.NO_DEFAULT_VALUE : values.defaultValue();
        definition.define(
                name,
                values.type(),
                defaultValue,
                ConfigDef.LambdaValidator.with((_, value) -> checkParsed(value, value), values.rule()::allowed),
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
        } else if (values.isRequired()) {
            throw new ConfigException(
                    name + " is missing. Allowed: " + values.rule().allowed() + ". " + values.remedy());
        } else if (settings.containsKey(name) && values.defaultValue() != null) {
            throw refusal("null", "has no value");
        }
    }

    /** Returns whether the value is an instance rather than a class or class name. */
    static boolean isObject(@Nullable Object value) {
        return value != null && !(value instanceof Class<?>) && !(value instanceof String);
    }

    Object parse(Object given) {
        if (values.type() == ConfigDef.Type.CLASS && isObject(given)) {
            return given; // the rule says whether it may be one
        }
        try {
            if (values.type() == ConfigDef.Type.CLASS && given instanceof String className) {
                // Not initialized yet: its static fields may need RocksDB's native library.
                return Class.forName(className.trim(), false, ClassLoading.currentLoader());
            }
            return ConfigDef.parseType(name, given, values.type());
        } catch (ConfigException | ClassNotFoundException e) {
            throw refusal(given, problemOfType());
        }
    }

    private void checkParsed(@Nullable Object given, @Nullable Object parsed) {
        if (given == null || parsed == null) {
            return;
        }
        String problem = values.rule().problem().apply(parsed);
        if (problem != null) {
            throw refusal(given, problem);
        }
    }

    private ConfigException refusal(Object given, String problem) {
        String text = given instanceof List<?> list
                ? String.join(",", list.stream().map(String::valueOf).toList())
                : given instanceof Class<?> c ? c.getName() : given.toString();
        String shown = values.type() == ConfigDef.Type.PASSWORD ? Password.HIDDEN : text;
        return new ConfigException(name + " = " + shown + " is refused: it " + problem + ". Allowed: "
                + values.rule().allowed() + ". " + values.remedy());
    }

    private String problemOfType() {
        return switch (values.type()) {
            case SHORT, INT, LONG -> "is not a whole number, or too large for one";
            case DOUBLE -> "is not a number";
            case BOOLEAN -> "is neither true nor false";
            case CLASS -> "is not found on the class path";
            case STRING, PASSWORD -> "is not a string";
            case LIST -> "is not a list";
        };
    }
}
