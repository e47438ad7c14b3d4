package io.streamwright.change.input;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.CommittedScan;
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
    /** How far to search on each side of an offset for a repeated key, and for a gap that could only raise a doubt. */
    private static final long SAMPLE_OFFSETS = 20_000;

    private final LogClient log;
    private final TopicPartition partition;
    private final long offset;
    private final long startOffset;
    private final long endOffset;
    private final Supplier<Optional<Map<String, String>>> settings;
    private final Supplier<Optional<Long>> reportedCleanOffset;
    private final Supplier<Long> cleanOffset = Suppliers.memoize(this::findCleanOffset);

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

    private RetainedInput(LogClient log, TopicPartition partition, long offset, long startOffset, long endOffset) {
        this.log = log;
        this.partition = partition;
        this.offset = offset;
        this.startOffset = startOffset;
        this.endOffset = endOffset;
        this.settings = Suppliers.memoize(() -> log.topics().effectiveConfig(partition.topic()));
        this.reportedCleanOffset = Suppliers.memoize(() -> Optional.ofNullable(
                log.topics().compactedOffsets(Set.of(partition)).get(partition)));
    }

    /** Looks up the bounds of existing partitions, and returns them in order. */
    public static List<RetainedInput> from(LogClient log, Map<TopicPartition, Long> offsets) {
        if (offsets.isEmpty()) {
            return List.of();
        }
        Map<TopicPartition, Long> starts = log.topics().startOffsets(offsets.keySet());
        Map<TopicPartition, Long> ends = log.topics().stableOffsets(offsets.keySet());
        return offsets.keySet().stream()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .map(each -> new RetainedInput(
                        log,
                        each,
                        requireNonNull(offsets.get(each)),
                        requireNonNull(starts.get(each)),
                        requireNonNull(ends.get(each))))
                .toList();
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
            if (!ofTables.isEmpty() && mayLackTombstones(state)) {
                // Only a missing key is proof, and without the settings retention explains that as well.
                losses.add(loss(
                        ofTables,
                        "may have lost the tombstones of saved rows to delete.retention.ms",
                        mayHaveExpiredTombstones(state)
                                && (isKnown() || startOffset == 0)
                                && !state.keys().apply(partition).isEmpty()));
            }
            if (!ofStreams.isEmpty() && mayLackRecords(state)) {
                losses.add(loss(
                        ofStreams,
                        "has offsets without a record, which compaction may have removed",
                        isCompactionLikelyToHarm(readers, state)));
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
        long horizon = tombstoneHorizon().orElseGet(cleanOffset);
        List<Supplier<KeyIndex>> tables = state.keys().apply(partition);
        return firstGap(offset, horizon) < horizon
                && (tables.isEmpty() || tables.stream().anyMatch(keys -> !hasRecordsFor(keys.get())));
    }

    private boolean hasRecordsFor(KeyIndex keys) {
        var missing = new BitSet();
        missing.set(0, keys.size());
        scan(startOffset, endOffset, record -> {
            int index = keys.indexOf(record);
            if (index >= 0) {
                missing.clear(index);
            }
            return !missing.isEmpty();
        });
        return missing.isEmpty();
    }

    private boolean mayLackRecords(State state) {
        if (offset >= endOffset) {
            return false;
        }
        long limit = Math.min(cleanOffset.get(), isKnown() ? endOffset : offset + SAMPLE_OFFSETS);
        long gap = firstGap(offset, limit);
        return gap < limit && mayHaveCompactedFrom(gap, state);
    }

    /** Empty stores miss the whole past of a table too. Without the settings, only a gap before the first record is no marker. */
    private boolean isCompactionLikelyToHarm(InputReaders readers, State state) {
        if (state.equals(State.EMPTY)) {
            return isKnown() || (offset == 0 && firstGap(0, 1) == 0);
        }
        // Transactions end with a marker. Their gaps prove nothing, unless the cleaner is known to have run.
        return isKnown()
                && (reportedCleanOffset.get().isPresent() || firstGap(endOffset - 1, endOffset) == endOffset)
                && !readers.storesOn(partition.topic(), InputUse.RECORDS).isEmpty()
                && state.ageMs() >= durationMs(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG);
    }

    /** Returns what stores miss that are loaded from the records below the offset, where later ones may have replaced them. */
    public Optional<InputLoss> lossBelow(Set<String> stores, State state) {
        if (offset < endOffset && mayHaveCompactedFrom(offset, state) && firstGap(startOffset, offset) < offset) {
            return Optional.of(loss(stores, "may have lost rows to compaction that a store is loaded from", isKnown()));
        }
        return startOffset > 0
                ? Optional.of(new InputLoss(
                        partition.topic(), stores, "has lost its first records, which a store is loaded from", false))
                : Optional.empty();
    }

    /** Returns whether the cleaner may have met a record at or behind an offset: one that is still there, or a tombstone that is not. */
    private boolean mayHaveCompactedFrom(long from, State state) {
        return !scan(from, cleanOffset.get(), any -> false)
                || (from < tombstoneHorizon().orElseGet(cleanOffset) && mayHaveExpiredTombstones(state));
    }

    private boolean mayHaveExpiredTombstones(State state) {
        return tombstoneHorizon().isPresent() || state.ageMs() >= durationMs(TopicConfig.DELETE_RETENTION_MS_CONFIG);
    }

    private Optional<Long> tombstoneHorizon() {
        return Optional.ofNullable(
                log.topics().tombstoneHorizons(Set.of(partition)).get(partition));
    }

    /** Returns an offset that the cleaner has not passed. */
    private long findCleanOffset() {
        if (reportedCleanOffset.get().isPresent()) {
            return Math.min(endOffset, reportedCleanOffset.get().orElseThrow());
        }
        if (!mayBeCompacted()) {
            return 0;
        }
        Set<Long> keys = new HashSet<>();
        var repeated = new AtomicLong(endOffset);
        scan(offset - SAMPLE_OFFSETS, offset + SAMPLE_OFFSETS, record -> {
            if (record.key() != null && !keys.add(KeyIndex.hashOf(record.key()))) {
                repeated.set(record.offset());
            }
            return repeated.get() == endOffset;
        });
        return repeated.get();
    }

    /** Returns false if the topic's settings rule compaction out. */
    public boolean mayBeCompacted() {
        return settings.get()
                .map(known -> known.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "")
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT))
                .orElse(true);
    }

    private boolean isKnown() {
        return settings.get().isPresent() || reportedCleanOffset.get().isPresent();
    }

    /** Returns 0 for a setting that is hidden, since it then protects no record. */
    private long durationMs(String setting) {
        return settings.get()
                .map(known -> known.get(setting))
                .map(Longs::tryParse)
                .orElse(0L);
    }

    private InputLoss loss(Set<String> stores, String cause, boolean isLikely) {
        return new InputLoss(
                partition.topic(),
                stores,
                isKnown() ? cause : cause + " (unless it is not compacted, which DESCRIBE_CONFIGS would show)",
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
                log, partition, from, limit, record -> record.offset() >= limit || visitor.test(record));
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
}
