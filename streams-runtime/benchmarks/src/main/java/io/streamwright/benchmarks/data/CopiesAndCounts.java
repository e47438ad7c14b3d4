package io.streamwright.benchmarks.data;

import static com.google.common.base.Verify.verify;

import com.google.common.primitives.Longs;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The sequential model of both outputs of {@link Pipeline#COPY_AND_COUNT}. A record's timestamp gives its index. */
public final class CopiesAndCounts {
    private final Amounts input;
    private final FailureKind kind;
    private final List<Long> endIndexes;
    private final int[] partitionOfKey;

    /** Models the records of each partition whose indexes are below its entry in {@code endIndexes}. */
    public CopiesAndCounts(Amounts input, FailureKind kind, List<Long> endIndexes) {
        this.input = input;
        this.kind = kind;
        this.endIndexes = List.copyOf(endIndexes);
        this.partitionOfKey = input.partitionOfEachKey();
    }

    public static long indexOf(ConsumerRecord<?, ?> record) {
        return record.timestamp() - Dataset.START_MS;
    }

    /** Checks that each committed record has one copy, in order, unless it was skipped whole. */
    public void checkCopies(Iterable<ConsumerRecord<byte[], byte[]>> copies) {
        long[] nextIndexes = new long[input.partitions()];
        long missing = 0;
        for (long index = 0; index < input.records(); index++) {
            missing += isCopied(index) ? 1 : 0;
        }
        for (ConsumerRecord<byte[], byte[]> copy : copies) {
            long index = indexOf(copy);
            int key = input.key(index);
            verify(isCopied(index), "record %s has a copy, but is skipped or not committed", index);
            verify(index >= nextIndexes[partitionOfKey[key]], "the copy of record %s is repeated or late", index);
            verify(
                    input.decode(copy.key()) == key && Longs.fromByteArray(copy.value()) == Amounts.amount(index),
                    "the copy of record %s differs from it",
                    index);
            nextIndexes[partitionOfKey[key]] = index + 1;
            missing--;
        }
        verify(missing == 0, "%s copies are missing", missing);
    }

    private boolean isCopied(long index) {
        return kind == FailureKind.RECORD ? isCounted(index) : isCommitted(index);
    }

    private boolean isCounted(long index) {
        return isCommitted(index) && !kind.rejects(Amounts.amount(index));
    }

    private boolean isCommitted(long index) {
        return index < endIndexes.get(partitionOfKey[input.key(index)]);
    }

    /** Checks that the count of each key grows to the number of its committed records that were not skipped. */
    public void checkCounts(Iterable<ConsumerRecord<byte[], byte[]>> updates) {
        long[] counts = new long[input.keys()];
        for (ConsumerRecord<byte[], byte[]> update : updates) {
            int key = input.decode(update.key());
            long count = Longs.fromByteArray(update.value());
            verify(count > counts[key], "the count of key %s did not grow", key);
            counts[key] = count;
        }
        for (long index = 0; index < input.records(); index++) {
            counts[input.key(index)] -= isCounted(index) ? 1 : 0;
        }
        for (int key = 0; key < counts.length; key++) {
            verify(counts[key] == 0, "the count of key %s is off by %s", key, counts[key]);
        }
    }
}
