package io.streamwright.change.input;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.StoreRecord;
import io.streamwright.log.client.SubstituteId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * Remembers that a store may have rows which reading its present inputs does not give again. A shadow gets those only from a savepoint.
 *
 * <p>A {@link StoreRecord} notes the ids of its inputs as {@code TOPIC:ID}, and the last such finding as {@code SOURCE:TIME}. Another
 * application thus has the same note only from a savepoint that was taken afterwards.
 */
public final class FormerInputs {
    private static final String IDS = "input.ids";
    private static final String LAST = "former.input";
    private static final String ADOPTED = "adopted";

    private FormerInputs() {}

    /** Returns the first record of a store that has rows from before any record of its inputs, as from Kafka Streams or an earlier release. */
    public static StoreRecord adopted(StoreRecord store, long nowMs) {
        return store.noting(ADOPTED, Set.of(Long.toString(nowMs)));
    }

    /**
     * Returns the {@linkplain #adopted adopted} stores that an original uses, unless the shadow has a savepoint from after their adoption. Their
     * inputs may or may not be all that they have had.
     */
    public static Set<String> adoptedBeyond(Map<String, StoreRecord> shadow, Map<String, StoreRecord> original) {
        Set<String> had = shadow.values().stream()
                .flatMap(store -> store.noted(ADOPTED).stream())
                .collect(Collectors.toSet());
        Predicate<StoreRecord> isBeyond = store -> InputReaders.areNotedIn(store)
                ? !had.containsAll(store.noted(ADOPTED))
                : store.isStore()
                        && (store.hasOwnChangelog() || store.topic().isEmpty()); // an earlier release still runs it
        return new TreeSet<>(Maps.filterValues(original, store -> !store.isOrphaned() && isBeyond.test(store))
                .keySet());
    }

    /** Notes the lasting ones among the ids of a store's inputs. */
    public static StoreRecord withIds(StoreRecord store, Map<String, Uuid> ids) {
        List<String> known = Maps.filterKeys(ids, InputReaders.notedIn(store)::containsKey).entrySet().stream()
                .filter(id -> !id.getValue().equals(Uuid.ZERO_UUID) && !SubstituteId.isSubstitute(id.getValue()))
                .map(id -> id.getKey() + ":" + id.getValue())
                .sorted()
                .toList();
        return known.isEmpty() ? store : store.noting(IDS, known);
    }

    /** Returns the next record of a store that keeps its rows. It may have lost an input, or one may have been created again. */
    public static StoreRecord following(StoreRecord before, StoreRecord next, long nowMs) {
        Set<String> had = neededBy(before, next);
        Set<String> lost = Sets.union(
                Sets.difference(had, InputReaders.notedIn(next).keySet()),
                Maps.difference(idsIn(before), idsIn(next)).entriesDiffering().keySet());
        StoreRecord kept = next;
        for (String note :
                Sets.intersection(Set.of(ADOPTED, LAST), before.notes().keySet())) {
            kept = kept.noting(note, before.noted(note));
        }
        return noting(kept, lost, nowMs);
    }

    /** Returns the record of a store that is restored beside other topics than some of its saved inputs. */
    public static StoreRecord restored(StoreRecord saved, Set<String> replacedInputs, long nowMs) {
        return noting(saved, Sets.intersection(neededBy(saved, saved), replacedInputs), nowMs);
    }

    /** Returns the record of a store that a reset has kept, while its offsets or the stores before it may have changed. */
    public static StoreRecord keptByReset(StoreRecord store, long nowMs) {
        boolean hasOwnRows = store.hasOwnChangelog()
                ? !store.holdsEdits()
                : store.isStore() && store.topic().isEmpty();
        return hasOwnRows ? noting(store, Set.of("input from before a reset"), nowMs) : store;
    }

    /** Returns the record of a store whose inputs are not all on record, for a reason that names their origin. */
    public static StoreRecord untraced(StoreRecord store, String origin, long nowMs) {
        return store.noted(LAST).isEmpty() ? noting(store, Set.of(origin), nowMs) : store;
    }

    private static StoreRecord noting(StoreRecord store, Collection<String> sources, long nowMs) {
        Optional<String> first = sources.stream().sorted().findFirst();
        return first.map(source -> store.noting(LAST, Set.of(source + ":" + nowMs)))
                .orElse(store);
    }

    private static Set<String> neededBy(StoreRecord store, StoreRecord later) {
        if (!store.isStore()) { // the changelog of a custom store
            return InputReaders.notedIn(store).keySet();
        }
        return InputReaders.in(Map.of("store", store), Map.of("store", later))
                .uses()
                .rowKeySet();
    }

    private static Map<String, String> idsIn(StoreRecord store) {
        return Splitter.on(',')
                .omitEmptyStrings()
                .withKeyValueSeparator(':')
                .split(store.notes().getOrDefault(IDS, ""));
    }

    /** Returns the former inputs of an original's stores that those of a shadow have not had. */
    public static Set<String> lackedBy(Map<String, StoreRecord> shadow, Map<String, StoreRecord> original) {
        return Sets.difference(notesIn(original), notesIn(shadow)).stream()
                .map(note -> note.substring(0, note.indexOf(':')))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> notesIn(Map<String, StoreRecord> stores) {
        return stores.values().stream()
                .filter(store -> !store.isOrphaned())
                .flatMap(store -> store.noted(LAST).stream())
                .collect(Collectors.toSet());
    }
}
