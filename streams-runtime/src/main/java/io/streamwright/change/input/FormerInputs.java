package io.streamwright.change.input;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.streamwright.control.StoreRecord;
import io.streamwright.log.client.SubstituteId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * Remembers that a store has rows from a topic which it no longer reads, or which was replaced by another of the same name, as in a move to
 * another cluster. A shadow that reads the present inputs does not get those rows.
 *
 * <p>A {@link StoreRecord} notes the ids of its inputs as {@code TOPIC:ID}, and only the last loss, as {@code TOPIC:ID:APPLICATION}. Another
 * application thus has the same note only from a savepoint that was taken after that loss.
 */
public final class FormerInputs {
    private static final String IDS = "input.ids";
    private static final String LAST = "former.input";

    private FormerInputs() {}

    /** Notes the lasting ones among the ids of a store's inputs, unless it has such a note. */
    public static StoreRecord withIds(StoreRecord store, Map<String, Uuid> ids) {
        List<String> known = Maps.filterKeys(ids, store.sources()::contains).entrySet().stream()
                .filter(id -> !id.getValue().equals(Uuid.ZERO_UUID) && !SubstituteId.isSubstitute(id.getValue()))
                .map(id -> id.getKey() + ":" + id.getValue())
                .sorted()
                .toList();
        return known.isEmpty() || store.notes().containsKey(IDS) ? store : store.noting(IDS, known);
    }

    /** Returns the next record of a store that keeps its rows. */
    public static StoreRecord following(StoreRecord before, StoreRecord next, String applicationId) {
        Map<String, String> formerIds = idsIn(before);
        Set<String> replaced =
                Maps.difference(formerIds, idsIn(next)).entriesDiffering().keySet();
        Set<String> needed = InputReaders.notedIn(next).keySet();
        Set<String> last = InputReaders.in(Map.of("store", before), Map.of("store", next)).uses().rowKeySet().stream()
                .filter(topic -> replaced.contains(topic) || !needed.contains(topic))
                .sorted()
                .findFirst()
                .map(topic -> Set.of(String.join(":", topic, formerIds.getOrDefault(topic, ""), applicationId)))
                .orElse(before.noted(LAST));
        return last.isEmpty() ? next : next.noting(LAST, last);
    }

    private static Map<String, String> idsIn(StoreRecord store) {
        return Splitter.on(',')
                .omitEmptyStrings()
                .withKeyValueSeparator(':')
                .split(store.notes().getOrDefault(IDS, ""));
    }

    /** Returns the former inputs of an original's stores that those of a shadow have not had. */
    public static Set<String> lackedBy(Map<String, StoreRecord> shadow, Map<String, StoreRecord> original) {
        Set<String> losses = lossesIn(original);
        losses.removeAll(lossesIn(shadow));
        Set<String> topics = new TreeSet<>();
        losses.forEach(loss -> topics.add(loss.substring(0, loss.indexOf(':'))));
        return topics;
    }

    private static Set<String> lossesIn(Map<String, StoreRecord> stores) {
        Set<String> losses = new HashSet<>();
        stores.values().stream()
                .filter(store -> !store.isOrphaned())
                .forEach(store -> losses.addAll(store.noted(LAST)));
        return losses;
    }
}
