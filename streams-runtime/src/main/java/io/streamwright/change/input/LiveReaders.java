package io.streamwright.change.input;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.InputUse;
import io.streamwright.control.RecordedState;
import io.streamwright.control.StateDescription;
import io.streamwright.log.client.EngineLog;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.store.RowEdits;
import io.streamwright.task.input.OffsetGap;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SourceNode;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Describes the stores of a running application to {@link RetainedInput}. Immutable. */
public final class LiveReaders {
    /** Limits the heap for a table's keys to 16 MB. */
    private static final int MAX_CHANGELOG_RECORDS = 1_000_000;

    private final Blueprint topology;
    private final TaskLayout layout;
    private final String applicationId;
    private final Supplier<@Nullable Serde<?>> defaultKeys;
    private final RecordedState recorded;
    private final InputReaders readers;

    /** Includes those of tables without any store, whose outputs need their deletions too. */
    private final Set<String> inputsOfTables;

    public LiveReaders(
            Blueprint topology,
            TaskLayout layout,
            String applicationId,
            RecordedState recorded,
            Supplier<@Nullable Serde<?>> defaultKeys) {
        this.topology = topology;
        this.applicationId = applicationId;
        this.defaultKeys = defaultKeys;
        this.layout = layout;
        this.recorded = recorded;
        this.readers = InputReaders.of(topology, layout, applicationId);
        this.inputsOfTables = InputReaders.inputsOfTables(topology, layout, applicationId);
    }

    /** Returns the inputs on which no store and no table depends. */
    public Set<String> inputsWithoutState() {
        return Set.copyOf(Sets.difference(
                layout.inputPartitions(_ -> true).keySet(),
                Sets.union(readers.uses().rowKeySet(), inputsOfTables)));
    }

    /** Returns the stores that need each record of a topic, and not only the last of each key. */
    Set<String> storesOfStream(String topic) {
        return readers.storesOn(topic, InputUse.RECORDS);
    }

    List<InputLoss> lossesAt(OffsetGap gap, InputLookups lookups) {
        EngineLog log = lookups.log();
        String topic = gap.partition().topic();
        if (gap.load().isEmpty()) {
            var state = new RetainedInput.State(gap.ageMs(), input -> keysIn(input, log));
            return new RetainedInput(lookups, gap.partition(), gap.offset())
                    .lossesAtGap(gap, readers, inputsOfTables.contains(topic), state).stream()
                            .map(loss -> loss.provenIf(
                                    loss.isProven() && tableOf(topic).noneMatch(this::mayHaveOwnRows)))
                            .toList();
        }
        Set<String> affected = readers.storesOn(topic, InputUse.values());
        if (affected.size() <= 1) {
            return List.of(); // the table itself gets a replaced row again
        }
        long offset = firstUnsupplied(gap.load().orElseThrow(), gap.partition().partition(), log);
        return new RetainedInput(lookups, gap.partition(), offset)
                .lossOfLoad(gap, affected).stream().toList();
    }

    private Stream<String> tableOf(String input) {
        return readers.tablesKeyedBy(input, recorded).stream()
                .filter(name -> topology.tables()
                        .ofStore(name)
                        .filter(table -> !table.isDerived())
                        .isPresent());
    }

    /** A processor may have written rows that the input never had. */
    private boolean mayHaveOwnRows(String store) {
        return topology
                .nodes(Objects.requireNonNull(topology.stores().get(store)).processors())
                .stream()
                .anyMatch(node -> node instanceof ProcessorNode processor
                        && !processor.work().isBuiltIn());
    }

    /** Returns the keys of an input's own table; nothing if that has no changelog, was edited or is too large. */
    private List<Supplier<KeyIndex>> keysIn(TopicPartition input, EngineLog log) {
        return tableOf(input.topic())
                .filter(store -> describe(store).hasOwnChangelog())
                .findFirst()
                .flatMap(store -> KeyIndex.ofRowsIn(
                                RetainedInput.at(
                                        log, new TopicPartition(describe(store).topic(), input.partition()), 0),
                                MAX_CHANGELOG_RECORDS)
                        .map(keys -> new KeyIndex(keys, storedKey(input.topic(), store))))
                .map(keys -> List.<Supplier<KeyIndex>>of(() -> keys))
                .orElse(List.of());
    }

    private StateDescription describe(String store) {
        return Objects.requireNonNull(recorded.descriptions().get(store));
    }

    private StoredKey storedKey(String input, String store) {
        Supplier<Serde<?>> defaults = Suppliers.memoize(() -> Objects.requireNonNull(defaultKeys.get()));
        Optional<Deserializer<?>> ofSource = topology.sources().stream()
                .filter(source -> source.names(input, applicationId) || source.matches(input))
                .findFirst()
                .map(SourceNode::keyDeserializer);
        Serde<?> ofStore = Objects.requireNonNull(topology.stores().get(store)).builder()
                        instanceof SpecifiedStoreBuilder<?> builder
                ? builder.spec().keySerde()
                : null;
        return new StoredKey(
                input,
                () -> ofSource.orElseGet(() -> defaults.get().deserializer()),
                describe(store).topic(),
                () -> (ofStore == null ? defaults.get() : ofStore).serializer());
    }

    /** Returns the offset from which records replace rows that no restore has handed to the task. */
    private long firstUnsupplied(OffsetGap.Load load, int partition, EngineLog log) {
        var offset = new LongAccumulator(Math::max, load.endOffset());
        StateDescription edits = recorded.descriptions().get(RowEdits.storeOf(load.store()));
        if (edits != null && !edits.isOrphaned()) {
            RetainedInput.at(log, new TopicPartition(edits.topic(), partition), 0)
                    .scan(0, Long.MAX_VALUE, entry -> {
                        if (entry.value() != null) {
                            RowEdits.formerUntil(entry.value()).stream()
                                    .filter(until -> until != RowEdits.DELETED)
                                    .forEach(until -> offset.accumulate(until + 1));
                        }
                        return true;
                    });
        }
        return offset.get();
    }
}
