package io.streamwright.examples.ledger;

import io.streamwright.examples.Topics;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicReader;
import java.io.IOException;
import java.util.function.BiConsumer;
import org.apache.kafka.common.serialization.Serdes;

/** Reads the committed records of a stopped ledger. */
@FunctionalInterface
public interface CommittedRecords {

    /**
     * Reads a topic from beginning to end.
     *
     * @param reading receives each key and value, in offset order within a partition
     */
    void read(String topic, BiConsumer<byte[], byte[]> reading) throws IOException, InterruptedException;

    /** Returns an implementation based on {@link TopicReader}. */
    static CommittedRecords on(LogClient log) {
        return (topic, reading) -> {
            Topics.forEach(
                    log,
                    topic,
                    Serdes.ByteArray(),
                    Serdes.ByteArray(),
                    record -> reading.accept(record.key(), record.value()));
        };
    }
}
