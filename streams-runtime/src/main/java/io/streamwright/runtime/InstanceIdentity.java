package io.streamwright.runtime;

import io.streamwright.StreamsConfig;
import java.util.UUID;
import org.apache.kafka.common.Uuid;

/**
 * The ids that tell an instance from the others of its application.
 *
 * @param process different for each {@link StreamsApp}
 * @param clientId the prefix of the ids of its Kafka clients
 */
record InstanceIdentity(UUID process, String clientId) {
    /** Creates a new identity. As in Kafka Streams, the client id contains the process id unless it is configured. */
    static InstanceIdentity create(StreamsConfig config) {
        Uuid random = Uuid.randomUuid();
        var process = new UUID(random.getMostSignificantBits(), random.getLeastSignificantBits());
        String configured = config.getString(StreamsConfig.CLIENT_ID_CONFIG);
        return new InstanceIdentity(
                process, configured.isEmpty() ? config.applicationId() + "-" + process : configured);
    }
}
