package io.streamwright.control;

import com.google.common.base.Enums;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.hash.Hashing;
import io.streamwright.rows.RegistryPrefix;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the edits of savepoints have changed, so that the replay of an earlier dead letter does not undo it. Immutable.
 *
 * <p>Edits have growing numbers, and a dead letter has that of the last edit before it. A place is a store, a topic, or
 * {@link #EVERYWHERE}. A mark is a {@link Change} or the hash of a key, never the key itself.
 *
 * @param byPlace the edit of each mark, oldest first
 * @param lastEdit the number of the last edit; 0 if there was none
 * @param isIncomplete whether the state may have had edits or fills that left no mark. A start {@linkplain #dated dates} that
 */
public record EditMarks(Map<String, Map<String, Long>> byPlace, long lastEdit, boolean isIncomplete) {
    public static final EditMarks NONE = new EditMarks(Map.of(), 0, false);

    /** The place of erased keys. */
    public static final String EVERYWHERE = "all stores";

    /** Holds only {@link Change#UNNOTED}, which is no evidence of an edit. */
    private static final String UNKNOWN_PLACE = "unknown place";

    // The entry must fit into one record. A mark takes about 25 bytes, and a key needs up to two.
    private static final int MAX_MARKS = 500;
    private static final int MAX_ERASURE_MARKS = 4_000;

    /** What has happened to a place as a whole. The names are stored. */
    public enum Change {
        /** More keys were edited than it has marks for. */
        MORE_KEYS,
        /** Its records have other keys or values, perhaps in another format. */
        CONVERTED,
        /** Keys were erased by a test, which saw only those that the savepoint had. */
        TESTED,
        /** Until then, neither edits nor {@link Builds} were noted. */
        UNNOTED
    }

    /** Whether an edit has replaced what an earlier record says about a key, in order of certainty. */
    public enum Verdict {
        UNTOUCHED,
        DOUBTFUL,
        REPLACED
    }

    public EditMarks {
        byPlace = ImmutableSortedMap.copyOf(Maps.transformValues(byPlace, ImmutableMap::copyOf));
    }

    public static EditMarks of(Map<String, Map<String, Long>> byPlace, boolean isIncomplete) {
        return new EditMarks(
                byPlace,
                byPlace.values().stream()
                        .flatMap(marks -> marks.values().stream())
                        .reduce(0L, Math::max),
                isIncomplete);
    }

    /** Returns marks that are complete from now on. */
    public EditMarks dated(long nowMs) {
        if (!isIncomplete) {
            return this;
        }
        Draft draft = of(byPlace, false).next(nowMs);
        draft.changed(UNKNOWN_PLACE, Change.UNNOTED);
        return draft.toMarks();
    }

    /** Returns the place of a topic, which stays the same under another application id. */
    public static String placeOf(String applicationId, String topic) {
        return topic.startsWith(applicationId + "-")
                ? StateDescription.nameOfTopic(applicationId, topic)
                : "input " + topic;
    }

    /** Returns the places that have been edited. */
    public Set<String> places() {
        return Sets.difference(byPlace.keySet(), Set.of(UNKNOWN_PLACE));
    }

    /** Returns the places with an edit that another state has not had. */
    public Set<String> placesBeyond(EditMarks other) {
        return new TreeSet<>(Maps.filterEntries(
                        Maps.filterKeys(byPlace, places()::contains),
                        place -> !place.getValue().entrySet().stream()
                                .allMatch(mark -> other.has(place.getKey(), mark.getKey(), mark.getValue() - 1)))
                .keySet());
    }

    public boolean has(String place, Change change, long afterEdit) {
        return has(place, change.name(), afterEdit);
    }

    private boolean has(String place, String mark, long afterEdit) {
        return byPlace.getOrDefault(place, Map.of()).getOrDefault(mark, 0L) > afterEdit;
    }

    public boolean hasErasure(long afterEdit) {
        return byPlace.getOrDefault(EVERYWHERE, Map.of()).values().stream().anyMatch(edit -> edit > afterEdit);
    }

    /** Returns whether edits or fills after an edit may have left no mark. */
    public boolean mayLackMarks(long afterEdit) {
        return isIncomplete || has(UNKNOWN_PLACE, Change.UNNOTED, afterEdit);
    }

    public Verdict about(String place, byte @Nullable [] key, long afterEdit) {
        if (key == null || afterEdit >= lastEdit) {
            return Verdict.UNTOUCHED;
        }
        if (has(place, exact(key), afterEdit)) {
            return Verdict.REPLACED;
        }
        return has(place, similar(key), afterEdit) || has(place, Change.MORE_KEYS, afterEdit)
                ? Verdict.DOUBTFUL
                : Verdict.UNTOUCHED;
    }

    private static String exact(byte[] key) {
        return Long.toUnsignedString(
                Hashing.farmHashFingerprint64().hashBytes(key).asLong(), Character.MAX_RADIX);
    }

    /** The id of a key's schema can differ between a store and its input. */
    private static String similar(byte[] key) {
        return "~" + exact(RegistryPrefix.bodyOf(key));
    }

    /** Begins the edit of a savepoint. Its time keeps the numbers growing after a reset, which removes the marks. */
    public Draft next(long createdMs) {
        return new Draft(byPlace, Math.max(createdMs, lastEdit + 1), isIncomplete);
    }

    /** Adds the marks of one edit. Confined to one thread. */
    public static final class Draft {
        private final Map<String, Map<String, Long>> byPlace = new HashMap<>();
        private final long edit;
        private final boolean isIncomplete;

        private Draft(Map<String, Map<String, Long>> earlier, long edit, boolean isIncomplete) {
            earlier.forEach((place, marks) -> byPlace.put(place, new LinkedHashMap<>(marks)));
            this.edit = edit;
            this.isIncomplete = isIncomplete;
        }

        /** Notes that a row was put, deleted or erased. */
        public void replaced(String place, byte[] key, boolean mayHaveSchemaId) {
            add(place, exact(key));
            if (mayHaveSchemaId && RegistryPrefix.lengthIn(key) > 0) {
                add(place, similar(key));
            }
        }

        /** Notes that a row was transformed, which may have corrected it or only converted it. */
        public void transformed(String place, byte[] key) {
            add(place, similar(key));
        }

        public void changed(String place, Change change) {
            add(place, change.name());
        }

        private void add(String place, String mark) {
            Map<String, Long> marks = byPlace.computeIfAbsent(place, _ -> new LinkedHashMap<>());
            marks.remove(mark);
            marks.put(mark, edit);
            if (marks.size() > (place.equals(EVERYWHERE) ? MAX_ERASURE_MARKS : MAX_MARKS)) {
                String oldest = Iterables.find(
                        marks.keySet(),
                        other -> !Enums.getIfPresent(Change.class, other).isPresent());
                marks.merge(Change.MORE_KEYS.name(), Objects.requireNonNull(marks.remove(oldest)), Math::max);
            }
        }

        public EditMarks toMarks() {
            return of(byPlace, isIncomplete);
        }
    }
}
