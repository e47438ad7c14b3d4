package io.streamwright.change.input;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.loop.Clock;
import io.streamwright.task.input.OffsetGap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Tells whether a partition of an input is whole for its readers from an offset on. It changes nothing. Confined to one thread.
 *
 * <p>The answer rests on what both logs do:
 *
 * <ul>
 * <li>Retention moves the start offset. Compaction does not, and leaves offsets without a record. So do transactions, whose markers
 * a consumer cannot see.
 * <li>The cleaner compacts a prefix, and leaves each key in it once. So it has not passed a record whose key also occurs before.
 * <li>It removes a record only for a later one in that prefix, which costs a table nothing.
 * <li>It removes a tombstone after the key's older records, and {@code delete.retention.ms} after it first kept it (KIP-534). So a
 * table has missed no deletion if each of its keys still has a record.
 * </ul>
 *
 * <p>Settings can be hidden, and can have changed. They tell a likely loss from a doubt, and are never required.
 */
public final class RetainedInput {
    /** A reader of transactions meets a gap in each batch. Below this lag, those count as markers unless it is overdue. */
    static final long LIVE_MS = 5_000;

    /** How far to search on each side of an offset for a repeated key, and for a gap that could only raise a doubt. */
    private static final long SAMPLE_OFFSETS = 20_000;

    private static final String LACKS_RECORDS = "has offsets without a record, which compaction may have removed";
    private static final String LACKS_ROWS = "may have lost rows to compaction that a store is loaded from";
    private static final String LACKS_START = "has lost its first records, which a store is loaded from";

    private final InputLookups lookups;
    private final TopicPartition partition;
    private final long offset;
    private final long startOffset;
    private final long endOffset;
    private final Supplier<Long> cleanerBound = Suppliers.memoize(this::findCleanerBound);

    /**
     * The state with which the stores begin to read.
     *
     * @param ageMs how long ago they were at the offset
     * @param keys returns the keys that each table has of a partition; no table at all if they are unknown
     */
    public record State(long ageMs, Function<TopicPartition, List<Supplier<KeyIndex>>> keys) {
        /** Stores without rows, before records of any age. */
        public static final State EMPTY = new State(Long.MAX_VALUE, any -> List.of(() -> KeyIndex.EMPTY));
    }

    /** Which keys of a table have no record in the input, from the best finding to the worst. */
    private enum MissingKeys {
        NONE,
        UNKNOWN,
        SOME
    }

    RetainedInput(InputLookups lookups, TopicPartition partition, long offset) {
        this.lookups = lookups;
        this.partition = partition;
        this.offset = offset;
        this.startOffset = lookups.startOffset(partition);
        this.endOffset = lookups.stableOffset(partition);
    }

    /** Looks up the bounds of existing partitions, and returns them in order. */
    public static List<RetainedInput> from(LogClient log, Map<TopicPartition, Long> offsets) {
        if (offsets.isEmpty()) {
            return List.of();
        }
        var lookups = new InputLookups(log, Clock.system(), offsets.keySet(), new HashSet<>());
        return offsets.keySet().stream()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .map(each -> new RetainedInput(lookups, each, requireNonNull(offsets.get(each))))
                .toList();
    }

    static RetainedInput at(LogClient log, TopicPartition partition, long offset) {
        return from(log, Map.of(partition, offset)).get(0);
    }

    /** Returns what stores miss if they read from some offsets on. Partitions with the same loss give one. */
    public static List<InputLoss> losses(
            LogClient log, Map<TopicPartition, Long> offsets, InputReaders readers, State state) {
        return from(log, Maps.filterKeys(offsets, input -> readers.uses().containsRow(input.topic()))).stream()
                .flatMap(input -> input.lossesOf(readers, state).stream())
                .distinct()
                .toList();
    }

    private List<InputLoss> lossesOf(InputReaders readers, State state) {
        String topic = partition.topic();
        Set<String> all = readers.storesOn(topic, InputUse.values());
        if (offset < startOffset) {
            return List.of(new InputLoss(topic, all, "has lost records to retention or deletion", true));
        }
        Set<String> ofTables = readers.storesOn(topic, InputUse.ROWS, InputUse.UPDATES);
        Set<String> ofStreams = readers.storesOn(topic, InputUse.RECORDS, InputUse.UPDATES);
        List<InputLoss> losses = new ArrayList<>();
        try {
            MissingKeys missing =
                    !ofTables.isEmpty() && mayLackTombstones(state) ? missingKeys(state, () -> this) : MissingKeys.NONE;
            if (missing != MissingKeys.NONE) {
                // Only a missing key is proof, and without the settings retention explains that as well.
                losses.add(loss(
                        ofTables,
                        "may have lost the tombstones of saved rows to delete.retention.ms",
                        mayHaveExpiredTombstones(state)
                                && (isCleanerKnown() || startOffset == 0)
                                && missing == MissingKeys.SOME));
            }
            if (!ofStreams.isEmpty() && mayLackRecords(state)) {
                losses.add(loss(ofStreams, LACKS_RECORDS, isCompactionLikelyToHarm(readers, state)));
            }
        } catch (AuthorizationException | OffsetOutOfRangeException unreadable) {
            losses.add(loss(all, "cannot be checked for lost records (" + unreadable.getMessage() + ")", false));
        }
        return losses;
    }

    private boolean mayLackTombstones(State state) {
        if (state.equals(State.EMPTY) || offset >= endOffset) {
            return false;
        }
        long horizon = tombstoneHorizon().orElseGet(this::cleanOffset);
        return firstGap(offset, horizon) < horizon;
    }

    /** Compares each table's keys with the input, which it gets after them. */
    private MissingKeys missingKeys(State state, Supplier<RetainedInput> input) {
        return state.keys().apply(partition).stream()
                .map(Supplier::get)
                .map(keys -> input.get().missingAmong(keys))
                .max(Comparator.naturalOrder())
                .orElse(MissingKeys.UNKNOWN);
    }

    private MissingKeys missingAmong(KeyIndex keys) {
        var missing = new BitSet();
        missing.set(0, keys.size());
        scan(startOffset, endOffset, record -> {
            int index = keys.indexOf(record);
            if (index >= 0) {
                missing.clear(index);
            }
            return !missing.isEmpty();
        });
        if (missing.isEmpty()) {
            return MissingKeys.NONE;
        }
        // A store's serde may give the keys other bytes, such as another schema id.
        boolean sharesNoKey = missing.cardinality() == keys.size() && hasRecordIn(startOffset, offset);
        return sharesNoKey ? MissingKeys.UNKNOWN : MissingKeys.SOME;
    }

    private boolean mayLackRecords(State state) {
        if (offset >= endOffset) {
            return false;
        }
        long limit = suspectEndOffset();
        long gap = firstGap(offset, limit);
        return gap < limit && mayHaveCompactedFrom(gap, cleanOffset(), state);
    }

    /** Returns the offset up to which a search for removed records is worth its cost. */
    private long suspectEndOffset() {
        return Math.min(cleanOffset(), isCleanerKnown() ? endOffset : offset + SAMPLE_OFFSETS);
    }

    /** Empty stores miss the whole past of a table too. Without the settings, a gap counts only if it is no marker. */
    private boolean isCompactionLikelyToHarm(InputReaders readers, State state) {
        if (state.equals(State.EMPTY)) {
            return isCleanerKnown()
                    || (offset == 0 && firstGap(0, 1) == 0)
                    || (settings().isEmpty() && !hasTransactions());
        }
        // Transactions end with a marker. Their gaps prove nothing, unless the cleaner is known to have run.
        return isCleanerKnown()
                && (reportedCleanOffset().isPresent() || !endsWithMarker())
                && !readers.storesOn(partition.topic(), InputUse.RECORDS).isEmpty()
                && state.ageMs() >= durationMs(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG);
    }

    /** Returns what stores miss that are loaded from the records below the offset, where later ones may have replaced them. */
    public Optional<InputLoss> lossBelow(Set<String> stores, State state) {
        if (offset < endOffset
                && mayHaveCompactedFrom(offset, cleanOffset(), state)
                && firstGap(startOffset, offset) < offset) {
            return Optional.of(loss(stores, LACKS_ROWS, isCleanerKnown()));
        }
        return startOffset > 0
                ? Optional.of(new InputLoss(partition.topic(), stores, LACKS_START, false))
                : Optional.empty();
    }

    /**
     * Returns whether compaction may have removed records among markers. A task cannot always tell: it takes its gaps for markers while
     * it is live, and its search is bounded if the settings are hidden.
     */
    public boolean mayLackRecordsAmongMarkers() {
        return offset < endOffset
                && mayBeCompacted()
                && hasTransactions()
                && reportedCleanOffset()
                        .map(clean -> clean > offset)
                        .orElseGet(() -> cleanOffset() > offset + SAMPLE_OFFSETS || hasRemovedOffsets());
    }

    /** Returns what a task has probably missed that found no record at the offset. */
    List<InputLoss> lossesAtGap(OffsetGap gap, InputReaders readers, boolean isTable, State state) {
        List<InputLoss> losses = new ArrayList<>();
        if (isTable && isOverdue(gap) && hasMissedDeletion(gap, state)) {
            losses.add(loss(
                    readers.storesOn(partition.topic(), InputUse.ROWS, InputUse.UPDATES),
                    "may have lost unread tombstones to delete.retention.ms",
                    true));
        }
        Set<String> ofStreams = readers.storesOn(partition.topic(), InputUse.RECORDS);
        if (!ofStreams.isEmpty()
                && isCleanerSuspected(gap)
                && mayHaveCompactedFrom(offset, cleanerBound.get(), state)) {
            losses.add(loss(ofStreams, LACKS_RECORDS, true));
        }
        return losses;
    }

    private boolean hasMissedDeletion(OffsetGap gap, State state) {
        boolean isExplainedByRetention = startOffset > 0 && !mayBeCompacted();
        if (isExplainedByRetention || offset >= tombstoneHorizon().orElseGet(cleanerBound)) {
            return false;
        }
        // The task runs on, so its keys may come from beyond the former end.
        MissingKeys missing = missingKeys(state, () -> at(lookups.log(), partition, offset));
        return missing == MissingKeys.UNKNOWN ? isCleanerSuspected(gap) : missing == MissingKeys.SOME;
    }

    /** Returns what stores have probably missed that were loaded from the records below the offset, across a gap. */
    Optional<InputLoss> lossOfLoad(OffsetGap gap, Set<String> stores) {
        if (gap.offset() < startOffset) {
            return Optional.of(new InputLoss(partition.topic(), stores, LACKS_START, true));
        }
        // An expired tombstone is a gap of its own, which the task has yet to meet.
        return offset < endOffset && isCleanerSuspected(gap) && hasRecordIn(offset, cleanerBound.get())
                ? Optional.of(loss(stores, LACKS_ROWS, true))
                : Optional.empty();
    }

    /**
     * Returns whether compaction is a plausible cause of a task's gap. Markers are the other cause, and every restart meets them. So
     * among markers, it takes a topic that is known to be compacted, and an overdue reader or a gap that is wider than a marker.
     * Otherwise it takes proof from the log, which holds whatever the topic's policy is now.
     */
    private boolean isCleanerSuspected(OffsetGap gap) {
        if (reportedCleanOffset().isPresent()) {
            return true;
        }
        if (!(mayBeCompacted() || isOverdue(gap))) {
            // Only a task that was behind when the policy changed can have lost a record.
            return gap.ageMs() >= LIVE_MS && lookups.isFirstSearchOf(partition) && hasRemovedOffsets();
        }
        long lagMs = durationMs(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG);
        if (gap.hasMarkers() || hasTransactions()) {
            return (isCleanerKnown() && gap.ageMs() >= lagMs && (isOverdue(gap) || hasWideGap(gap.offset())))
                    || hasRemovedOffsets();
        }
        return gap.ageMs() >= lagMs || isNextRecordAsOldAs(lagMs);
    }

    private boolean hasRemovedOffsets() {
        return lookups.log()
                .findsRemovedOffsets(partition, Math.max(offset, startOffset), suspectEndOffset(), endOffset);
    }

    /** The cleaner compares its lag with the records' timestamps. So it can pass a backfill at once, however close its reader is. */
    private boolean isNextRecordAsOldAs(long ageMs) {
        var timestamp = new AtomicLong(Long.MAX_VALUE);
        scan(offset, endOffset, record -> {
            timestamp.set(record.timestamp());
            return false;
        });
        return timestamp.get() <= lookups.nowMs() - ageMs;
    }

    private boolean isOverdue(OffsetGap gap) {
        return gap.ageMs() >= lookups.overdueMs(partition.topic());
    }

    /** Returns whether a record that the cleaner may have passed follows two offsets without one. The first may precede {@code from}. */
    private boolean hasWideGap(long from) {
        var next = new AtomicLong(from - 1);
        return cleanerBound.get() > offset
                && !scan(
                        from - 1,
                        cleanerBound.get(),
                        record -> record.offset() - next.getAndSet(record.offset() + 1) <= 1);
    }

    /** Returns whether the partition ends with a marker, or has an open transaction. */
    private boolean hasTransactions() {
        return lookups.hasOpenTransaction(partition) || endsWithMarker();
    }

    private boolean endsWithMarker() {
        return firstGap(endOffset - 1, endOffset) < endOffset;
    }

    private boolean hasRecordIn(long from, long to) {
        return !scan(from, to, any -> false);
    }

    /** Returns whether the cleaner may have met a record at or behind an offset: one that is still there, or a tombstone that is not. */
    private boolean mayHaveCompactedFrom(long from, long cleanOffset, State state) {
        return hasRecordIn(from, cleanOffset)
                || (from < tombstoneHorizon().orElse(cleanOffset) && mayHaveExpiredTombstones(state));
    }

    private boolean mayHaveExpiredTombstones(State state) {
        return tombstoneHorizon().isPresent() || state.ageMs() >= durationMs(TopicConfig.DELETE_RETENTION_MS_CONFIG);
    }

    private Optional<Long> tombstoneHorizon() {
        return lookups.tombstoneHorizon(partition);
    }

    /** Returns an offset that the cleaner has not passed. The policy may have changed, so it counts only if markers explain the gaps. */
    private long cleanOffset() {
        return reportedCleanOffset().isPresent() || mayBeCompacted() || !hasTransactions() ? cleanerBound.get() : 0;
    }

    /** Returns an offset that the cleaner has never passed. It keeps no record without a key. */
    private long findCleanerBound() {
        if (reportedCleanOffset().isPresent()) {
            return Math.min(endOffset, reportedCleanOffset().orElseThrow());
        }

        Set<Long> keys = new HashSet<>();
        var repeated = new AtomicLong(endOffset);
        scan(offset - SAMPLE_OFFSETS, offset + SAMPLE_OFFSETS, record -> {
            if (record.key() == null || !keys.add(KeyIndex.hashOf(record.key()))) {
                repeated.set(record.offset());
            }
            return repeated.get() == endOffset;
        });
        return repeated.get();
    }

    /** Returns false if the topic's settings rule compaction out. */
    public boolean mayBeCompacted() {
        return lookups.mayBeCompacted(partition.topic());
    }

    /** Returns whether the topic is known to be compacted, or the log tells how far. */
    private boolean isCleanerKnown() {
        return (settings().isPresent() && mayBeCompacted())
                || reportedCleanOffset().isPresent();
    }

    /** Returns 0 for a setting that is hidden, since it then protects no record. */
    private long durationMs(String name) {
        return lookups.setting(partition.topic(), name).orElse(0L);
    }

    private Optional<Map<String, String>> settings() {
        return lookups.settings(partition.topic());
    }

    private Optional<Long> reportedCleanOffset() {
        return lookups.compactedOffset(partition);
    }

    private InputLoss loss(Set<String> stores, String cause, boolean isLikely) {
        return new InputLoss(
                partition.topic(),
                stores,
                settings().isPresent() || isCleanerKnown()
                        ? cause
                        : cause + " (unless it is not compacted, which DESCRIBE_CONFIGS would show)",
                isLikely);
    }

    /** Returns the first offset of a range that has no committed record; at least {@code to} if all have one. */
    private long firstGap(long from, long to) {
        var next = new AtomicLong(from);
        scan(from, to, record -> next.compareAndSet(record.offset(), record.offset() + 1));
        return next.get();
    }

    /** Visits the committed records in a range of offsets, and returns false as soon as the visitor does. */
    public boolean scan(long from, long to, Predicate<LogRecord> visitor) {
        long limit = Math.min(to, endOffset);
        return CommittedScan.scan(
                lookups.log(), partition, from, limit, record -> record.offset() >= limit || visitor.test(record));
    }

    public TopicPartition partition() {
        return partition;
    }

    public long offset() {
        return offset;
    }

    public long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }
}
