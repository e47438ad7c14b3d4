package io.streamwright.log.kafka;

import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * An admin client for requests that must not share connections with others. It is opened when it is first needed.
 *
 * <p>Thread-safe: one lock.
 */
final class FurtherAdmin implements Supplier<Admin>, AutoCloseable {
    private final KafkaClients clients;
    private final String purpose;
    private final Map<String, Object> config;

    private @Nullable Admin admin;
    private boolean isClosed;

    FurtherAdmin(KafkaClients clients, String purpose, Map<String, Object> config) {
        this.clients = clients;
        this.purpose = purpose;
        this.config = config;
    }

    @Override
    public synchronized Admin get() {
        if (isClosed) {
            throw new KafkaException("the " + purpose + " admin client is closed");
        }
        if (admin == null) {
            admin = clients.openAdmin(purpose, config);
        }
        return admin;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (admin != null) {
            clients.release(admin);
        }
    }
}
