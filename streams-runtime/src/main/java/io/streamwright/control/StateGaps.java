package io.streamwright.control;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import java.util.Set;

/**
 * What a shadow's state may lack because of its deployments. A switch removes it.
 *
 * @param stores those that are not known to have had all of their input
 * @param abandoned the removed stores and topics whose pending records were given up
 */
public record StateGaps(Set<String> stores, Set<String> abandoned) {
    public static final StateGaps NONE = new StateGaps(Set.of(), Set.of());

    public StateGaps {
        stores = ImmutableSortedSet.copyOf(stores);
        abandoned = ImmutableSortedSet.copyOf(abandoned);
    }

    public Set<String> all() {
        return Sets.union(stores, abandoned);
    }
}
