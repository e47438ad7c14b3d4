package io.streamwright.task.input;

import com.google.common.collect.Iterables;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.loop.Clock;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * Reports the first {@link OffsetGap} of each batch that a task reads from one partition. It does no work for each record.
 *
 * <p>Confined to the task's thread.
 */
public final class GapFinder {
    private final GapChecks checks;
    private final Clock clock;

    /** When the reader last lacked nothing, because it was at the end or had no rows yet. */
    private long wholeAtMs;

    /** When the reader last got to the end of what it had fetched. A later batch was fetched since, however long it has waited. */
    private long atEndMs;

    private boolean hasCaughtUp;

    /** Whether the partition has ended with a gap. The cleaner spares the newest segment, so that was a marker. */
    private boolean hasMarkers;

    public GapFinder(GapChecks checks, Clock clock) {
        this.checks = checks;
        this.clock = clock;
        this.atEndMs = clock.nowMs();
    }

    /** Takes a batch that the task has queued. */
    void fetched(FetchedRecords batch, long fromOffset, long partitionTime, boolean isLast) {
        if (fromOffset == 0) {
            wholeAtMs = clock.nowMs();
        }
        if (hasGap(batch, fromOffset)) {
            hasMarkers |= isLast && endsWithGap(batch);
            int before = countBeforeGap(batch, fromOffset);
            long previousMs = before == 0
                    ? partitionTime
                    : batch.records().get(before - 1).timestamp();
            checks.found(new OffsetGap(
                    batch.partition(),
                    fromOffset + before,
                    ageAfter(previousMs),
                    recordAgeOf(batch),
                    hasMarkers,
                    Optional.empty()));
        }
        noteEnd(isLast);
    }

    /** Takes a batch that is about to be loaded into a store. */
    public void loaded(FetchedRecords batch, long fromOffset, String store, OffsetAndMetadata committed) {
        if (hasGap(batch, fromOffset)) {
            hasMarkers |= hasCaughtUp && endsWithGap(batch); // a standby follows its task at the end
            checks.found(new OffsetGap(
                    batch.partition(),
                    fromOffset + countBeforeGap(batch, fromOffset),
                    ageAfter(CommittedTime.decode(committed.metadata()).partitionTime()),
                    recordAgeOf(batch),
                    hasMarkers,
                    Optional.of(new OffsetGap.Load(store, committed.offset()))));
        }
        noteEnd(batch.nextOffset() >= committed.offset());
    }

    private static boolean hasGap(FetchedRecords batch, long fromOffset) {
        return fromOffset + batch.records().size() < batch.nextOffset();
    }

    private static boolean endsWithGap(FetchedRecords batch) {
        return batch.records().isEmpty() || Iterables.getLast(batch.records()).offset() + 1 < batch.nextOffset();
    }

    private static int countBeforeGap(FetchedRecords batch, long fromOffset) {
        int low = 0;
        int high = batch.records().size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (batch.records().get(middle).offset() == fromOffset + middle) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** A missed record is younger than the one before it. A timestamp in the future tells nothing, unless it is near. */
    private long ageAfter(long previousMs) {
        long nowMs = clock.nowMs();
        return Math.min(Math.abs(nowMs - previousMs), Math.abs(nowMs - wholeAtMs));
    }

    private long recordAgeOf(FetchedRecords batch) {
        return batch.records().isEmpty()
                ? 0
                : Math.max(0, clock.nowMs() - batch.records().getFirst().timestamp());
    }

    private void noteEnd(boolean isAtEnd) {
        if (isAtEnd) {
            hasCaughtUp = true;
            wholeAtMs = Math.max(wholeAtMs, atEndMs);
            atEndMs = clock.nowMs();
        }
    }
}
