package io.streamwright.log;

import io.streamwright.log.client.LogProviders;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;

/** Opens a client of a Kafka cluster or an embedded log, depending on the {@code bootstrap.servers} address. */
public final class Logs {
    private Logs() {}

    /**
     * Opens a client of the log at an address, sharing the log if this process already has it open.
     *
     * @param address {@code embedded:PATH}, {@code memory:NAME}, or {@code host:port} of Apache Kafka
     * @param config settings by name; unknown ones are ignored
     * @throws ConfigException if the address has none of these forms
     */
    public static LogClient open(String address, Map<String, ?> config) {
        return LogProviders.open(address, config);
    }
}
