package io.streamwright.shadow;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import io.streamwright.control.Deployment;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.StateDescription;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.time.OperatorTime;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.WindowSuffix;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The times of an application's operators in a cut, from one or more answers of its tasks. Confined to one thread. */
final class ReportedTimes {
    /** By store and partition. */
    final Table<String, Integer, OperatorTime> times = HashBasedTable.create();
    /** The inputs whose tasks have further operators. */
    final Set<String> incomplete = new TreeSet<>();

    /** The declared names of all outputs. */
    final Set<String> outputs;

    private final Map<String, StateDescription> stores;
    private final ShadowTopics names;
    private final SetMultimap<TopicPartition, String> reported = HashMultimap.create();

    ReportedTimes(String applicationId, Deployment recorded) {
        this.stores = recorded.descriptions();
        this.names = new ShadowTopics(applicationId);
        this.outputs = declared(recorded.topics().map(RecordedTopics::outputs).orElse(Set.of()));
    }

    /** Returns when the first result of suppressed time windows is due in any task; empty if there is none, or the store has other rows. */
    OptionalLong firstSuppressedMs(String store) {
        boolean hasTimeWindows = Objects.requireNonNull(stores.get(store))
                .partitioning()
                .filter(rows -> rows.kind() == RowKind.SUPPRESSED && rows.windowBytes() != WindowSuffix.OF_SESSION)
                .isPresent();
        return hasTimeWindows
                ? times.row(store).values().stream()
                        .mapToLong(OperatorTime::dueMs)
                        .filter(dueMs -> dueMs >= 0)
                        .min()
                : OptionalLong.empty();
    }

    /** Returns the declared names of the topics that the results of a store's operator reach. */
    Set<String> outputsOf(String store) {
        return declared(Objects.requireNonNull(stores.get(store)).outputs());
    }

    private Set<String> declared(Set<String> topics) {
        return topics.stream().map(names::declaredName).collect(Collectors.toSet());
    }

    /** Adds an answer, and returns whether another one can add more. */
    boolean add(Map<TopicPartition, OffsetAndMetadata> offsets) {
        int before = reported.size();
        incomplete.clear();
        offsets.forEach((input, offset) -> {
            OffsetValues saved = CommittedTime.decode(offset.metadata()).saved();
            for (String store : stores.keySet()) {
                OperatorTime.in(saved, store).ifPresent(time -> {
                    times.put(store, input.partition(), time);
                    reported.put(input, store);
                });
            }
            if (reported.get(input).size() != saved.get(OperatorTime.COUNT)) {
                incomplete.add(input.topic());
            }
        });
        return !incomplete.isEmpty() && reported.size() > before;
    }

    SetMultimap<List<Object>, String> storesByKind(Set<String> except) {
        SetMultimap<List<Object>, String> byKind = HashMultimap.create();
        for (String name : Sets.difference(times.rowKeySet(), except)) {
            OperatorTime any = times.row(name).values().iterator().next();
            StateDescription store = Objects.requireNonNull(stores.get(name));
            byKind.put(
                    List.of(
                            any.depth(),
                            any.rule(),
                            store.shape(),
                            store.partitioning().map(rows -> rows.kind().name())),
                    name);
        }
        return byKind;
    }
}
