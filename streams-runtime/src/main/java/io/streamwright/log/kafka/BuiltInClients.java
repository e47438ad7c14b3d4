package io.streamwright.log.kafka;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.KafkaClientSupplier;
import io.streamwright.StreamsConfig;
import io.streamwright.log.kafka.UnpackLimit.LimitedDeserializer;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the clients of an application that has no supplier of its own. Its consumers obey an {@link UnpackLimit}.
 *
 * <p>Restore consumers log one line of settings, where Kafka logs more than a hundred. A start opens several of
 * them, to read heartbeats, the deployment record and samples of rows.
 *
 * <p>Other consumers keep the public constructor, in which monitoring agents add their metrics reporters.
 */
final class BuiltInClients extends DefaultKafkaClientSupplier {
    private static final Logger LOG = LoggerFactory.getLogger(BuiltInClients.class);

    /** Returns the supplier that the application has configured, or else one of this class. */
    static KafkaClientSupplier unlessReplacedIn(Map<String, ?> settings) {
        return areReplacedIn(settings) ? configuredIn(settings) : new BuiltInClients();
    }

    static boolean areReplacedIn(Map<String, ?> settings) {
        Object given = settings.get(StreamsConfig.DEFAULT_CLIENT_SUPPLIER_CONFIG);
        Class<?> usual = DefaultKafkaClientSupplier.class;
        return given != null
                && !usual.equals(given)
                && !usual.equals(given.getClass())
                && !usual.getName().equals(given);
    }

    @Override
    public Consumer<byte[], byte[]> getConsumer(Map<String, Object> config) {
        return new KafkaConsumer<>(config, new LimitedDeserializer(), new LimitedDeserializer());
    }

    @Override
    public Consumer<byte[], byte[]> getGlobalConsumer(Map<String, Object> config) {
        return getConsumer(config);
    }

    @Override
    @SuppressWarnings("unchecked") // the deserializers decide the types
    public Consumer<byte[], byte[]> getRestoreConsumer(Map<String, Object> config) {
        Map<String, Object> complete = new HashMap<>(config);
        complete.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        complete.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        ConsumerConfig parsed = new ConsumerConfig(complete, /* doLog= */ false) {};
        try {
            Constructor<?> constructor = KafkaConsumer.class.getDeclaredConstructor(
                    ConsumerConfig.class, Deserializer.class, Deserializer.class);
            constructor.setAccessible(true);
            // Parsed values hide passwords, and leave out unknown settings, which may be secrets too.
            LOG.info(
                    "restore consumer has the settings {}",
                    new TreeMap<>(Maps.filterKeys(parsed.values(), config::containsKey)));
            return (Consumer<byte[], byte[]>)
                    constructor.newInstance(parsed, new LimitedDeserializer(), new LimitedDeserializer());
        } catch (InvocationTargetException failure) {
            Throwables.throwIfUnchecked(failure.getTargetException());
            throw new KafkaException("cannot create a restore consumer", failure);
        } catch (ReflectiveOperationException | InaccessibleObjectException unsupported) {
            LOG.debug("this kafka-clients has no consumer that does not list its settings", unsupported);
            return getConsumer(config);
        }
    }
}
