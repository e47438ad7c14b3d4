package io.streamwright.log.simulated;

import com.google.common.collect.Lists;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.simulated.Transaction.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * The records and markers of one partition. A marker decides all open records of its producer, whichever transaction wrote
 * them. Each transactional id stands for one producer id.
 */
public final class Partition {
    static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private final TopicPartition name;

    /** By offset; null for a marker. */
    private final List<Entry> entries = new ArrayList<>();

    private final Map<String, List<Entry>> openById = new TreeMap<>();

    private Availability availability = Availability.AVAILABLE;
    private int leaderEpoch;
    private long startOffset;
    private long stableOffset;
    private long compactedOffset;
    private boolean isDeleted;
    private Optional<String> misjudged = Optional.empty();

    public enum Availability {
        AVAILABLE,
        /** Below {@code min.insync.replicas}: it can be read, but records and markers wait. */
        TOO_FEW_REPLICAS,
        /** It cannot be read either. */
        NO_LEADER,
        /** It has no leader, and coordinators complete transactions without its marker (KAFKA-20734). */
        SKIPS_MARKERS
    }

    Partition(TopicPartition name) {
        this.name = name;
    }

    public TopicPartition name() {
        return name;
    }

    public void become(Availability next) {
        boolean hadLeader = hasLeader();
        availability = next;
        leaderEpoch += hasLeader() == hadLeader ? 0 : 1;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    public boolean isWritable() {
        return availability == Availability.AVAILABLE && !isDeleted;
    }

    boolean hasLeader() {
        return isWritable() || (availability == Availability.TOO_FEW_REPLICAS && !isDeleted);
    }

    boolean skipsMarkers() {
        return availability == Availability.SKIPS_MARKERS || isDeleted;
    }

    void delete() {
        isDeleted = true;
        openById.clear();
    }

    public long startOffset() {
        return startOffset;
    }

    /** Returns the last stable offset. */
    public long stableOffset() {
        return stableOffset;
    }

    public long endOffset() {
        return entries.size();
    }

    public void deleteBefore(long offset) {
        startOffset = Math.max(startOffset, offset);
    }

    /** Removes each stable record whose key has a later one. Only {@link #committed} still shows them. */
    void compact() {
        if (compactedOffset < stableOffset) {
            clean(stableOffset, false);
        }
    }

    /** Compacts the records before an offset among themselves, as the cleaner does with closed segments. */
    public void clean(long endOffset, boolean dropsTombstones) {
        compactedOffset = Math.max(compactedOffset, endOffset);
        Set<Bytes> keys = new HashSet<>();
        for (LogRecord record : Lists.reverse(read(0, Integer.MAX_VALUE).records())) {
            entries.get((int) record.offset()).isCompacted = record.offset() < endOffset
                    && (!keys.add(Bytes.wrap(record.key())) || (dropsTombstones && record.value() == null));
        }
    }

    public boolean isCompacted(long offset) {
        Entry entry = entries.get((int) offset);
        return entry != null && entry.isCompacted;
    }

    /** Returns the offset up to which the last compaction has gone. */
    public long compactedOffset() {
        return compactedOffset;
    }

    /** Returns an action that leaves exactly the records which are committed now, as for a reader that goes back to a backup. */
    public Runnable backUp() {
        Set<Long> kept =
                committed(0, endOffset()).stream().map(LogRecord::offset).collect(Collectors.toSet());
        return () -> entries.stream()
                .filter(Objects::nonNull)
                .forEach(entry -> entry.isUndone = !kept.contains(entry.record.offset()));
    }

    // ---- writing

    /** Appends a copy of a record at the next offset. */
    Entry append(Transaction transaction, LogRecord record) {
        var entry = new Entry(
                transaction,
                new LogRecord(endOffset(), record.timestamp(), record.key(), record.value(), record.headers()));
        entries.add(entry);
        openById.computeIfAbsent(transaction.id, any -> new ArrayList<>()).add(entry);
        return entry;
    }

    void appendMarker(String transactionalId, Outcome outcome) {
        for (Entry entry : openById.getOrDefault(transactionalId, List.of())) {
            entry.marked = outcome;
            if (entry.transaction.outcome != outcome) {
                misjudged = Optional.of(name + " has " + outcome + " offset " + entry.record.offset() + ", which "
                        + entry.transaction + " had " + entry.transaction.outcome);
            }
        }
        openById.remove(transactionalId);
        entries.add(null);
        stableOffset = openById.values().stream()
                .mapToLong(open -> open.get(0).record.offset())
                .reduce(endOffset(), Math::min);
    }

    boolean hasOpenTransaction(String transactionalId) {
        return openById.containsKey(transactionalId);
    }

    /** Describes a record that a marker has decided differently than its coordinator, if there is one. */
    public Optional<String> misjudged() {
        return misjudged;
    }

    // ---- reading

    /** Reads as a read-committed consumer does. */
    public FetchedRecords read(long offset, int maxRecords) {
        return read(offset, stableOffset, maxRecords, entry -> entry.marked == Outcome.COMMITTED && !entry.isCompacted);
    }

    /** Returns the records in a range of offsets whose transactions have committed, even if they have no marker yet. */
    public List<LogRecord> committed(long fromOffset, long toOffset) {
        return read(fromOffset, toOffset, Integer.MAX_VALUE, entry -> entry.transaction.outcome == Outcome.COMMITTED)
                .records();
    }

    /** Returns the number of records, including aborted ones. */
    public int recordCount() {
        return read(0, endOffset(), Integer.MAX_VALUE, any -> true).records().size();
    }

    private FetchedRecords read(long fromOffset, long toOffset, int maxRecords, Predicate<Entry> isShown) {
        List<LogRecord> records = new ArrayList<>();
        long offset = fromOffset;
        for (; offset < toOffset && records.size() < maxRecords; offset++) {
            Entry entry = entries.get((int) offset);
            if (entry != null && !entry.isUndone && isShown.test(entry)) {
                records.add(entry.record);
            }
        }
        return new FetchedRecords(name, records, offset);
    }

    @Override
    public String toString() {
        return name.toString();
    }

    /** A record, and what its marker has decided. */
    static final class Entry {
        final Transaction transaction;
        final LogRecord record;

        Outcome marked = Outcome.UNDECIDED;
        private boolean isCompacted;
        private boolean isUndone;

        private Entry(Transaction transaction, LogRecord record) {
            this.transaction = transaction;
            this.record = record;
        }
    }
}
