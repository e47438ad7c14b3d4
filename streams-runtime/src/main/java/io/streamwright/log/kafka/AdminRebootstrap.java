package io.streamwright.log.kafka;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.Map;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an admin client from spinning while no broker is reachable.
 *
 * <p>An admin client returns to its bootstrap servers whenever it finds no broker for a metadata request (KIP-899). That also
 * makes it forget the request, so it adds another after each {@code retry.backoff.ms}. Soon dozens are pending, and each repeats
 * the rebootstrap in every turn of the client's loop. No setting turns off this path alone. The second path, after a time without
 * metadata (KIP-1102), has no such fault, so it replaces the first.
 */
final class AdminRebootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRebootstrap.class);

    /** Unknown before kafka-clients 4.0. */
    static final String TRIGGER_MS = "metadata.recovery.rebootstrap.trigger.ms";

    private AdminRebootstrap() {}

    /** Leaves only the timed rebootstrap to a client whose timer is short. A client that the application has wrapped stays as it is. */
    static Admin onlyTimed(Admin admin, Map<String, Object> config) {
        if (admin instanceof KafkaAdminClient
                && AdminClientConfig.configNames().contains(TRIGGER_MS)
                && KafkaLogSettings.rebootstrapsSoon(config)) {
            try {
                // Its network client, which has the timer, keeps a copy of the configured strategy.
                Field strategy = KafkaAdminClient.class.getDeclaredField("metadataRecoveryStrategy");
                strategy.setAccessible(true);
                strategy.set(admin, MetadataRecoveryStrategy.NONE);
            } catch (ReflectiveOperationException | InaccessibleObjectException unsupported) {
                LOG.debug("the admin client of this kafka-clients rebootstraps in its own way", unsupported);
            }
        }
        return admin;
    }
}
