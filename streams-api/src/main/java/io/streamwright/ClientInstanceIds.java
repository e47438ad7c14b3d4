package io.streamwright;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The ids under which brokers of Apache Kafka keep the metrics that an application's clients push to them (KIP-714, KIP-1076).
 *
 * <p>Clients that push none, because {@link StreamsConfig#ENABLE_METRICS_PUSH_CONFIG} is false for them, have no id and are left out.
 */
public interface ClientInstanceIds {

    /**
     * Returns the id of the admin client.
     *
     * @throws IllegalStateException if it has none
     */
    Uuid adminInstanceId();

    /** Returns the ids of the consumers by {@code client.id}. */
    Map<String, Uuid> consumerInstanceIds();

    /** Returns the ids of the producers by {@code transactional.id}. */
    Map<String, Uuid> producerInstanceIds();
}
