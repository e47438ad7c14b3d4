package io.streamwright.settings;

import io.streamwright.StreamsConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Derives Kafka client configurations from the application's settings. In increasing precedence: unprefixed settings,
 * prefixed settings (most specific last), and the values that exactly-once processing requires. Each client method
 * returns a new map. Custom settings reach every client, for its interceptors and login handlers.
 *
 * @param address the bootstrap servers
 * @param config the application's settings
 */
public record KafkaClientSettings(String address, Map<String, ?> config) {

    /** The highest {@code max.in.flight.requests.per.connection} that an idempotent producer allows. */
    public static final int MAX_IN_FLIGHT = 5;

    /** Keeps a copy of the settings. */
    public KafkaClientSettings {
        config = new HashMap<>(config); // may hold nulls
    }

    /** Returns the settings of an admin client. */
    public Map<String, Object> admin(String clientId) {
        Map<String, Object> settings = of(SettingNames.ADMIN, clientId, StreamsConfig.ADMIN_CLIENT_PREFIX);
        settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, address);
        // Unlike the other clients, the admin client does not push metrics by default.
        settings.putIfAbsent(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, true);
        return settings;
    }

    /**
     * Returns the settings of a read-committed byte-array consumer that does not commit offsets automatically.
     *
     * @param specialPrefix a prefix, such as {@code restore.consumer.}, whose settings override those under {@code
     *     consumer.}
     */
    public Map<String, Object> consumer(String clientId, String specialPrefix) {
        Map<String, Object> settings =
                of(SettingNames.CONSUMER, clientId, StreamsConfig.CONSUMER_PREFIX, specialPrefix);
        settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, address);
        settings.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        settings.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        settings.putIfAbsent(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        // The assignment is made by a member of the group (KIP-848's protocol lets the broker make it).
        settings.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "classic");
        return settings;
    }

    /**
     * Returns the settings of a consumer without a group, whose partitions are assigned manually.
     *
     * @param specialPrefix a prefix, such as {@code restore.consumer.}, whose settings override those under {@code
     *     consumer.}
     */
    public Map<String, Object> loneConsumer(String clientId, String specialPrefix) {
        Map<String, Object> settings = consumer(clientId, specialPrefix);
        settings.remove(ConsumerConfig.GROUP_ID_CONFIG);
        settings.remove(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG);
        settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none"); // the caller seeks explicitly
        return settings;
    }

    /** Returns the settings of an idempotent producer of bytes, without a transactional id. */
    public Map<String, Object> producer(String clientId) {
        Map<String, Object> settings = of(SettingNames.PRODUCER, clientId, StreamsConfig.PRODUCER_PREFIX);
        settings.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, address);
        settings.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        settings.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        settings.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
        settings.put(ProducerConfig.ACKS_CONFIG, "all");
        settings.remove(ProducerConfig.TRANSACTIONAL_ID_CONFIG);
        requireIdempotence(settings, ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, MAX_IN_FLIGHT);
        requireIdempotence(settings, ProducerConfig.RETRIES_CONFIG, Integer.MAX_VALUE);
        return settings;
    }

    /**
     * Checks that the producer setting {@code name} is from 1 to {@code max}, as idempotence requires. Any other value
     * is an error if exactly-once was requested explicitly; otherwise it is removed, since the settings may be meant
     * for at-least-once.
     */
    private void requireIdempotence(Map<String, Object> producer, String name, int max) {
        Object given = producer.get(name);
        if (ConfigDef.parseType(name, given, ConfigDef.Type.INT) instanceof Integer value
                && (value < 1 || value > max)) {
            if (RawSettings.requestExactlyOnce(config)) {
                throw new ConfigException(name, given, "exactly-once processing needs a value from 1 to " + max);
            }
            producer.remove(name);
        }
    }

    private Map<String, Object> of(Set<String> known, String clientId, String... prefixes) {
        Map<String, Object> settings = new HashMap<>();
        config.forEach((setting, value) -> {
            if ((known.contains(setting) || SettingNames.isCustom(setting)) && value != null) {
                settings.put(setting, value);
            }
        });
        settings.put(AdminClientConfig.CLIENT_ID_CONFIG, clientId);
        for (String prefix : prefixes) {
            config.forEach((setting, value) -> {
                if (setting.startsWith(prefix) && value != null) {
                    settings.put(setting.substring(prefix.length()), value);
                }
            });
        }
        return settings;
    }
}
