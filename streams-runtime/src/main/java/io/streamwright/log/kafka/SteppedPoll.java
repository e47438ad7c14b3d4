package io.streamwright.log.kafka;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * One poll of a reader, which takes records from its consumer in steps until it reaches its {@link PollLimits}.
 *
 * <p><b>Invariant:</b> each {@linkplain #reached position reached} follows the last record that was kept. The consumer is at those positions
 * only if it {@linkplain #isConsumerIntact is intact}.
 *
 * <p>Confined to the reading thread.
 */
final class SteppedPoll {
    private final Consumer<byte[], byte[]> consumer;
    private final PollLimits limits;
    private final boolean isIntercepted;
    private final Map<TopicPartition, OffsetAndMetadata> start;
    private final Map<TopicPartition, OffsetAndMetadata> reached = new HashMap<>();
    private final Map<TopicPartition, ArrayList<LogRecord>> kept = new LinkedHashMap<>();

    private int records;
    private long bytes;
    private boolean wasStepFull;
    private boolean wasStepLarge;
    private @Nullable RuntimeException failure;

    /** Prepares a poll of a consumer that is at the given positions. */
    SteppedPoll(
            Consumer<byte[], byte[]> consumer,
            PollLimits limits,
            boolean isIntercepted,
            Map<TopicPartition, OffsetAndMetadata> start) {
        this.consumer = consumer;
        this.limits = limits;
        this.isIntercepted = isIntercepted;
        this.start = start;
    }

    /** Takes the steps, of which only the first waits. If one {@linkplain #failure fails}, returns the records of those before it. */
    List<FetchedRecords> run(Duration timeout) {
        Duration wait = timeout;
        do {
            ConsumerRecords<byte[], byte[]> polled;
            try {
                polled = step(wait);
            } catch (RuntimeException thrown) {
                failure = thrown;
                break;
            }
            keep(polled);
            wait = Duration.ZERO;
        } while (wasStepFull && !wasStepLarge && records < limits.records() && bytes < limits.bytes());
        List<FetchedRecords> fetched = new ArrayList<>(kept.size());
        kept.forEach((partition, its) -> fetched.add(
                new FetchedRecords(partition, its, position(partition).offset())));
        return fetched;
    }

    private OffsetAndMetadata position(TopicPartition partition) {
        return Objects.requireNonNull(reached.getOrDefault(partition, start.get(partition)));
    }

    private ConsumerRecords<byte[], byte[]> step(Duration timeout) {
        var limit = new UnpackLimit(consumer, limits.stepBytes());
        ConsumerRecords<byte[], byte[]> polled = limit.poll(timeout);
        wasStepFull = polled.count() >= limits.stepRecords();
        wasStepLarge = limit.hasEndedPoll();
        return polled;
    }

    private void keep(ConsumerRecords<byte[], byte[]> polled) {
        Map<TopicPartition, Long> before =
                Maps.asMap(start.keySet(), partition -> position(partition).offset());
        // An interceptor may drop the next offsets, without which no reader would get past a final marker.
        Map<TopicPartition, OffsetAndMetadata> nextOffsets = isIntercepted && polled.isEmpty()
                ? VersionedCalls.advancedPositions(consumer, before)
                : VersionedCalls.nextOffsets(consumer, polled, before);
        for (TopicPartition partition : Sets.union(nextOffsets.keySet(), polled.partitions())) {
            List<ConsumerRecord<byte[], byte[]>> all = polled.records(partition);
            int count = copyUntilDropped(all, kept.computeIfAbsent(partition, _ -> new ArrayList<>()));
            records += count;
            if (count < all.size()) {
                ConsumerRecord<byte[], byte[]> dropped = all.get(count);
                reached.put(partition, new OffsetAndMetadata(dropped.offset(), dropped.leaderEpoch(), ""));
                consumer.seek(partition, position(partition));
            } else {
                OffsetAndMetadata last = all.isEmpty() ? position(partition) : after(all.get(count - 1));
                OffsetAndMetadata next = nextOffsets.get(partition);
                // Markers behind the last record can belong to a later leader epoch.
                reached.put(partition, next == null || next.offset() == last.offset() ? last : next);
            }
        }
    }

    private static OffsetAndMetadata after(ConsumerRecord<?, ?> record) {
        return new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), "");
    }

    @SuppressWarnings("NonApiType") // for ensureCapacity
    private int copyUntilDropped(List<ConsumerRecord<byte[], byte[]>> polled, ArrayList<LogRecord> target) {
        target.ensureCapacity(target.size() + polled.size());
        // No iterator: tracing agents take each of its steps for the processing of a record.
        for (int index = 0; index < polled.size(); index++) {
            ConsumerRecord<byte[], byte[]> record = polled.get(index);
            if (UnpackLimit.isDropped(record)) {
                return index;
            }
            Header[] headers = record.headers().toArray();
            bytes += Payload.bytesOf(record.key(), record.value(), headers);
            target.add(new LogRecord(
                    record.offset(),
                    record.timestamp(),
                    record.key(),
                    record.value(),
                    headers.length == 0 ? LogRecord.NO_HEADERS : headers));
        }
        return polled.size();
    }

    /** Returns the next offset and the last leader epoch of each partition in the result. */
    Map<TopicPartition, OffsetAndMetadata> reached() {
        return reached;
    }

    /** Returns what the last step has thrown, if anything. */
    @Nullable
    RuntimeException failure() {
        return failure;
    }

    /**
     * Returns whether the consumer is at the positions reached. It reports a wake-up or a truncated log before it takes records.
     *
     * <p>After a truncation, a seek would also do harm. If the topic was recreated, the consumer would adopt the old leader epoch, and
     * ignore all metadata with a lower one.
     */
    boolean isConsumerIntact() {
        return failure == null || failure instanceof WakeupException || failure instanceof LogTruncationException;
    }

    boolean hasRecords() {
        return records > 0;
    }

    /** Returns whether the consumer may have sent a fetch while it still had records, and so without their partitions. */
    boolean mayHaveOmittedPartitions() {
        return records >= limits.stepRecords() || wasStepLarge;
    }
}
