package io.streamwright.task.output;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Rejects all records. Used by processors that maintain a store outside a transaction.
 *
 * @param part the sub-topology id, for messages
 */
public record NoOutput(int part) implements Output {

    @Override
    public KafkaException lookUp(String topic) {
        return refusal(topic);
    }

    @Override
    public int partitionCount(String topic) {
        throw refusal(topic);
    }

    @Override
    public KafkaException send(
            String topic,
            @Nullable Integer partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        return refusal(topic);
    }

    private KafkaException refusal(String topic) {
        return new KafkaException("sub-topology " + part + " keeps a store and writes no topic, not " + topic);
    }
}
