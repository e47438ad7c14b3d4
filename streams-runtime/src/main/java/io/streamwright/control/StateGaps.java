package io.streamwright.control;

import com.google.common.collect.Sets;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a shadow's state may lack because of its deployments. It is an entry of the deployment record, and so is saved and reset with the state.
 *
 * @param stores those that are not known to have had all of their input
 * @param abandoned the removed stores and topics whose pending records were given up
 */
public record StateGaps(Set<String> stores, Set<String> abandoned) {
    /** No store can have this name. */
    private static final String NAME = "application gaps";

    /** Returns the gaps against one original. Those that it had itself as a shadow do not count. */
    public static StateGaps in(Map<String, StoreRecord> records, String original) {
        StoreRecord entry = records.get(NAME);
        return entry != null && entry.noted("original").contains(original)
                ? new StateGaps(entry.noted("stores"), entry.noted("abandoned"))
                : new StateGaps(Set.of(), Set.of());
    }

    public void addTo(Map<String, StoreRecord> records, String original) {
        if (!all().isEmpty()) {
            records.put(
                    NAME,
                    StoreRecord.ofNotes(Map.of(), Map.of("original", original))
                            .noting("stores", new TreeSet<>(stores))
                            .noting("abandoned", new TreeSet<>(abandoned)));
        }
    }

    public Set<String> all() {
        return Sets.union(stores, abandoned);
    }
}
