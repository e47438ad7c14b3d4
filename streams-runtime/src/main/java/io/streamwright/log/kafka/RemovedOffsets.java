package io.streamwright.log.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Tells the offsets that the cleaner has removed from the markers of transactions, which a consumer hides too.
 *
 * <p><b>Rule: a batch has one marker, or records with consecutive offsets, until the cleaner changes it.</b> A fetch of one byte returns one
 * batch (KIP-74). So a poll that includes aborted records advances by the number of its records, or by one if it has none.
 *
 * <p>Another service may return several batches regardless. So a finding counts only once a marker has come by itself, before the end.
 */
final class RemovedOffsets {
    /** How many batches to read beyond the suspect offsets. Each can take a round trip, and a healthy partition takes all of them. */
    private static final int MAX_FURTHER_POLLS = 64;

    private RemovedOffsets() {}

    /** Returns the settings for the consumer of {@link #areFound}, given those of a reader. */
    static Map<String, Object> settings(Map<String, Object> ofReader) {
        Map<String, Object> settings = new HashMap<>(ofReader);
        settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
        settings.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, 1);
        settings.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, 1);
        settings.put(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG, 1);
        settings.remove(
                ConsumerConfig.INTERCEPTOR_CLASSES_CONFIG); // they may drop records, and must not see aborted ones
        return settings;
    }

    /** Returns whether a range of existing offsets proves a removal, below {@code suspectEndOffset} or in the next batches. */
    static boolean areFound(
            Consumer<byte[], byte[]> consumer,
            TopicPartition partition,
            long startOffset,
            long suspectEndOffset,
            long endOffset,
            Duration timeout) {
        consumer.assign(Set.of(partition));
        consumer.seek(partition, startOffset);
        boolean lacksOffsets = false;
        boolean hasSingleBatches = false;
        long position = startOffset;
        int furtherPolls = 0;
        while (furtherPolls < MAX_FURTHER_POLLS && position < endOffset) {
            furtherPolls += position < suspectEndOffset ? 0 : 1;
            int records = consumer.poll(timeout).count();
            long offsets = consumer.position(partition) - position;
            if (offsets <= 0) {
                throw new TimeoutException("reading " + partition + " is stalled at offset " + position);
            }
            position += offsets;
            lacksOffsets |= offsets > Math.max(1, records);
            hasSingleBatches |= records == 0 && offsets == 1 && position < endOffset;
            if (lacksOffsets && hasSingleBatches) {
                return true;
            }
        }
        return false;
    }
}
