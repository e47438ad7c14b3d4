package io.streamwright.savepoint;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.change.input.InputReaders;
import io.streamwright.change.input.KeyIndex;
import io.streamwright.change.input.RetainedInput;
import io.streamwright.control.InputUse;
import io.streamwright.control.StateDescription;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.migration.RecordedKinds;
import io.streamwright.store.RowEdits;
import io.streamwright.task.graph.SkippedOffsets;
import io.streamwright.topology.RowKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * The saved rows of a table whose source topic is its changelog.
 *
 * <p>Such a table is loaded from the records below its offset. After a restore, compaction removes those that have a successor, whose
 * update would then lack its old value. So the restore hands these rows to the task as {@linkplain RowEdits#encodeFormer former rows}.
 *
 * <p>They pass through the topic for edits. Without the ACLs for that topic, or after an erasure, the restore asks if
 * compaction has removed such rows. An application without those ACLs starts with a warning.
 */
final class SourceRows {
    private static final long NO_SUCCESSOR = Long.MAX_VALUE;

    private SourceRows() {}

    /** What has become of a saved row in its topic. */
    enum Fate {
        /** It is still the latest record of its key. */
        CURRENT,
        /** It is there, and has a successor. */
        OUTDATED,
        /** Only its successor is left. */
        REPLACED,
        /** A tombstone has removed it, and has expired. */
        DELETED,
        /** Compaction has replaced it with a record that the table had skipped, and it has no other successor. */
        DISPLACED,
        /** It is below the start offset, so nothing shows whether it was deleted. */
        EXPIRED
    }

    interface Visitor {
        /** Takes the offset of the key's next record, if the fate has one. */
        void accept(LogRecord row, Fate fate, long nextOffset);
    }

    /** Returns the stores that are loaded from an input. */
    static Map<String, StateDescription> storesIn(Manifest manifest) {
        return Maps.filterValues(
                manifest.state().storesInUse(), store -> !store.topic().isEmpty() && !store.hasOwnChangelog());
    }

    private static Set<String> storesWithFormerRows(Manifest manifest) {
        return Sets.intersection(storesIn(manifest).keySet(), manifest.edits().keySet());
    }

    /** Adds the rows of the compacted topics that this user may read. */
    static Manifest save(Manifest manifest, EngineLog log, DraftDirectory draft) {
        InputReaders readers = InputReaders.in(manifest.descriptions(), Map.of());
        Map<String, List<RecordFile>> files = new HashMap<>();
        List<String> doubts = new ArrayList<>();
        for (SavedTopic topic : manifest.topics(SavedTopic.Role.INPUT)) {
            for (String name : readers.storesOn(topic.name(), InputUse.ROWS)) {
                StateDescription store = requireNonNull(manifest.descriptions().get(name));
                if (!store.topic().equals(topic.name()) || RecordedKinds.of(name, store, List.of()) != RowKind.TABLE) {
                    continue;
                }
                List<RetainedInput> inputs = RetainedInput.from(log, topic.offsets());
                try {
                    if (inputs.getFirst().mayBeCompacted()) {
                        files.put(
                                name,
                                inputs.stream()
                                        .map(input -> copy(manifest, name, topic, input, draft))
                                        .toList());
                        // Only a record that was unread at the cut is old enough for the cleaner.
                        inputs.stream()
                                .filter(input -> topic.hasLag() || input.startOffset() > 0)
                                .flatMap(input -> input
                                        .lossBelow(
                                                readers.storesOn(topic.name(), InputUse.values()),
                                                RetainedInput.State.EMPTY)
                                        .stream())
                                .distinct()
                                .forEach(
                                        loss -> doubts.add(
                                                "WARNING: " + loss.describe()
                                                        + " after a restore. Prefer a savepoint at lag 0, of a topic without retention"));
                    }
                } catch (AuthorizationException | OffsetOutOfRangeException unreadable) {
                    doubts.add("topic " + topic.name() + " could not be read, so a restore depends on its old records: "
                            + unreadable.getMessage());
                }
            }
        }
        return manifest.withSourceRows(files).omitting(doubts);
    }

    private static RecordFile copy(
            Manifest manifest, String store, SavedTopic topic, RetainedInput input, DraftDirectory draft) {
        int number = input.partition().partition();
        RecordFile.Writer file = draft.newFile();
        // The task may not have caught up since an earlier restore.
        Optional.ofNullable(manifest.edits().get(store))
                .flatMap(edits -> edits.partition(number))
                .ifPresent(edits -> edits.file().forEach(draft.path(), stored -> {
                    byte[] value = requireNonNull(stored.value());
                    if (RowEdits.formerUntil(value).orElse(-1) >= input.offset()) {
                        file.add(RowEdits.decode(requireNonNull(stored.key()), value));
                    }
                }));
        LongPredicate wasSkipped =
                SkippedOffsets.skippedAt(topic.partitions().get(number).committed(), store, input.partition());
        input.scan(0, input.offset(), record -> {
            if (!wasSkipped.test(record.offset())) {
                file.add(record);
            }
            return true;
        });
        return Compaction.of(file.finish(), draft);
    }

    /** Removes all such rows from a draft, also the former rows of an earlier restore. */
    static Manifest removeFrom(Manifest manifest, DraftDirectory draft) {
        manifest.sourceRows().values().forEach(files -> files.forEach(draft::delete));
        Manifest rest = manifest.withSourceRows(Map.of());
        for (String store : storesWithFormerRows(manifest)) {
            String edits = RowEdits.storeOf(store);
            rest = rest.with(
                    edits, requireNonNull(manifest.descriptions().get(edits)).orphaned());
        }
        return SavedEdits.withoutFinished(rest, draft);
    }

    /** Compares a store's saved rows with their partition, in 16 bytes of heap for each. Visiting the result reads only the file. */
    static Consumer<Visitor> compare(Manifest manifest, String store, Path directory, RetainedInput input) {
        TopicPartition source = input.partition();
        RecordFile rows = requireNonNull(manifest.sourceRows().get(store)).get(source.partition());
        SavedTopic topic =
                Iterables.find(manifest.topics(), saved -> saved.name().equals(source.topic()));
        LongPredicate wasSkipped = SkippedOffsets.skippedAt(
                topic.partitions().get(source.partition()).committed(), store, source);
        var keys = new KeyIndex(rows.records(), each -> rows.forEach(directory, each));
        var present = new BitSet();
        var skipped = new BitSet();
        long[] nextOffsets = new long[keys.size()];
        Arrays.fill(nextOffsets, NO_SUCCESSOR);
        input.scan(0, Long.MAX_VALUE, record -> {
            int index = keys.indexOf(record);
            if (index >= 0 && record.offset() < input.offset()) {
                (wasSkipped.test(record.offset()) ? skipped : present).set(index);
            } else if (index >= 0) {
                nextOffsets[index] = Math.min(nextOffsets[index], record.offset());
            }
            return true;
        });
        return visitor -> rows.forEach(directory, row -> {
            int index = keys.indexOf(row);
            if (index < 0) {
                return; // a tombstone
            }
            Fate ifRemoved = skipped.get(index) ? Fate.DISPLACED : Fate.DELETED;
            Fate ifGone = Math.max(0, row.offset()) < input.startOffset() ? Fate.EXPIRED : ifRemoved;
            if (nextOffsets[index] == NO_SUCCESSOR) {
                visitor.accept(row, present.get(index) ? Fate.CURRENT : ifGone, RowEdits.DELETED);
            } else {
                visitor.accept(row, present.get(index) ? Fate.OUTDATED : Fate.REPLACED, nextOffsets[index]);
            }
        });
    }
}
