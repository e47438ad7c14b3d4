package io.streamwright.store.rocksdb;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.StreamsException;
import io.streamwright.loop.LastSteps;
import io.streamwright.settings.ClassLoading;
import io.streamwright.state.RocksDBConfigSetter;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;
import org.rocksdb.ColumnFamilyOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the user's {@link RocksDBConfigSetter} to each store, and closes the setters with the database.
 *
 * <p>Confined to the task's thread.
 */
final class ConfigSetters implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigSetters.class);

    private final Map<String, Object> configs;
    private final Optional<Class<? extends RocksDBConfigSetter>> setterClass;
    private final List<Changed> changed = new ArrayList<>();

    /** A setter with the store and options that it configured. */
    private record Changed(String store, RocksDBConfigSetter setter, StoreOptions options) {}

    /**
     * Reads the setter class from the application's configuration.
     *
     * @throws ConfigException if the class is missing or is not a {@link RocksDBConfigSetter}
     */
    ConfigSetters(Map<String, Object> configs) {
        this.configs = configs;
        this.setterClass = Optional.ofNullable(configs.get(StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG))
                .map(ConfigSetters::setterClass);
    }

    private static Class<? extends RocksDBConfigSetter> setterClass(Object named) {
        try {
            Class<?> type = named instanceof Class<?> given ? given : loaded(named.toString());
            return type.asSubclass(RocksDBConfigSetter.class);
        } catch (ClassNotFoundException | ClassCastException e) {
            throw new ConfigException(
                    StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG,
                    named,
                    "it must be a class on the class path that implements " + RocksDBConfigSetter.class.getName());
        }
    }

    private static Class<?> loaded(String name) throws ClassNotFoundException {
        return Class.forName(name, true, ClassLoading.currentLoader());
    }

    /**
     * Returns the options of a store's column family, which the caller must close.
     *
     * @param database the database options, which the setter may change
     * @param defaults stay open and unchanged
     */
    ColumnFamilyOptions of(String store, DatabaseSettings database, ColumnFamilyOptions defaults) {
        if (setterClass.isEmpty()) {
            return new ColumnFamilyOptions(defaults);
        }
        RocksDBConfigSetter setter = newSetter(setterClass.get());
        var options = new StoreOptions(database, defaults);
        changed.add(new Changed(store, setter, options));
        setter.setConfig(store, options, configs);
        if (!options.isOwningHandle()) {
            throw new StreamsException(setter.getClass().getName() + " has closed the options of store " + store
                    + ", which still needs them: close only the objects that the setter created");
        }
        warn(store, setter, options.refused(), options.applyToDatabase());
        if (options.level0SlowdownWritesTrigger() == WriteThrottle.SLOWDOWN_FILES
                && options.level0StopWritesTrigger() < WriteThrottle.SLOWDOWN_FILES) {
            // The setter has chosen only the stop trigger, which RocksDB would raise to our slowdown trigger.
            options.setLevel0SlowdownWritesTrigger(
                    Math.min(WriteThrottle.ROCKSDB_SLOWDOWN_FILES, options.level0StopWritesTrigger()));
        }
        return new ColumnFamilyOptions(options);
    }

    private static RocksDBConfigSetter newSetter(Class<? extends RocksDBConfigSetter> type) {
        try {
            return type.getDeclaredConstructor().newInstance();
        } catch (InvocationTargetException e) {
            Throwable cause = e.getCause();
            throw new StreamsException("the constructor of " + type.getName() + " failed", cause == null ? e : cause);
        } catch (ReflectiveOperationException e) {
            throw new ConfigException(
                    StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG,
                    type.getName(),
                    "it needs a public constructor without parameters (" + e + ")");
        }
    }

    private static void warn(String store, RocksDBConfigSetter setter, List<String> refused, List<String> ofDatabase) {
        if (!refused.isEmpty()) {
            LOG.warn(
                    "store={} setter={} ignored={} as the store's content or the order of its keys would change; leave them out",
                    store,
                    setter.getClass().getName(),
                    refused);
        }
        if (!ofDatabase.isEmpty()) {
            LOG.warn(
                    "store={} setter={} ignored={} as the database that all stores of a task share does not allow them, or has other values from an earlier store; see RocksDBConfigSetter",
                    store,
                    setter.getClass().getName(),
                    ofDatabase);
        }
    }

    /** Lets the setters release their resources. Called once, when the database is closed. */
    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>();
        for (Changed one : changed) {
            steps.add(() -> one.setter().close(one.store(), one.options()));
            steps.add(one.options()::close);
        }
        changed.clear();
        LastSteps.take(steps);
    }
}
