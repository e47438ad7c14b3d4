package io.streamwright.log.client;

import com.google.common.collect.ImmutableMap;
import io.streamwright.ClientInstanceIds;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * A snapshot of the ids under which brokers collect the metrics of an application's Kafka clients (KIP-714).
 *
 * @param admin the admin client's id; empty if it has none
 * @param consumers consumer ids by {@code client.id}, starting with the group member's
 * @param producers producer ids by {@code transactional.id}
 */
public record InstanceIds(Optional<Uuid> admin, Map<String, Uuid> consumers, Map<String, Uuid> producers)
        implements ClientInstanceIds {

    /** Creates a snapshot with immutable copies of the consumer and producer ids. */
    public InstanceIds {
        consumers = ImmutableMap.copyOf(consumers);
        producers = Map.copyOf(producers);
    }

    @Override
    public Uuid adminInstanceId() {
        return admin.orElseThrow(
                () -> new IllegalStateException("there is no admin client that pushes metrics: that needs"
                        + " Apache Kafka as the log, and enable.metrics.push=true"));
    }

    @Override
    public Map<String, Uuid> consumerInstanceIds() {
        return consumers;
    }

    @Override
    public Map<String, Uuid> producerInstanceIds() {
        return producers;
    }
}
