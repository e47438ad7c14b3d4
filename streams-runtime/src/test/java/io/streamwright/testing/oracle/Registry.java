package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.rows.RegistryPrefix;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.testing.SchemaIds;
import io.streamwright.testing.SchemaIds.Style;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;

/**
 * A server that all serdes of a generated topology call. An outage begins at a random call, so that it can strike any serde
 * first. Some topics also refuse the values of {@link FailingRecords}.
 *
 * <p>With schema ids, a key has other bytes in each store. It keeps its plain bytes in topics, so that those stay co-partitioned.
 */
final class Registry {
    private static final String SETTING = "simulated.registry";

    private final Choices choices;
    private final FailingRecords failures;
    private final boolean isUsed;
    private final SchemaIds ids = new SchemaIds();
    private final Style style;
    private final Set<String> writtenByChecks = new TreeSet<>();

    /** Null outside a simulated run. */
    private SimulatedApp app;

    private Runnable nextOutage;
    private long callsUntilOutage;
    private long downUntilMs;

    Registry(Choices choices, FailingRecords failures) {
        this.choices = choices;
        this.failures = failures;
        this.isUsed = choices.has(Feature.REGISTRY_OUTAGES)
                || choices.has(Feature.FAILING_RECORDS)
                || choices.has(Feature.SCHEMA_IDS);
        Style drawn = choices.dice("ids").pick(List.of(Style.BY_TOPIC, Style.FIRST_ID, Style.IN_HEADER));
        // A shadow has serdes of its own. If they met another topic first, it would rightly refuse the keys of its
        // savepoint.
        boolean getsOtherSerdes = choices.has(Feature.CHAIN) || Switches.mayUseSavepoints(choices);
        this.style = getsOtherSerdes && drawn == Style.FIRST_ID ? Style.BY_TOPIC : drawn;
    }

    /** Leaves a serde as it is in the other trials, because stores have shortcuts for Kafka's own. */
    <T> Serde<T> before(Serde<T> plain) {
        return isUsed ? new Calling<>(plain, style) : plain;
    }

    /** Returns the bytes that a stored key has in its topic. */
    static byte[] withoutId(byte[] key) {
        return RegistryPrefix.bodyOf(key);
    }

    /** Checks that only processing has called a serializer that registers schemas. */
    void checkEnd() {
        assertThat(writtenByChecks)
                .as("topics for which the check at a start has serialized")
                .isEmpty();
    }

    /** Begins a run. */
    void watch(SimulatedApp running) {
        app = running;
        callsUntilOutage = 0;
        downUntilMs = 0;
    }

    private <T> T call(String site, T data) {
        if (app != null && app.isInInstance()) {
            if (--callsUntilOutage == 0) {
                nextOutage.run();
            }
            if (app.elapsedMs() < downUntilMs) {
                throw new SerializationException("cannot " + site, new Unavailable());
            }
        }
        failures.mayRefuse(site, data);
        return data;
    }

    void addTo(Properties settings) {
        if (isUsed) {
            settings.put(SETTING, this);
            settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, DefaultSerde.class);
            settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, DefaultSerde.class);
            settings.put(
                    StreamsConfig.TRANSACTION_ERROR_CLASSIFIER_CONFIG,
                    ErrorClassifier.standard().withCategory(Unavailable.class, ErrorCategory.PRODUCER_RETRIABLE));
        }
    }

    /** Spreads outages over the time of the input. */
    void disturb(Exposure exposure, long endMs) {
        for (int index = 0; index < 3 && choices.has(Feature.REGISTRY_OUTAGES); index++) {
            Dice dice = choices.dice("registry" + index);
            if (choices.takes("registry" + index)) {
                app.at(endMs * dice.between(0, 99) / 100, () -> {
                    callsUntilOutage = dice.between(1, 60);
                    nextOutage = () -> goDown(dice.pick(List.of(1, 300, 2_000)), exposure);
                });
            }
        }
    }

    private void goDown(long durationMs, Exposure exposure) {
        app.cluster().timeline().note("the registry is down for " + durationMs);
        downUntilMs = app.elapsedMs() + durationMs;
        app.tasks().forEach(task -> exposure.ofTask(task.id(), durationMs));
        app.at(downUntilMs + 1_500, () -> {}); // the run is not quiet while tasks back off
    }

    private final class Calling<T> implements Serde<T>, Serializer<T>, Deserializer<T> {
        private final Serde<T> plain;
        private final Serde<T> withIds;
        private final boolean isKey;

        Calling(Serde<T> plain, Style style) {
            this.plain = plain;
            this.isKey = plain instanceof Serdes.StringSerde;
            this.withIds = ids.serde(plain, "schema", style, isKey);
        }

        /** A schema has the same id under each application id. */
        private static String subjectOf(String topic) {
            return ApplicationIds.replacePrefix(topic, ApplicationIds.FIRST + "-");
        }

        private boolean hasIds(String topic) {
            return choices.has(Feature.SCHEMA_IDS)
                    && subjectOf(topic).startsWith("app-")
                    && (!isKey || topic.endsWith("-changelog"));
        }

        private Serializer<T> writerOf(String topic) {
            if (hasIds(topic) && app != null && app.isDeploying()) {
                writtenByChecks.add(topic);
            }
            return (hasIds(topic) ? withIds : plain).serializer();
        }

        private Deserializer<T> readerOf(String topic) {
            return (hasIds(topic) ? withIds : plain).deserializer();
        }

        @Override
        public byte[] serialize(String topic, T data) {
            return writerOf(topic).serialize(subjectOf(topic), call("write " + topic, data));
        }

        @Override
        public byte[] serialize(String topic, Headers headers, T data) {
            return writerOf(topic).serialize(subjectOf(topic), headers, call("write " + topic, data));
        }

        @Override
        public T deserialize(String topic, byte[] bytes) {
            return call("read " + topic, readerOf(topic).deserialize(subjectOf(topic), bytes));
        }

        @Override
        public T deserialize(String topic, Headers headers, byte[] bytes) {
            return call("read " + topic, readerOf(topic).deserialize(subjectOf(topic), headers, bytes));
        }

        @Override
        public Serializer<T> serializer() {
            return this;
        }

        @Override
        public Deserializer<T> deserializer() {
            return this;
        }

        @Override
        public void configure(Map<String, ?> configs, boolean ofKeys) {}

        @Override
        public void close() {}
    }

    /** Strings as keys, and longs as values. */
    public static final class DefaultSerde implements Serde<Object> {
        private Serde<Object> serde;

        @Override
        @SuppressWarnings("unchecked") // a default serde has no static type
        public void configure(Map<String, ?> configs, boolean isKey) {
            Serde<?> plain = isKey ? Serdes.String() : Serdes.Long();
            var registry = (Registry) configs.get(SETTING);
            // Each task has an instance of its own, whose first topic depends on the order of its records.
            Style style = isKey && registry.style == Style.FIRST_ID ? Style.BY_TOPIC : registry.style;
            serde = registry.new Calling<>((Serde<Object>) plain, style);
        }

        @Override
        public Serializer<Object> serializer() {
            return serde.serializer();
        }

        @Override
        public Deserializer<Object> deserializer() {
            return serde.deserializer();
        }
    }

    static final class Unavailable extends RuntimeException {}
}
