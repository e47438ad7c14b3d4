package io.streamwright;

import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Creates plain Kafka clients. Extend it to replace only some of them. */
public class DefaultKafkaClientSupplier implements KafkaClientSupplier {

    public DefaultKafkaClientSupplier() {}

    /** Returns the object or class that {@code default.client.supplier} names in these settings, or else the default. */
    public static KafkaClientSupplier configuredIn(Map<String, ?> settings) {
        String name = StreamsConfig.DEFAULT_CLIENT_SUPPLIER_CONFIG;
        Object given = settings.get(name);
        if (given == null) {
            return new DefaultKafkaClientSupplier();
        }
        if (given instanceof KafkaClientSupplier supplier) {
            return supplier;
        }
        ConfigDef definition = new ConfigDef().define(name, ConfigDef.Type.CLASS, ConfigDef.Importance.LOW, "");
        return new AbstractConfig(definition, settings, false).getConfiguredInstance(name, KafkaClientSupplier.class);
    }

    @Override
    public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Override
    public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
        return consumer(config);
    }

    @Override
    public Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config) {
        return consumer(config);
    }

    @Override
    public Consumer<byte[], byte[]> getGlobalConsumer(Map<String, Object> config) {
        return consumer(config);
    }

    private static Consumer<byte[], byte[]> consumer(Map<String, Object> config) {
        return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
