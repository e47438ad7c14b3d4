package io.streamwright.settings;

import io.streamwright.StreamsConfig;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;

/** Tells the settings of this library and of Kafka's clients from custom ones. */
public final class SettingNames {
    // These Kafka classes load their default classes by name when they are initialized.
    public static final Set<String> ADMIN = ClassLoading.call(() -> AdminClientConfig.configNames());
    public static final Set<String> CONSUMER = ClassLoading.call(() -> ConsumerConfig.configNames());
    public static final Set<String> PRODUCER = ClassLoading.call(() -> ProducerConfig.configNames());

    private static final Set<String> STREAMS =
            Set.copyOf(StreamsConfig.configDef().names());
    private static final List<String> CLIENT_PREFIXES = List.of(
            StreamsConfig.CONSUMER_PREFIX,
            StreamsConfig.MAIN_CONSUMER_PREFIX,
            StreamsConfig.RESTORE_CONSUMER_PREFIX,
            StreamsConfig.GLOBAL_CONSUMER_PREFIX,
            StreamsConfig.PRODUCER_PREFIX,
            StreamsConfig.ADMIN_CLIENT_PREFIX);

    private SettingNames() {}

    /** Returns whether this library or Kafka defines the setting, which may have a prefix. */
    public static boolean isDefined(String name) {
        return STREAMS.contains(name)
                || name.startsWith(StreamsConfig.TOPIC_PREFIX)
                || name.startsWith(StreamsConfig.CLIENT_TAG_PREFIX)
                || isClientSetting(name)
                || CLIENT_PREFIXES.stream()
                        .anyMatch(
                                prefix -> name.startsWith(prefix) && isClientSetting(name.substring(prefix.length())));
    }

    /**
     * Returns whether the setting is the user's own: unknown to this library and Kafka, and without a client prefix
     * such as {@code consumer.}.
     */
    public static boolean isCustom(String name) {
        return !isDefined(name) && clientPrefixOf(name).isEmpty();
    }

    /** Returns the setting's prefix, such as {@code consumer.}; empty if it has none of a client. */
    public static String clientPrefixOf(String name) {
        return CLIENT_PREFIXES.stream().filter(name::startsWith).findAny().orElse("");
    }

    public static Stream<String> ofClients() {
        return Stream.of(ADMIN, CONSUMER, PRODUCER).flatMap(Set::stream);
    }

    private static boolean isClientSetting(String name) {
        return ADMIN.contains(name) || CONSUMER.contains(name) || PRODUCER.contains(name);
    }
}
