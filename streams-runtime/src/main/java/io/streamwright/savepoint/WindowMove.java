package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.collect.ObjectArrays;
import com.google.common.math.LongMath;
import io.streamwright.control.StateDescription;
import io.streamwright.log.LogRecord;
import io.streamwright.store.window.Emitted;
import io.streamwright.store.window.KeyForm;
import io.streamwright.store.window.RetainedFrom;
import io.streamwright.store.window.WindowHeader;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.time.MovedTimes;
import io.streamwright.topology.FormerProgress;
import io.streamwright.topology.RowKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * Gives each new partition of a window or session store the retention and the emission progress of the slowest of its sources.
 *
 * <p>Confined to one thread.
 */
final class WindowMove {
    /** Kafka Streams expires windows in segments of at least this length. */
    private static final long MIN_SEGMENT_MS = 60_000;

    private static final Pattern SIZE = Pattern.compile("size (\\d+) ms(?!, custom)");

    private final RowPlacement placement;
    private final KeyForm form;
    private final List<Times> sources = new ArrayList<>();
    private final List<Times> targets = new ArrayList<>();

    /**
     * Reads the times of the former partitions.
     *
     * @param committed returns the offset metadata of a former task
     */
    WindowMove(
            RowPlacement placement,
            List<RecordFile> files,
            Path directory,
            IntFunction<List<CommittedTime>> committed,
            int partitions) {
        this.placement = placement;
        this.form = placement.partitioning().kind() == RowKind.SESSIONS ? KeyForm.SESSION : KeyForm.WINDOW;
        for (int partition = 0; partition < partitions; partition++) {
            var times = new Times();
            if (partition < files.size()) {
                files.get(partition).forEach(directory, times::add);
                times.addCommitted(committed.apply(partition));
            }
            sources.add(times);
        }
        IntStream.range(0, partitions)
                .mapToObj(placement::sourcesOf)
                .map(this::merge)
                .forEach(targets::add);
    }

    /** Prepares for a change of keys. Any partition can then get windows of any other, and keeps its own emission progress. */
    WindowMove amongAll() {
        if (sources.stream().anyMatch(times -> times.emitted.hasFormerTasks())) {
            throw new SavepointException("store " + placement.store()
                    + " has not caught up since its rescale. Run the application until its event time has advanced");
        }
        for (int partition = 0; partition < targets.size(); partition++) {
            Times target = merge(IntStream.range(0, sources.size()).boxed().toList());
            target.emitted = sources.get(partition).emitted;
            targets.set(partition, target);
        }
        return this;
    }

    /** Returns whether two partitions agree on whether the final result of a window has been emitted. */
    boolean isEmittedAlike(LogRecord window, StateDescription store, int former, int next) {
        long one = emitted(former).get(FormerProgress.CLOSED);
        long other = emitted(next).get(FormerProgress.CLOSED);
        long timeMs = form.timeOf(requireNonNull(window.key()));
        Matcher size = SIZE.matcher(store.shape());
        boolean hasSize = size.find();
        long earliestMs = timeMs + (hasSize ? Long.parseLong(size.group(1)) : 0);
        long latestMs = LongMath.saturatedAdd(
                earliestMs,
                hasSize || form == KeyForm.SESSION
                        ? 1
                        : placement.partitioning().retentionMs());
        return one == other || latestMs <= Math.min(one, other) || earliestMs > Math.max(one, other);
    }

    private Times merge(List<Integer> partitions) {
        var merged = new Times();
        if (!partitions.isEmpty()) {
            Map<Integer, Times> former = Maps.toMap(partitions, sources::get);
            long firstLiveMs =
                    former.values().stream().mapToLong(Times::firstLiveMs).min().orElseThrow();
            if (former.values().stream().anyMatch(times -> times.retentionStartMs() > firstLiveMs)) {
                merged.retainedFromMs = firstLiveMs;
            }
            merged.emitted = Emitted.merge(
                    Maps.transformValues(former, times -> times.emitted),
                    placement.keys().before(),
                    placement.partitioning().windowBytes());
        }
        return merged;
    }

    /** Returns whether a record is a window that its former task had not expired. */
    boolean isLive(LogRecord record, int former) {
        return record.value() != null
                && Emitted.entryIn(record, form) == null
                && form.timeOf(requireNonNull(record.key()))
                        >= sources.get(former).firstLiveMs();
    }

    /** Returns the record of a window for a new partition. */
    LogRecord moved(LogRecord record, int partition) {
        Times target = targets.get(partition);
        Header[] own = RetainedFrom.without(record.headers());
        var moved = new LogRecord(
                record.offset(),
                record.timestamp(),
                record.key(),
                record.value(),
                target.retainedFromMs == WindowHeader.NOT_RETAINED
                        ? own
                        : ObjectArrays.concat(own, RetainedFrom.header(target.retainedFromMs)));
        target.add(moved);
        return moved;
    }

    Emitted emitted(int partition) {
        return targets.get(partition).emitted;
    }

    /** Returns the record with a partition's {@link Emitted}, which follows its windows. */
    LogRecord lastRecord(int partition) {
        Times target = targets.get(partition);
        boolean hasExpired = target.retentionStartMs()
                > Math.max(MIN_SEGMENT_MS, placement.partitioning().retentionMs());
        return new LogRecord(
                -1,
                Math.max(0, target.newestMs),
                Emitted.changelogKey(form),
                hasExpired ? new byte[0] : null,
                new Header[] {new RecordHeader(Emitted.HEADER, target.emitted.toBytes())});
    }

    /** The times that a restore derives from one partition. */
    private final class Times {
        private long observedMs = -1;
        private long newestMs = -1;
        private long retainedFromMs = WindowHeader.NOT_RETAINED;
        private Emitted emitted = Emitted.of(null);

        void add(LogRecord record) {
            byte[] entry = Emitted.entryIn(record, form);
            if (entry != null) {
                emitted = Emitted.of(entry);
            } else {
                observedMs = Math.max(observedMs, form.timeOf(requireNonNull(record.key())));
                newestMs = Math.max(newestMs, record.timestamp());
                retainedFromMs = RetainedFrom.in(record.headers());
            }
        }

        void addCommitted(List<CommittedTime> ofInputs) {
            String store = placement.store();
            if (emitted.isPartial()) {
                throw new SavepointException("store " + store
                        + " has emitted only some of its closed windows. Run the application until it is idle");
            }
            long closedMs = ofInputs.stream()
                    .mapToLong(time -> time.closings().getOrDefault(store, -1L))
                    .reduce(emitted.get(FormerProgress.CLOSED), Math::max);
            emitted = emitted.with(
                    MovedTimes.clockTimeMs(ofInputs, store, newestMs), Map.of(FormerProgress.CLOSED, closedMs));
        }

        long retentionStartMs() {
            return Math.max(0, observedMs - placement.partitioning().retentionMs() + 1);
        }

        long firstLiveMs() {
            return Math.min(retainedFromMs, retentionStartMs());
        }
    }
}
