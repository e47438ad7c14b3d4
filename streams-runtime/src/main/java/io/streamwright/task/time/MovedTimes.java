package io.streamwright.task.time;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Adapts a task's saved times to a copy of its application, in which offsets, partitions or topic names differ. */
public final class MovedTimes {
    private MovedTimes() {}

    /**
     * Changes the entries that were committed for one input.
     *
     * @param input the input's former name
     * @param newNames of the internal topics, by their former names
     */
    public static void adapt(OffsetValues saved, String input, Map<String, String> newNames) {
        // These two are offsets. Their lowest values make readers wait for the task's next commit.
        replace(saved, Reading.PROCESSED, Reading.NONE_PROCESSED);
        replace(saved, InputProgress.idleKey(input), InputProgress.LIVE);
        Map<String, Long> renamed = new HashMap<>();
        newNames.forEach((former, topic) -> Streams.forEachPair(keys(former), keys(topic), (from, to) -> {
            Long value = saved.remove(from);
            if (value != null) {
                renamed.put(to, value);
            }
        }));
        renamed.forEach(saved::put);
    }

    /**
     * Returns the times for an input of a task that takes over keys from others.
     *
     * <p>Those had read all their input, so its time is the highest of theirs. But the slower ones may hold older results. So the
     * clocks start from their stores, and the task promises its readers nothing until its first pass has caught up.
     *
     * @param stores the names of all stores
     * @param topics the names of all repartition topics
     * @param maxLength of the encoded result, which otherwise loses what tools that set offsets lose
     */
    public static CommittedTime merge(
            List<CommittedTime> sources,
            Map<String, Long> closings,
            Set<String> stores,
            List<String> topics,
            int maxLength) {
        long partitionTimeMs =
                sources.stream().mapToLong(CommittedTime::partitionTime).reduce(CommittedTime.UNKNOWN, Math::max);
        long streamTimeMs = sources.stream()
                .mapToLong(source -> source.saved().get(EventTime.STREAM_TIME, source.partitionTime()))
                .reduce(CommittedTime.UNKNOWN, Math::max);
        var needed = new OffsetValues();
        needed.put(EventTime.STREAM_TIME, streamTimeMs);
        needed.put(OperatorClocks.TIMES_OMITTED, 1);
        needed.put(OperatorClocks.PAUSED, 1);
        needed.put(WriterProgress.LAST_NUMBER, 0);
        needed.put(Reading.PROCESSED, Reading.NONE_PROCESSED);

        var all = new OffsetValues();
        sources.forEach(source -> all.merge(source.saved()));
        all.remove(Reading.PROCESSED);
        if (all.get(Horizon.KEY) != OffsetValues.NONE) {
            needed.put(Horizon.KEY, all.get(Horizon.KEY));
        }
        all.merge(needed);
        stores.forEach(store -> all.remove(SharedClock.keyOf(store)));
        topics.stream().flatMap(WriterProgress::promiseKeys).forEach(name -> replace(all, name, Watermark.UNKNOWN));
        var whole = new CommittedTime(partitionTimeMs, closings, all);
        return whole.encode().length() <= maxLength ? whole : new CommittedTime(partitionTimeMs, Map.of(), needed);
    }

    /**
     * Returns the time that a store's operator had at a commit; -1 if the commit does not tell.
     *
     * @param newestMs the highest timestamp in the store
     */
    public static long clockTimeMs(List<CommittedTime> ofInputs, String store, long newestMs) {
        OffsetValues saved = OffsetValues.union(Lists.transform(ofInputs, CommittedTime::saved));
        boolean isOmitted = saved.get(OperatorClocks.TIMES_OMITTED) != OffsetValues.NONE
                || ofInputs.stream().allMatch(CommittedTime.NONE::equals);
        return isOmitted ? OffsetValues.NONE : saved.get(SharedClock.keyOf(store), newestMs);
    }

    private static void replace(OffsetValues saved, String name, long value) {
        if (saved.remove(name) != null) {
            saved.put(name, value);
        }
    }

    private static Stream<String> keys(String topic) {
        return Stream.concat(
                WriterProgress.keys(topic),
                Stream.of(InputTime.timeKey(topic), InputTime.floorKey(topic), InputProgress.idleKey(topic)));
    }
}
