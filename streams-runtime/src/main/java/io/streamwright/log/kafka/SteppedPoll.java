package io.streamwright.log.kafka;

import com.google.common.collect.Sets;
import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.header.Header;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One poll of a reader, which takes records from its consumer in steps until it reaches its {@link PollLimits}.
 *
 * <p><b>Invariant:</b> after each step, the consumer's position in a partition follows the last record that was kept.
 *
 * <p>Confined to the reading thread.
 */
final class SteppedPoll {
    private static final Logger LOG = LoggerFactory.getLogger(SteppedPoll.class);

    private final Consumer<byte[], byte[]> consumer;
    private final PollLimits limits;
    private final boolean isIntercepted;
    private final Map<TopicPartition, Long> positions;
    private final Map<TopicPartition, ArrayList<LogRecord>> kept = new LinkedHashMap<>();

    private int records;
    private long bytes;
    private boolean wasStepFull;
    private boolean wasStepLarge;

    /** Prepares a poll, which advances the given positions. */
    SteppedPoll(
            Consumer<byte[], byte[]> consumer,
            PollLimits limits,
            boolean isIntercepted,
            Map<TopicPartition, Long> positions) {
        this.consumer = consumer;
        this.limits = limits;
        this.isIntercepted = isIntercepted;
        this.positions = positions;
    }

    /** Takes the steps, of which only the first waits or throws. */
    List<FetchedRecords> run(Duration timeout) {
        keep(step(timeout));
        while (wasStepFull && !wasStepLarge && records < limits.records() && bytes < limits.bytes()) {
            ConsumerRecords<byte[], byte[]> polled;
            try {
                polled = step(Duration.ZERO);
            } catch (WakeupException woken) {
                consumer.wakeup(); // for the next poll, since this one has records to return
                break;
            } catch (RuntimeException failure) {
                LOG.debug(
                        "a poll returns the records from before a failure; the next one fails if that lasts", failure);
                break;
            }
            keep(polled);
        }
        List<FetchedRecords> fetched = new ArrayList<>(kept.size());
        kept.forEach((partition, its) ->
                fetched.add(new FetchedRecords(partition, its, Objects.requireNonNull(positions.get(partition)))));
        return fetched;
    }

    private ConsumerRecords<byte[], byte[]> step(Duration timeout) {
        var limit = new UnpackLimit(consumer, limits.stepBytes());
        ConsumerRecords<byte[], byte[]> polled = limit.poll(timeout);
        wasStepFull = polled.count() >= limits.stepRecords();
        wasStepLarge = limit.hasEndedPoll();
        return polled;
    }

    private void keep(ConsumerRecords<byte[], byte[]> polled) {
        // An interceptor may drop the next offsets, without which no reader would get past a final marker.
        Map<TopicPartition, OffsetAndMetadata> nextOffsets = isIntercepted && polled.isEmpty()
                ? VersionedCalls.advancedPositions(consumer, positions)
                : VersionedCalls.nextOffsets(consumer, polled, positions);
        for (TopicPartition partition : Sets.union(nextOffsets.keySet(), polled.partitions())) {
            List<ConsumerRecord<byte[], byte[]>> all = polled.records(partition);
            int count = copyUntilDropped(all, kept.computeIfAbsent(partition, any -> new ArrayList<>()));
            records += count;
            if (count < all.size()) {
                long firstDropped = all.get(count).offset();
                consumer.seek(partition, firstDropped);
                positions.put(partition, firstDropped);
            } else {
                OffsetAndMetadata next = nextOffsets.get(partition);
                positions.put(partition, next == null ? all.get(count - 1).offset() + 1 : next.offset());
            }
        }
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

    boolean hasRecords() {
        return records > 0;
    }

    /** Returns whether the consumer may have sent a fetch while it still had records, and so without their partitions. */
    boolean mayHaveOmittedPartitions() {
        return records >= limits.stepRecords() || wasStepLarge;
    }
}
