package io.streamwright.log.kafka;

import io.streamwright.bytes.HeapShare;
import io.streamwright.log.client.ReaderOptions;
import java.util.OptionalInt;

/**
 * The limits of a reader's poll, which takes records from its consumer in steps.
 *
 * @param records the number of records after which no further step begins
 * @param bytes the unpacked size after which no further step begins
 * @param stepRecords the consumer's {@code max.poll.records}
 * @param stepBytes the {@link UnpackLimit} of a step
 */
record PollLimits(int records, int bytes, int stepRecords, long stepBytes) {
    /**
     * As many as Kafka Streams polls, so that a join sees its other side behind a burst as soon as it does there. More would enlarge the heap:
     * each polled record is several objects, which the garbage collector copies while they wait.
     */
    private static final int INPUT_RECORDS = 1_000;

    /** Enough to hide the fixed cost of a consumer's poll. */
    private static final int MAX_STEP_RECORDS = 500;

    private static final int MIN_STEP_RECORDS = 16;

    /** The size up to which the records of a step fit its limit, so that none is unpacked twice. */
    private static final int LARGE_RECORD_BYTES = 32 << 10;

    /** The same where nothing enforces the limit. Records of Kafka's usual maximum, 1 MiB, then take a quarter of the heap. */
    private static final int HUGE_RECORD_BYTES = 256 << 10;

    /**
     * Chooses the limits of a reader.
     *
     * @param configuredRecords the user's {@code max.poll.records}, which makes each poll one step
     * @param canDrop whether the consumer has the deserializers of {@link UnpackLimit}, and no interceptor that would see their results
     */
    static PollLimits of(ReaderOptions options, long heapBytes, OptionalInt configuredRecords, boolean canDrop) {
        int records = options.purpose() == ReaderOptions.Purpose.INPUT
                ? Math.min(options.maxPollRecords(), INPUT_RECORDS)
                : options.maxPollRecords();
        long stepBytes = HeapShare.STEP_OF_A_POLL.of(heapBytes);
        long fitting = stepBytes / (canDrop ? LARGE_RECORD_BYTES : HUGE_RECORD_BYTES);
        int stepRecords = Math.clamp(fitting, MIN_STEP_RECORDS, MAX_STEP_RECORDS);
        return new PollLimits(
                configuredRecords.orElse(records),
                (int) Math.min(options.maxPollBytes(), HeapShare.POLL.of(heapBytes)),
                configuredRecords.orElse(Math.min(records, stepRecords)),
                canDrop ? stepBytes : Long.MAX_VALUE);
    }
}
