package io.streamwright.log.client;

import java.util.Map;

/**
 * Creates clients for one kind of backend, such as a Kafka cluster or the embedded log. Implementations are found with
 * {@link java.util.ServiceLoader}.
 *
 * <p>Thread-safe.
 */
public interface LogProvider {

    /**
     * Returns whether this provider handles the given {@code bootstrap.servers} address, such as {@code host:port} or
     * {@code embedded:PATH}.
     */
    boolean accepts(String address);

    /**
     * Returns whether a Kafka cluster or an embedded log may already exist at the {@code bootstrap.servers} address. No
     * broker is contacted, so only false is certain.
     */
    default boolean mayExist(String address) {
        return true;
    }

    /**
     * Opens a client of the log at an address. Clients of the same address in one process share the log.
     *
     * @param address as in {@code bootstrap.servers}, for example {@code embedded:./data}
     * @param config settings by name; unknown ones are ignored
     * @throws org.apache.kafka.common.errors.InvalidConfigurationException if the address or a setting is unusable, for
     *     example because another application has the directory open
     */
    EngineLog open(String address, Map<String, ?> config);
}
