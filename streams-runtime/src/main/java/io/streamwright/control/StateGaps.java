package io.streamwright.control;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a shadow's state may lack because of its deployments. A switch removes it.
 *
 * @param stores those that are not known to have had all of their input
 * @param abandoned the removed stores and topics whose pending records were given up
 */
public record StateGaps(Set<String> stores, Set<String> abandoned) {
    public static final StateGaps NONE = new StateGaps(Set.of(), Set.of());

    /** No store can have this name. */
    static final String NAME = "application gaps";

    private static final Note<Set<String>> STORES = Note.ofSet("stores");
    private static final Note<Set<String>> ABANDONED = Note.ofSet("abandoned");

    public StateGaps {
        stores = ImmutableSortedSet.copyOf(stores);
        abandoned = ImmutableSortedSet.copyOf(abandoned);
    }

    static StateGaps in(Map<String, StateDescription> records) {
        Notes notes = Optional.ofNullable(records.get(NAME))
                .map(StateDescription::notes)
                .orElse(Notes.NONE);
        return new StateGaps(
                notes.get(STORES).orElse(Set.of()), notes.get(ABANDONED).orElse(Set.of()));
    }

    void addTo(Map<String, StateDescription> records) {
        if (!all().isEmpty()) {
            records.put(
                    NAME,
                    StateDescription.ofNotes(
                            Map.of(), Notes.NONE.with(STORES, stores).with(ABANDONED, abandoned)));
        }
    }

    public Set<String> all() {
        return Sets.union(stores, abandoned);
    }
}
