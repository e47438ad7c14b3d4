package io.streamwright.change.correct;

import com.google.common.hash.Hashing;
import io.streamwright.control.RepairMark;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * The keys that had no former result, although their former rows would give them one with a row that another store has got since. They commit with
 * the offsets, so that a task that opens later does not take them for its own.
 *
 * <p>Confined to the task's thread.
 */
public final class SparedKeys {
    /** Each takes 22 characters of the offsets' metadata. */
    private static final int MAX_KEYS = 16;

    private static final String KEY = "corrections/spared/";
    private static final String INCOMPLETE = "corrections/spared";

    private final Set<Long> hashes = new LinkedHashSet<>();
    private boolean isIncomplete;

    /** Returns the spared keys of all tasks, since a rescale moves them. */
    public static SparedKeys in(Collection<OffsetAndMetadata> offsets) {
        var all = new SparedKeys();
        for (OffsetAndMetadata offset : offsets) {
            var ofTask = new SparedKeys();
            ofTask.restore(CommittedTime.decode(RepairMark.removeFrom(offset.metadata()))
                    .saved());
            ofTask.hashes.forEach(all::add);
            all.isIncomplete |= ofTask.isIncomplete;
        }
        return all;
    }

    /**
     * Returns an offset with these keys in place of its own. A restore keeps the corrections that are owed now, and the keys that were spared at
     * the savepoint may have got results since.
     */
    public OffsetAndMetadata putInto(OffsetAndMetadata offset) {
        CommittedTime time = CommittedTime.decode(offset.metadata());
        // An offset without values shares them with all others.
        OffsetValues values = time.saved().equals(CommittedTime.NONE.saved()) ? new OffsetValues() : time.saved();
        boolean hadAny = values.remove(INCOMPLETE) != null;
        for (int index = 0; index < MAX_KEYS; index++) {
            hadAny |= values.remove(KEY + index) != null;
        }
        save(values);
        return hadAny || isIncomplete || !hashes.isEmpty()
                ? new OffsetAndMetadata(
                        offset.offset(), new CommittedTime(time.partitionTime(), time.closings(), values).encode())
                : offset;
    }

    void add(String output, byte[] key) {
        add(hashOf(output, key));
    }

    private void add(long hash) {
        if (hashes.size() < MAX_KEYS) {
            hashes.add(hash);
        } else {
            isIncomplete |= !hashes.contains(hash);
        }
    }

    void remove(String output, byte[] key) {
        hashes.remove(hashOf(output, key));
    }

    boolean contains(String output, byte[] key) {
        return hashes.contains(hashOf(output, key));
    }

    /** Returns whether there were more such keys than it can hold. */
    boolean isIncomplete() {
        return isIncomplete;
    }

    private static long hashOf(String output, byte[] key) {
        return Hashing.farmHashFingerprint64()
                        .newHasher()
                        .putString(output, StandardCharsets.UTF_8)
                        .putByte((byte) 0)
                        .putBytes(key)
                        .hash()
                        .asLong()
                & Long.MAX_VALUE;
    }

    void save(OffsetValues saved) {
        int index = 0;
        for (long hash : hashes) {
            saved.put(KEY + index++, hash);
        }
        if (isIncomplete) {
            saved.put(INCOMPLETE, 1);
        }
    }

    void restore(OffsetValues committed) {
        hashes.clear();
        for (int index = 0; committed.get(KEY + index) != OffsetValues.NONE; index++) {
            hashes.add(committed.get(KEY + index));
        }
        isIncomplete = committed.get(INCOMPLETE) != OffsetValues.NONE;
    }
}
