package io.streamwright.log;

import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.apache.kafka.common.config.ConfigException;

/** Opens logs by address. */
public final class Logs {
    private static final LogProvider INSTALLED = new LogProvider() {
        @Override
        public boolean accepts(String address) {
            return providerOf(address).isPresent();
        }

        @Override
        public LogClient open(String address, Map<String, ?> config) {
            return Logs.open(address, config);
        }
    };

    private Logs() {}

    /** Returns a provider that delegates to the installed providers, as {@link #open} does. */
    public static LogProvider installed() {
        return INSTALLED;
    }

    /**
     * Opens a client of the log at an address, sharing the log if this process already has it open.
     *
     * @param address {@code embedded:PATH}, {@code memory:NAME}, or {@code host:port} of Apache Kafka
     * @param config settings by name; unknown ones are ignored
     * @throws ConfigException if no provider accepts the address
     */
    public static LogClient open(String address, Map<String, ?> config) {
        return providerOf(address)
                .orElseThrow(
                        () -> new ConfigException(
                                "bootstrap.servers",
                                address,
                                "no log here has such an address; use embedded:PATH for a log in a directory, memory:NAME for one in memory, or host:port for Apache Kafka"))
                .open(address, config);
    }

    /** Returns whether a log may already exist at the address, without creating it or contacting any broker. */
    public static boolean mayExist(String address) {
        return providerOf(address)
                .filter(provider -> provider.mayExist(address))
                .isPresent();
    }

    private static Optional<LogProvider> providerOf(String address) {
        for (LogProvider provider : ServiceLoader.load(LogProvider.class, Logs.class.getClassLoader())) {
            if (provider.accepts(address)) {
                return Optional.of(provider);
            }
        }
        return Optional.empty();
    }
}
