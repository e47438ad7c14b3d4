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
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the clients of an application that has no supplier of its own. Its consumers obey an {@link UnpackLimit}.
 *
 * <p>Admin clients and restore consumers log one line of settings, where Kafka logs about a hundred. An instance opens
 * several of each.
 *
 * <p>Other consumers keep the public constructor, in which monitoring agents add their metrics reporters. So do
 * producers, whose settings cannot be parsed without being listed.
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
        return withOneLine("restore consumer", parsed, () -> getConsumer(config), () -> {
            Constructor<?> constructor = KafkaConsumer.class.getDeclaredConstructor(
                    ConsumerConfig.class, Deserializer.class, Deserializer.class);
            constructor.setAccessible(true);
            return (Consumer<byte[], byte[]>)
                    constructor.newInstance(parsed, new LimitedDeserializer(), new LimitedDeserializer());
        });
    }

    @Override
    public Admin getAdmin(Map<String, Object> config) {
        AdminClientConfig parsed = new AdminClientConfig(config, /* doLog= */ false) {};
        return withOneLine("admin client", parsed, () -> super.getAdmin(config), () -> {
            Class<?> type = KafkaAdminClient.class;
            Class<?> timeouts =
                    Class.forName(type.getName() + "$TimeoutProcessorFactory", false, type.getClassLoader());
            Method factory = type.getDeclaredMethod("createInternal", AdminClientConfig.class, timeouts);
            factory.setAccessible(true);
            return (Admin) factory.invoke(null, parsed, null);
        });
    }

    private static <T> T withOneLine(String kind, AbstractConfig parsed, Supplier<T> fallback, HiddenFactory<T> quiet) {
        // Parsed values hide passwords, and leave out unknown settings, which may be secrets too.
        LOG.info(
                "{} has the settings {}",
                kind,
                new TreeMap<>(Maps.filterKeys(parsed.values(), parsed.originals()::containsKey)));
        try {
            return quiet.create();
        } catch (InvocationTargetException failure) {
            Throwables.throwIfUnchecked(failure.getTargetException());
            throw new KafkaException("cannot create the " + kind, failure);
        } catch (ReflectiveOperationException | InaccessibleObjectException unsupported) {
            LOG.debug("this kafka-clients has no {} that does not list its settings", kind, unsupported);
            return fallback.get();
        }
    }

    /** Creates a client from parsed settings, for which kafka-clients has no public method. */
    private interface HiddenFactory<T> {
        T create() throws ReflectiveOperationException;
    }
}
