package io.streamwright.kstream;

import io.streamwright.settings.ClassLoading;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Resolves the inner serializer or deserializer of a windowed serde. */
final class InnerSerde {

    private static final String LEGACY_SETTING = "windowed.inner.class.serde";

    private InnerSerde() {}

    /**
     * Returns the serializer or deserializer for the key inside a windowed key: {@code given} or, if that is null, a
     * new instance of the class named in {@code configs}.
     *
     * @param preferred the setting that holds the class or class name; if it is unset, {@code
     *     windowed.inner.class.serde} is read
     * @param type the serializer or deserializer interface
     * @param given the instance that the user passed to the constructor, if any
     * @throws IllegalArgumentException if there is neither an instance nor a configured class, or they conflict
     * @throws ConfigException if the class cannot be instantiated
     */
    @SuppressWarnings("unchecked") // the configuration determines the key type
    static <T> T configured(Map<String, ?> configs, String preferred, Class<? super T> type, @Nullable T given) {
        String setting = configs.get(preferred) == null ? LEGACY_SETTING : preferred;
        Object value = configs.get(setting);
        if (value == null) {
            if (given == null) {
                throw new IllegalArgumentException("the inner " + type.getSimpleName()
                        + " is missing: pass it to the constructor, or set " + preferred);
            }
            return given;
        }
        String className = value instanceof Class<?> named
                ? named.getName()
                : value.toString().trim();
        Object instance = instantiate(setting, value, className);
        if (instance instanceof Serde<?> serde) {
            instance = type.isInstance(serde.serializer()) ? serde.serializer() : serde.deserializer();
        }
        if (!type.isInstance(instance)) {
            throw new ConfigException(setting, className, "it is neither a " + type.getName() + " nor a Serde");
        }
        if (given != null && !given.getClass().equals(instance.getClass())) {
            throw new IllegalArgumentException(setting + " is " + className + ", but the constructor was given a "
                    + given.getClass().getName() + ": leave one out");
        }
        return given != null ? given : (T) instance;
    }

    private static Object instantiate(String setting, Object value, String className) {
        try {
            Class<?> type = value instanceof Class<?> given
                    ? given
                    : Class.forName(className, true, ClassLoading.currentLoader());
            return type.getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            ConfigException failed = new ConfigException(setting, className, "cannot be instantiated: " + e);
            failed.initCause(e);
            throw failed;
        }
    }
}
