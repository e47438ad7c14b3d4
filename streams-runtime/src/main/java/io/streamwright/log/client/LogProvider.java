package io.streamwright.log.client;

import java.util.Map;

/** Opens the clients of an application or a command. Tests wrap it to inject faults. Thread-safe. */
@FunctionalInterface
public interface LogProvider {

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
