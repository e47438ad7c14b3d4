package io.streamwright.log;

import java.util.Map;

/**
 * Opens one kind of log; found with {@link java.util.ServiceLoader}.
 *
 * <p>Thread-safe.
 */
public interface LogProvider {

    /** Returns whether the address names a log of this kind. */
    boolean accepts(String address);

    /** Returns whether a log may already exist at the address, without contacting any broker. */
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
    LogClient open(String address, Map<String, ?> config);
}
