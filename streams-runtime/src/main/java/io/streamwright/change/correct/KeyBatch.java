package io.streamwright.change.correct;

import io.streamwright.bytes.HeapShare;
import io.streamwright.control.Correction;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.task.input.RecordBytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The next keys of a {@link Correction} for one task, in the order of their offsets.
 *
 * @param nextOffset where the next batch begins; empty if this is the last
 * @param isLost whether the remaining keys were deleted before they could be read
 */
record KeyBatch(List<StaleKey> keys, OptionalLong nextOffset, boolean isLost) {
    static final KeyBatch END = new KeyBatch(List.of(), OptionalLong.empty(), false);
    static final KeyBatch LOST = new KeyBatch(List.of(), OptionalLong.empty(), true);

    private static final long MAX_HEAP_BYTES = HeapShare.CORRECTED_KEYS_OF_A_TASK.bytes();
    private static final int KEY_OVERHEAD_BYTES = 100;

    /** Reads a batch, and blocks meanwhile. Returns nothing if its keys were deleted. Keeps the values only if asked to. */
    static Optional<KeyBatch> read(
            EngineLog log, Correction correction, int partition, long fromOffset, boolean keepsValues) {
        Correction.Range range = Objects.requireNonNull(correction.ranges().get(partition));
        TopicPartition source = correction.keysOf(partition);
        boolean isNoted = correction.kind() == Correction.Kind.NOTED;
        long startOffset = Math.max(fromOffset, range.startOffset());
        LogAdmin topics = log.topics();
        if (topics.partitionCounts(Set.of(source.topic())).isEmpty()) {
            return Optional.empty();
        }
        long highWatermark = offset(topics::endOffsets, source);
        if (highWatermark < range.endOffset() || (isNoted && offset(topics::startOffsets, source) > startOffset)) {
            return Optional.empty();
        }
        long endOffset = isNoted ? range.endOffset() : highWatermark;
        Map<Slot, StaleKey> keys = new LinkedHashMap<>();
        var heapBytes = new AtomicLong();
        var nextOffset = new AtomicLong();
        boolean isLast = CommittedScan.scan(log, source, startOffset, endOffset, record -> {
            if (record.key() != null && record.offset() < endOffset) {
                boolean isInRange = record.offset() < range.endOffset();
                // A record behind the range says less about the output than one within it. Only its value can add
                // something.
                var id = new Slot(Bytes.wrap(record.key()), keepsValues && !isInRange);
                StaleKey key = isNoted ? StaleKey.ofNote(record) : StaleKey.ofRow(record, isInRange, keepsValues);
                if (isInRange || key.value() != null || !keys.containsKey(id)) {
                    heapBytes.addAndGet(-heapBytesOf(keys.remove(id)));
                    // The outputs have had the deletions within the range.
                    if (record.value() != null || !isInRange) {
                        keys.put(id, key);
                        heapBytes.addAndGet(heapBytesOf(key));
                    }
                }
            }
            nextOffset.set(record.offset() + 1);
            return heapBytes.get() < MAX_HEAP_BYTES;
        });
        return Optional.of(new KeyBatch(
                List.copyOf(keys.values()), isLast ? OptionalLong.empty() : OptionalLong.of(nextOffset.get()), false));
    }

    private static long heapBytesOf(@Nullable StaleKey key) {
        return key == null ? 0 : KEY_OVERHEAD_BYTES + RecordBytes.payload(key.key(), key.value(), key.headers());
    }

    KeyBatch withTimestamps(LongUnaryOperator change) {
        return new KeyBatch(
                keys.stream()
                        .map(key -> key.withTimestamp(change.applyAsLong(key.timestamp())))
                        .toList(),
                nextOffset,
                isLost);
    }

    private static long offset(
            Function<Set<TopicPartition>, Map<TopicPartition, Long>> lookup, TopicPartition partition) {
        return Objects.requireNonNull(lookup.apply(Set.of(partition)).get(partition));
    }

    private record Slot(Bytes key, boolean isLaterValue) {}
}
