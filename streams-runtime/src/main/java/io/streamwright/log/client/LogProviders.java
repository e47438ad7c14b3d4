package io.streamwright.log.client;

import io.streamwright.settings.ClassLoading;
import io.streamwright.settings.RawSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.apache.kafka.common.config.ConfigException;

/** Opens a client of a Kafka cluster or an embedded log, depending on the {@code bootstrap.servers} address. */
public final class LogProviders {
    private LogProviders() {}

    /** Returns a provider that opens any supported address, whether Kafka or embedded. */
    public static LogProvider installed() {
        return LogProviders::open;
    }

    /**
     * Opens a client of the log at an address, sharing the log if this process already has it open.
     *
     * @param address {@code embedded:PATH}, {@code memory:NAME}, or {@code host:port} of Apache Kafka
     * @param config settings by name; unknown ones are ignored
     * @throws ConfigException if no provider accepts the address
     */
    public static EngineLog open(String address, Map<String, ?> config) {
        String trimmed = address.trim();
        LogProvider provider = providerOf(trimmed)
                .orElseThrow(
                        () -> new ConfigException(
                                "bootstrap.servers",
                                address,
                                "expected embedded:PATH, memory:NAME, or a comma-separated list of host:port for Apache Kafka"));
        return ClassLoading.call(() -> provider.open(trimmed, RawSettings.of(config)));
    }

    /**
     * Returns whether a Kafka cluster or an embedded log may already exist at the {@code bootstrap.servers} address,
     * without creating anything or contacting any broker.
     */
    public static boolean mayExist(String address) {
        return providerOf(address.trim())
                .filter(provider -> provider.mayExist(address.trim()))
                .isPresent();
    }

    private static Optional<LogKind> providerOf(String address) {
        List<LogKind> providers = ClassLoading.providers(
                LogKind.class,
                ServiceLoader.load(LogKind.class, LogProviders.class.getClassLoader()),
                "io.streamwright.log.embedded.EmbeddedLogProvider",
                "io.streamwright.log.kafka.KafkaLogProvider");
        return providers.stream().filter(provider -> provider.accepts(address)).findFirst();
    }
}
