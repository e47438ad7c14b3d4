package io.streamwright.task.sink;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.streamwright.log.LogRecord;
import io.streamwright.sink.SinkPosition;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.topology.RawInput;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;

/**
 * The part of a sink's former partition that a restored savepoint has copied to the start of the present one.
 *
 * <p>The sink may have written some of it, and only the sink knows how much. So each copied record has its former offset in
 * the header {@value #HEADER}, and a sink whose position lies in that part continues at the first record that is not below it.
 *
 * @param startOffset the former offset that the task had committed
 * @param copiedBelow the present offset behind the last copied record
 * @param continuesAnother whether an earlier restore has left out written records too
 */
public record FormerTopic(Uuid id, long startOffset, long endOffset, long copiedBelow, boolean continuesAnother) {
    static final String HEADER = "streamwright.formerOffset";
    private static final String PREFIX = "sink-former-";

    static Optional<FormerTopic> in(SavedTimes saved) {
        return Optional.of(new FormerTopic(
                        new Uuid(saved.get(PREFIX + "id-high"), saved.get(PREFIX + "id-low")),
                        saved.get(PREFIX + "start"),
                        saved.get(PREFIX + "end"),
                        saved.get(PREFIX + "copied"),
                        saved.get(PREFIX + "continues", 0) == 1))
                .filter(former -> former.endOffset != SavedTimes.NONE);
    }

    /** Returns the id by which a sink knew a partition, given the topic's id and the task's committed offset. */
    public static Uuid idOf(Uuid topicId, OffsetAndMetadata committed) {
        return TaskSink.substituteIdIn(
                        CommittedTime.decode(committed.metadata()).saved())
                .orElse(topicId);
    }

    /** Adds this to offset metadata. */
    public void save(SavedTimes saved) {
        saved.put(PREFIX + "id-high", id.getMostSignificantBits());
        saved.put(PREFIX + "id-low", id.getLeastSignificantBits());
        saved.put(PREFIX + "start", startOffset);
        saved.put(PREFIX + "end", endOffset);
        saved.put(PREFIX + "copied", copiedBelow);
        if (continuesAnother) {
            saved.put(PREFIX + "continues", 1);
        }
    }

    /** Returns whether a restore has left out written records, by a task's committed offset. */
    public static boolean lacksWrittenRecords(OffsetAndMetadata committed) {
        return in(CommittedTime.decode(committed.metadata()).saved())
                .filter(FormerTopic::hasLeftOutRecords)
                .isPresent();
    }

    boolean hasLeftOutRecords() {
        return startOffset > 0 || continuesAnother;
    }

    /** Returns which offsets an exception handler has skipped, by the former offset metadata. They are not copied. */
    public static LongPredicate skippedIn(SavedTimes saved) {
        var skipped = new SkippedRecords();
        skipped.restore(saved);
        return skipped::contains;
    }

    /** Returns the headers for the copy of a record. */
    public static Header[] headersOfCopy(LogRecord record) {
        return new RecordHeaders(record.headers())
                .remove(HEADER)
                .add(HEADER, Longs.toByteArray(record.offset()))
                .toArray();
    }

    static long offsetOf(RawInput copy) {
        return Longs.fromByteArray(requireNonNull(new RecordHeaders(copy.headers()).lastHeader(HEADER))
                .value());
    }

    boolean contains(SinkPosition stored) {
        return new Lineage(id.toString())
                .conflict(stored, startOffset, endOffset)
                .isEmpty();
    }
}
