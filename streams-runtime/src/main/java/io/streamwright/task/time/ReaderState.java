package io.streamwright.task.time;

import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.SavedTimes;
import java.util.List;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * What the tasks that read one repartition topic have committed, taken together.
 *
 * @param offsetSum the sum of their offsets, which grows with every commit that could change the other values
 * @param partitionTimeMs their highest plausible partition time
 * @param times the highest value of each saved time
 */
record ReaderState(long offsetSum, long partitionTimeMs, SavedTimes times) {
    static final ReaderState NONE = of(List.of(), 0);

    static ReaderState of(List<OffsetAndMetadata> positions, long wallClockMs) {
        long offsetSum = 0;
        long partitionTimeMs = CommittedTime.UNKNOWN;
        var times = new SavedTimes();
        for (OffsetAndMetadata position : positions) {
            CommittedTime committed = CommittedTime.decode(position.metadata());
            offsetSum += position.offset();
            times.merge(committed.saved());
            if (FutureTimestamps.isPlausible(committed.partitionTime(), wallClockMs)) {
                partitionTimeMs = Math.max(partitionTimeMs, committed.partitionTime());
            }
        }
        return new ReaderState(offsetSum, partitionTimeMs, times);
    }
}
