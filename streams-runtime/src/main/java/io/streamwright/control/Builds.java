package io.streamwright.control;

import com.google.common.base.Splitter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells a store from what it was before a {@link Fill}. A dead letter lists the stores that lack its update. One that was filled since
 * has begun with rows that include that update.
 *
 * <p>A list has commas between its items: each store's name, and {@code name@fill} if it was filled.
 *
 * @param stores the recorded stores
 */
public record Builds(Map<String, StateDescription> stores) {
    private static final Splitter ITEMS = Splitter.on(',').omitEmptyStrings();

    /** Returns the next record of a store, with the id of its last fill. */
    public StateDescription noteIn(StateDescription next, String store, Fill fill) {
        Optional<Long> id = fill.targets().contains(store) ? Optional.of(fill.id()) : fillOf(store);
        return id.map(last -> next.noting(notes -> notes.withLastFill(Optional.of(last))))
                .orElse(next);
    }

    public String list(Collection<String> names) {
        return names.stream()
                .flatMap(store -> Stream.of(store, itemOf(store)))
                .distinct()
                .collect(Collectors.joining(","));
    }

    /** Returns whether a list has a store as it is now. An empty one, as of Kafka Streams, has all that were never filled. */
    public boolean isListed(String store, String list) {
        return list.isEmpty()
                ? fillOf(store).isEmpty()
                : ITEMS.splitToList(list).contains(itemOf(store));
    }

    public static List<String> namesIn(String list) {
        return ITEMS.splitToStream(list).filter(item -> !item.contains("@")).toList();
    }

    /** Returns the stores of a list that are still in use, and were not filled since. */
    public List<String> unchangedIn(String list) {
        return ITEMS.splitToStream(list)
                .filter(store -> stores.containsKey(store) && !stores.get(store).isOrphaned() && isListed(store, list))
                .toList();
    }

    private String itemOf(String store) {
        return fillOf(store).map(id -> store + "@" + id).orElse(store);
    }

    private Optional<Long> fillOf(String store) {
        return Optional.ofNullable(stores.get(store))
                .flatMap(record -> record.notes().lastFill());
    }
}
