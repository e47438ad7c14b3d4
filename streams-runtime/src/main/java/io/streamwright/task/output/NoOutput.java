package io.streamwright.task.output;

import org.apache.kafka.common.KafkaException;

/**
 * Rejects all records. Used by processors that maintain a store outside a transaction.
 *
 * @param part the sub-topology id, for messages
 */
public record NoOutput(int part) implements Output {
    @Override
    public Topic topic(String name) {
        throw new KafkaException("sub-topology " + part + " keeps a store and writes no topic, not " + name);
    }
}
