package io.streamwright.task.sink;

import com.google.common.collect.ImmutableList;
import com.google.common.primitives.Longs;
import io.streamwright.log.LogRecord;
import io.streamwright.sink.SinkPosition;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.RawInput;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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
 * <p>The application can be saved again before its sink has left the former topic. So a partition has several <em>generations</em> of
 * former topics, from 0 for the latest, and each restore appends one more such header.
 *
 * @param startOffset the former offset that the task had committed
 * @param copiedBelow the offset behind the last copied record, in the topic that has followed this one
 * @param continuesAnother whether an earlier restore has left out written records too
 */
public record FormerTopic(Uuid id, long startOffset, long endOffset, long copiedBelow, boolean continuesAnother) {
    static final String HEADER = "streamwright.formerOffset";
    private static final String PREFIX = "sink-former-";

    /** Limits the offset metadata. */
    private static final int MAX_GENERATIONS = 4;

    /** Returns all generations, in order. */
    static List<FormerTopic> in(OffsetValues saved) {
        return IntStream.range(0, MAX_GENERATIONS)
                .mapToObj(generation -> in(saved, prefixOf(generation)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static String prefixOf(int generation) {
        return generation == 0 ? PREFIX : PREFIX + generation + "-";
    }

    private static Optional<FormerTopic> in(OffsetValues saved, String prefix) {
        return Optional.of(new FormerTopic(
                        new Uuid(saved.get(prefix + "id-high"), saved.get(prefix + "id-low")),
                        saved.get(prefix + "start"),
                        saved.get(prefix + "end"),
                        saved.get(prefix + "copied"),
                        saved.get(prefix + "continues", 0) == 1))
                .filter(former -> former.endOffset != OffsetValues.NONE);
    }

    /** Returns the generations after a restore. The earlier ones count only while the task has passed none of their records. */
    public static List<FormerTopic> afterRestore(
            Uuid topicId, OffsetAndMetadata committed, long endOffset, long copiedBelow) {
        OffsetValues saved = CommittedTime.decode(committed.metadata()).saved();
        List<FormerTopic> earlier = in(saved);
        var latest = new FormerTopic(
                TaskSink.substituteIdIn(saved).orElse(topicId),
                committed.offset(),
                endOffset,
                copiedBelow,
                earlier.stream().anyMatch(FormerTopic::hasLeftOutRecords));
        return Stream.concat(Stream.of(latest), earlier.stream())
                .limit(committed.offset() == 0 ? MAX_GENERATIONS : 1)
                .toList();
    }

    /** Adds all generations to offset metadata. */
    public static void save(List<FormerTopic> generations, OffsetValues saved) {
        for (int generation = 0; generation < generations.size(); generation++) {
            generations.get(generation).save(saved, prefixOf(generation));
        }
    }

    private void save(OffsetValues saved, String prefix) {
        saved.put(prefix + "id-high", id.getMostSignificantBits());
        saved.put(prefix + "id-low", id.getLeastSignificantBits());
        saved.put(prefix + "start", startOffset);
        saved.put(prefix + "end", endOffset);
        saved.put(prefix + "copied", copiedBelow);
        if (continuesAnother) {
            saved.put(prefix + "continues", 1);
        }
    }

    boolean hasLeftOutRecords() {
        return startOffset > 0 || continuesAnother;
    }

    /** Returns which offsets an exception handler has skipped, by the former offset metadata. They are not copied. */
    public static LongPredicate skippedIn(OffsetValues saved) {
        var skipped = new SkippedRecords();
        skipped.restore(saved);
        return skipped::contains;
    }

    /** Returns the headers for the copy of a record. */
    public static Header[] headersOfCopy(LogRecord record) {
        return new RecordHeaders(record.headers())
                .add(HEADER, Longs.toByteArray(record.offset()))
                .toArray();
    }

    /** The position of a sink in one of the generations. */
    record Position(int generation, long offset) {
        static final Position FIRST = new Position(0, 0);

        /** Returns whether the sink has written a copied record. One from a later topic has no header for this generation. */
        boolean covers(RawInput copy) {
            List<Header> offsets = ImmutableList.copyOf(new RecordHeaders(copy.headers()).headers(HEADER))
                    .reverse();
            return generation < offsets.size()
                    && Longs.fromByteArray(offsets.get(generation).value()) < offset;
        }
    }

    boolean contains(SinkPosition stored) {
        return new Lineage(id.toString())
                .conflict(stored, startOffset, endOffset)
                .isEmpty();
    }
}
