package io.streamwright.task.graph;

import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The records that a task has kept out of a store whose changelog is its source topic. They are committed in the metadata
 * of that partition's offset, so that a restore leaves out the same ones.
 *
 * <p>A record in one of the runs was skipped. Any other record from {@code knownFromOffset} on was accepted. Nothing is
 * known of the rest: other software has processed them, or their run no longer fits into the metadata.
 *
 * <p>The metadata holds the last 16 runs. A skipped record of which nothing is known becomes a row if it can be
 * processed at the restore.
 *
 * <p>Confined to the task's thread.
 */
public final class SkippedOffsets {
    /** Each takes about 21 characters of the metadata. */
    private static final int MAX_RUNS = 16;

    /** A run is saved as one number: its first offset, and in these low bits the distance to its last. */
    private static final int LENGTH_BITS = 20;

    private static final String REVISION = "revision";
    private static final long MAX_DISTANCE = (1L << LENGTH_BITS) - 1;

    /** The last offset of each run by its first. */
    private final NavigableMap<Long, Long> runs = new TreeMap<>();

    private long knownFromOffset;
    private long revision;

    private SkippedOffsets(long knownFromOffset) {
        this.knownFromOffset = knownFromOffset;
    }

    static SkippedOffsets unknown() {
        return new SkippedOffsets(Long.MAX_VALUE);
    }

    /** Reads the entries that were committed with an offset. */
    static SkippedOffsets read(OffsetValues saved, String store, TopicPartition partition, long offset) {
        String name = name(store, partition, offset);
        var skipped = new SkippedOffsets(saved.get(name, offset));
        skipped.revision = saved.get(name + REVISION, 0);
        for (int index = 0; index < MAX_RUNS; index++) {
            long run = saved.get(name + index);
            if (run != OffsetValues.NONE) {
                skipped.runs.put(run >>> LENGTH_BITS, (run >>> LENGTH_BITS) + (run & MAX_DISTANCE));
            }
        }
        return skipped;
    }

    /** Returns a test for the offsets that a store had skipped at a commit. */
    public static LongPredicate skippedAt(OffsetAndMetadata committed, String store, TopicPartition partition) {
        return read(committed, store, partition)::wasSkipped;
    }

    /** Returns a test for the offsets that a store had skipped at a commit, or may have. */
    public static LongPredicate possiblySkippedAt(OffsetAndMetadata committed, String store, TopicPartition partition) {
        SkippedOffsets skipped = read(committed, store, partition);
        return offset -> skipped.mayHaveForgotten() ? !skipped.wasAccepted(offset) : skipped.wasSkipped(offset);
    }

    /** Returns an offset below which a store had the same records at two commits. A replay adds one below the committed offset. */
    public static long commonBelow(
            OffsetAndMetadata one, OffsetAndMetadata other, String store, TopicPartition partition) {
        SkippedOffsets first = read(one, store, partition);
        SkippedOffsets second = read(other, store, partition);
        return first.mayHaveForgotten() || second.mayHaveForgotten()
                ? 0
                : Sets.symmetricDifference(first.runs.entrySet(), second.runs.entrySet()).stream()
                        .mapToLong(Map.Entry::getKey)
                        .reduce(Math.min(one.offset(), other.offset()), Math::min);
    }

    /** Returns whether the store has a past of skips or replays, and records of which nothing is known. */
    private boolean mayHaveForgotten() {
        return knownFromOffset > 0 && (!runs.isEmpty() || revision != 0);
    }

    /** Returns the offset below which records may have been passed over without a note. */
    long knownFromOffset() {
        return knownFromOffset;
    }

    /** Returns whether the store has skipped any record, or may have. */
    boolean hasSkips() {
        return !runs.isEmpty() || mayHaveForgotten();
    }

    /** Returns those of some stores that had skipped any record of a partition at a commit, or may have. */
    public static Stream<String> storesWithSkipsAt(
            TopicPartition partition, long offset, String metadata, Collection<String> stores) {
        OffsetValues saved = CommittedTime.decode(metadata).saved();
        return stores.stream()
                .filter(store -> read(saved, store, partition, offset).hasSkips());
    }

    private static SkippedOffsets read(OffsetAndMetadata committed, String store, TopicPartition partition) {
        return read(CommittedTime.decode(committed.metadata()).saved(), store, partition, committed.offset());
    }

    void write(OffsetValues saved, String store, TopicPartition partition, long offset) {
        String name = name(store, partition, offset);
        saved.put(name, knownFromOffset);
        if (revision != 0) {
            saved.put(name + REVISION, revision);
        }
        int index = 0;
        for (Map.Entry<Long, Long> run : runs.entrySet()) {
            saved.put(name + index++, (run.getKey() << LENGTH_BITS) | (run.getValue() - run.getKey()));
        }
    }

    /** The name has the offset, so that the entries are void if a tool moves or translates it and keeps the metadata. */
    private static String name(String store, TopicPartition partition, long offset) {
        return "skipped " + store + " " + partition + "@" + offset + " ";
    }

    /** Adds a skipped record, given the offset of the record before it. */
    void add(long offset, long previousOffset) {
        Map.Entry<Long, Long> last = runs.lastEntry();
        boolean continues = last != null && last.getValue() == previousOffset && offset - last.getKey() <= MAX_DISTANCE;
        runs.put(continues ? runs.lastKey() : Long.valueOf(offset), offset);
        limitRuns();
    }

    private void limitRuns() {
        if (runs.size() > MAX_RUNS) {
            forgetThrough(Objects.requireNonNull(runs.pollFirstEntry()).getValue());
        }
    }

    /** Stops claiming that the records up to an offset were accepted. */
    void forgetThrough(long offset) {
        knownFromOffset = Math.max(knownFromOffset, offset + 1);
    }

    /** Notes that a replay has put a record into the store after all. */
    void remove(long offset) {
        if (wasSkipped(offset)) {
            Map.Entry<Long, Long> run = Objects.requireNonNull(runs.floorEntry(offset));
            runs.remove(run.getKey());
            if (run.getKey() < offset) {
                runs.put(run.getKey(), offset - 1);
            }
            if (offset < run.getValue()) {
                runs.put(offset + 1, run.getValue());
            }
            limitRuns();
        }
        revision += Hashing.farmHashFingerprint64().hashLong(offset).asLong();
    }

    /** Identifies the replayed records. A copy of the store with another revision has passed them, and must be rebuilt. */
    long revision() {
        return revision;
    }

    /** Returns the {@link #revision} in a commit; empty if other software has made that. */
    static OptionalLong revisionIn(OffsetValues saved, String store, TopicPartition partition, long offset) {
        return saved.get(name(store, partition, offset)) == OffsetValues.NONE
                ? OptionalLong.empty()
                : OptionalLong.of(read(saved, store, partition, offset).revision);
    }

    boolean wasSkipped(long offset) {
        Map.Entry<Long, Long> run = runs.isEmpty() ? null : runs.floorEntry(offset);
        return run != null && offset <= run.getValue();
    }

    boolean wasAccepted(long offset) {
        return offset >= knownFromOffset && !wasSkipped(offset);
    }
}
