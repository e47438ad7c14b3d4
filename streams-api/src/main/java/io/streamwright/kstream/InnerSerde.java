package io.streamwright.kstream;

import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Resolves the inner serializer or deserializer of a windowed serde. */
final class InnerSerde {

    private InnerSerde() {}

    /**
     * Returns {@code given} or, if that is null, an instance of the configured class.
     *
     * @param setting the name of a setting whose value is a class or class name
     * @param type the serializer or deserializer interface
     * @throws ConfigException if neither is present, they conflict, or the class cannot be instantiated
     */
    @SuppressWarnings("unchecked") // the configuration determines the key type
    static <T> T configured(Map<String, ?> configs, String setting, Class<? super T> type, @Nullable T given) {
        Object value = configs.get(setting);
        if (value == null) {
            if (given == null) {
                throw new ConfigException("a windowed " + type.getSimpleName()
                        + " needs one for the keys: give it to the constructor, or set " + setting);
            }
            return given;
        }
        String className = value instanceof Class<?> named ? named.getName() : value.toString();
        Object made = made(setting, className);
        if (made instanceof Serde<?> serde) {
            made = type.isInstance(serde.serializer()) ? serde.serializer() : serde.deserializer();
        }
        if (!type.isInstance(made)) {
            throw new ConfigException(setting, className, "it is no " + type.getName() + " and no serde");
        }
        if (given != null && !given.getClass().equals(made.getClass())) {
            throw new ConfigException(
                    setting,
                    className,
                    "the constructor was given a " + given.getClass().getName() + ": leave one out");
        }
        return given != null ? given : (T) made;
    }

    private static Object made(String setting, String className) {
        try {
            ClassLoader loader = Thread.currentThread().getContextClassLoader();
            return Class.forName(className, true, loader != null ? loader : InnerSerde.class.getClassLoader())
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            ConfigException failed = new ConfigException(setting, className, "cannot be made: " + e);
            failed.initCause(e);
            throw failed;
        }
    }
}
