package io.streamwright.control;

import com.google.common.collect.Sets;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a shadow's state may lack because of its deployments. It is an entry of the deployment record, and so is saved and reset with the state. A switch removes it.
 *
 * @param stores those that are not known to have had all of their input
 * @param abandoned the removed stores and topics whose pending records were given up
 */
public record StateGaps(Set<String> stores, Set<String> abandoned) {
    /** No store can have this name. */
    static final String NAME = "application gaps";

    public static StateGaps in(Map<String, StoreRecord> records) {
        StoreRecord entry = records.get(NAME);
        return entry != null
                ? new StateGaps(entry.noted("stores"), entry.noted("abandoned"))
                : new StateGaps(Set.of(), Set.of());
    }

    public void addTo(Map<String, StoreRecord> records) {
        if (!all().isEmpty()) {
            records.put(
                    NAME,
                    StoreRecord.ofNotes(Map.of(), Map.of())
                            .noting("stores", new TreeSet<>(stores))
                            .noting("abandoned", new TreeSet<>(abandoned)));
        }
    }

    public Set<String> all() {
        return Sets.union(stores, abandoned);
    }
}
