package io.streamwright.change.deploy;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import io.streamwright.change.replay.Replay;
import io.streamwright.control.Partitioning;
import io.streamwright.control.StoreRecord;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends replayed records to the tasks to which rescales have moved their keys with the default partitioner. Immutable. */
public final class ReplayPlacement {
    private final Map<String, Integer> partitions;
    private final Map<String, Integer> partitionsOfSubscribers = new HashMap<>();

    /** Takes the recorded stores, and the partition counts of further topics whose keys have moved. */
    public ReplayPlacement(Map<String, StoreRecord> stores, Map<String, Integer> others) {
        this.partitions = new HashMap<>(others);
        for (StoreRecord store : stores.values()) {
            hashedInputs(store).forEach((input, count) -> partitions.merge(input, count, Math::max));
            store.partitioning().ifPresent(rows -> noteSubscribers(rows, stores.get(rows.subscribers())));
        }
    }

    private void noteSubscribers(Partitioning rows, @Nullable StoreRecord left) {
        if (left != null && !hashedInputs(left).isEmpty()) {
            rows.keyedBy().stream()
                    .filter(topic -> Ascii.toLowerCase(topic).contains("-subscription-registration-"))
                    .forEach(topic -> partitionsOfSubscribers.put(
                            topic, Collections.max(hashedInputs(left).values())));
        }
    }

    private static Map<String, Integer> hashedInputs(StoreRecord store) {
        return Maps.filterKeys(store.inputs(), input -> store.grown().getOrDefault(input, false));
    }

    public Replay place(Replay replay) {
        Integer ofKeys = partitions.get(replay.source().topic());
        Integer ofSubscribers = partitionsOfSubscribers.get(replay.source().topic());
        Replay moved = ofKeys == null ? replay : replay.hashedAmong(ofKeys);
        return ofSubscribers == null || !replay.holder().isEmpty() ? moved : moved.withSubscriberAmong(ofSubscribers);
    }
}
