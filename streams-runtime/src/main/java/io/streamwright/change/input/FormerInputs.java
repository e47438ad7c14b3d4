package io.streamwright.change.input;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.control.StateDescription;
import io.streamwright.log.client.SubstituteId;
import java.util.Collection;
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
 * <p>A {@link StateDescription} notes the ids of its inputs, and the source and time of the last such finding. Another
 * application thus has the same note only from a savepoint that was taken afterwards.
 */
public final class FormerInputs {

    private FormerInputs() {}

    /** Returns the first record of a store that has rows from before any record of its inputs, as from Kafka Streams . */
    public static StateDescription adopted(StateDescription store, long nowMs) {
        return store.noting(notes -> notes.withAdoptedMs(Optional.of(nowMs)));
    }

    /**
     * Returns the {@linkplain #adopted adopted} stores that an original uses, unless the shadow has a savepoint from after their adoption. Their
     * inputs may or may not be all that they have had.
     */
    public static Set<String> adoptedBeyond(
            Map<String, StateDescription> shadow, Map<String, StateDescription> original) {
        Set<Long> had = shadow.values().stream()
                .flatMap(store -> store.notes().adoptedMs().stream())
                .collect(Collectors.toSet());
        Predicate<StateDescription> isBeyond = store -> InputReaders.areNotedIn(store)
                ? !store.notes().adoptedMs().map(had::contains).orElse(true)
                : store.isStore() && (store.hasOwnChangelog() || store.topic().isEmpty()); // its next start adopts it
        return new TreeSet<>(Maps.filterValues(original, store -> !store.isOrphaned() && isBeyond.test(store))
                .keySet());
    }

    /** Notes the lasting ones among the ids of a store's inputs. */
    public static StateDescription withIds(StateDescription store, Map<String, Uuid> ids) {
        Map<String, Uuid> known = Maps.filterValues(
                Maps.filterKeys(ids, InputReaders.notedIn(store)::containsKey),
                id -> !id.equals(Uuid.ZERO_UUID) && !SubstituteId.isSubstitute(id));
        return known.isEmpty() ? store : store.noting(notes -> notes.withInputIds(known));
    }

    /** Returns the next record of a store that keeps its rows. It may have lost an input, or one may have been created again. */
    public static StateDescription following(StateDescription before, StateDescription next, long nowMs) {
        Set<String> had = neededBy(before, next);
        Set<String> lost = Sets.union(
                Sets.difference(had, InputReaders.notedIn(next).keySet()),
                Maps.difference(idsIn(before), idsIn(next)).entriesDiffering().keySet());
        return noting(
                next.noting(notes -> notes.withAdoptedMs(before.notes().adoptedMs())
                        .withFormerInput(before.notes().formerInput())),
                lost,
                nowMs);
    }

    /** Returns the record of a store that is restored beside other topics than some of its saved inputs. */
    public static StateDescription restored(StateDescription saved, Set<String> replacedInputs, long nowMs) {
        return noting(saved, Sets.intersection(neededBy(saved, saved), replacedInputs), nowMs);
    }

    /** Returns the record of a store that a reset has kept, while its offsets or the stores before it may have changed. */
    public static StateDescription keptByReset(StateDescription store, long nowMs) {
        boolean hasOwnRows = store.hasOwnChangelog()
                ? !store.holdsEdits()
                : store.isStore() && store.topic().isEmpty();
        return hasOwnRows ? noting(store, Set.of("input from before a reset"), nowMs) : store;
    }

    /** Returns the record of a store whose inputs are not all on record, for a reason that names their origin. */
    public static StateDescription untraced(StateDescription store, String origin, long nowMs) {
        return store.notes().formerInput().isEmpty() ? noting(store, Set.of(origin), nowMs) : store;
    }

    private static StateDescription noting(StateDescription store, Collection<String> sources, long nowMs) {
        Optional<String> first = sources.stream().sorted().findFirst();
        return first.map(source -> store.noting(notes -> notes.withFormerInput(Map.of(source, nowMs))))
                .orElse(store);
    }

    private static Set<String> neededBy(StateDescription store, StateDescription later) {
        if (!store.isStore()) { // the changelog of a custom store
            return InputReaders.notedIn(store).keySet();
        }
        return InputReaders.in(Map.of("store", store), Map.of("store", later))
                .uses()
                .rowKeySet();
    }

    private static Map<String, Uuid> idsIn(StateDescription store) {
        return store.notes().inputIds();
    }

    /** Returns the former inputs of an original's stores that those of a shadow have not had. */
    public static Set<String> lackedBy(Map<String, StateDescription> shadow, Map<String, StateDescription> original) {
        return Sets.difference(notesIn(original), notesIn(shadow)).stream()
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<Map.Entry<String, Long>> notesIn(Map<String, StateDescription> stores) {
        return stores.values().stream()
                .filter(store -> !store.isOrphaned())
                .flatMap(store -> store.notes().formerInput().entrySet().stream())
                .collect(Collectors.toSet());
    }
}
