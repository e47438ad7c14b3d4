package io.streamwright.task.graph;

import io.streamwright.StreamsMetrics;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.settings.Strictness;
import io.streamwright.store.KeyWatch;
import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.SerdeFactory;
import java.io.File;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a task, and the application's configuration and services.
 *
 * @param configs the configuration as the user supplied it
 * @param stateDirectory the directory of the task's stores
 * @param clock the time source for commits and punctuations
 * @param keyWatches by repartition topic, and by {@link KeyWatch#nameOf} for stores
 */
public record TaskEnvironment(
        String applicationId,
        TaskId taskId,
        Map<String, Object> configs,
        File stateDirectory,
        SerdeFactory newKeySerde,
        SerdeFactory newValueSerde,
        Clock clock,
        StreamsMetrics metrics,
        Map<String, KeyWatch> keyWatches) {
    /** The placeholder task id of global stores, which belong to no task. */
    public static final TaskId GLOBAL = new TaskId(-1, -1);

    public TaskEnvironment {
        configs = Collections.unmodifiableMap(new LinkedHashMap<>(configs));
    }

    public Strictness strictness() {
        return Strictness.of(configs);
    }

    /** Passes the defaults to a serializer or deserializer of the DSL that wraps one. */
    void supplyDefaults(Object serializerOrDeserializer) {
        if (serializerOrDeserializer instanceof DefaultSerdesAware aware) {
            aware.useDefaults(newKeySerde, newValueSerde);
        }
    }

    /** Returns a serializer of the topology, ready for use; for null, a new one of the default key serde. */
    @SuppressWarnings("unchecked") // the graph is untyped
    public Serializer<Object> keySerializer(@Nullable Serializer<?> given) {
        Serializer<?> serializer = given == null ? requiredKeySerde().serializer() : given;
        supplyDefaults(serializer);
        return (Serializer<Object>) serializer;
    }

    /** Creates a default key serde for one node or store, which shares it with no other. */
    Serde<?> requiredKeySerde() {
        return newDefault("key").orElseThrow(() -> noDefault(taskId, "key"));
    }

    Serde<?> requiredValueSerde() {
        return newDefault("value").orElseThrow(() -> noDefault(taskId, "value"));
    }

    /** Creates the default serde of "key" or "value". Without one, it is empty if strict, and otherwise a {@link MissingSerde}. */
    Optional<Serde<?>> newDefault(String part) {
        Serde<?> configured = (part.equals("key") ? newKeySerde : newValueSerde).create();
        return configured == null && strictness() == Strictness.LENIENT
                ? Optional.of(new MissingSerde(noDefault(taskId, part)))
                : Optional.ofNullable(configured);
    }

    private static ConfigException noDefault(TaskId task, String part) {
        return new ConfigException("task " + task + " needs a default " + part + " serde: set default." + part
                + ".serde, or name a serde where the topology leaves it open");
    }

    /** Returns the settings that start with a prefix, with the prefix removed. */
    Map<String, Object> configsWithPrefix(String prefix) {
        Map<String, Object> found = new LinkedHashMap<>();
        configs.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), value);
            }
        });
        return found;
    }
}
