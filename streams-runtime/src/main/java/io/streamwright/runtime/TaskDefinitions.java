package io.streamwright.runtime;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.streamwright.AutoOffsetReset;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.change.fill.Fills;
import io.streamwright.change.replay.LackedUpdates;
import io.streamwright.change.replay.TaskContributions;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.ReaderOptions;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.log.client.TopicSamples;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.offsets.OffsetHistory;
import io.streamwright.runtime.topics.NoteTopics;
import io.streamwright.state.StoreBuilder;
import io.streamwright.store.KeyWatch;
import io.streamwright.store.NoteStores;
import io.streamwright.store.RowEdits;
import io.streamwright.store.TaskStore;
import io.streamwright.task.GlobalTask;
import io.streamwright.task.StandbyTask;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.TaskDefinition;
import io.streamwright.task.graph.TaskEnvironment;
import io.streamwright.task.graph.Tracing;
import io.streamwright.task.input.GapChecks;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SerdeFactory;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Derives the stores, inputs and environment of tasks from the topology. Needs no group membership. */
final class TaskDefinitions {
    private static final String GLOBAL_DIRECTORY = "global";

    private final AppServices services;
    private final EngineLog log;
    private final Blueprint topology;
    private final RuntimeSettings settings;
    private final Fills fills;
    private final Consumer<TaskAccess> corrections;
    private final OffsetHistory offsetHistory;
    private final Optional<Tracing> tracing;
    private final Map<String, KeyWatch> keyWatches;
    private final Set<String> editedStores;
    private final Set<String> formerTopics;
    private final GapChecks gaps;
    private final TopicSamples samples;
    private final SerdeFactory newKeySerde;
    private final SerdeFactory newValueSerde;

    /** The partition counts of the usable {@link NoteStores}, by their owners. Volatile: set by the starting thread. */
    private volatile Map<String, Integer> noteStores = Map.of();

    TaskDefinitions(AppServices services, EngineLog log) {
        this(services, log, Map.of(), new Fills(services.topology()), _ -> {}, Set.of(), Set.of(), _ -> {});
    }

    TaskDefinitions(
            AppServices services,
            EngineLog log,
            Map<String, KeyWatch> keyWatches,
            Fills fills,
            Consumer<TaskAccess> corrections,
            Set<String> editedStores,
            Set<String> formerTopics,
            GapChecks gaps) {
        this.formerTopics = formerTopics;
        this.gaps = gaps;
        this.samples = new TopicSamples(log, ReaderOptions.Purpose.RESTORE);
        this.editedStores = editedStores;
        this.fills = fills;
        this.corrections = corrections;
        this.keyWatches = keyWatches;
        this.services = services;
        this.log = log;
        this.topology = services.topology();
        this.settings = services.settings();
        this.newKeySerde = settings.keySerde()::get;
        this.newValueSerde = settings.valueSerde()::get;
        this.offsetHistory =
                new OffsetHistory(log, settings.applicationId(), settings.stateDirectory(), Clock.system());
        this.tracing = Tracing.load(settings.applicationId(), settings.configs());
    }

    /** Finds or creates the topics in which tasks keep notes for the aggregations of tables. Call it before any task opens. */
    void openNoteTopics(TaskLayout layout, StreamsConfig config) {
        var topics = new NoteTopics(
                new TopicCreation(log.topics(), config.topicSettings()),
                settings.applicationId(),
                InternalTopicSettings.of(config).compacted());
        Map<String, Integer> usable = new HashMap<>(topics.open(
                NoteStores.Kind.SKIPS,
                LackedUpdates.ownersOfNotes(topology),
                layout,
                Suppliers.memoize(() -> settings.task().newHandlers().get().maySkip())::get));
        if (!config.getBoolean(StreamsConfig.DSL_PURE_FUNCTIONS_CONFIG)) {
            usable.putAll(topics.open(
                    NoteStores.Kind.CONTRIBUTIONS, TaskContributions.ownersIn(topology), layout, () -> true));
        }
        noteStores = Map.copyOf(usable);
    }

    /** Returns the topics that only an earlier version has written. */
    Set<String> formerTopics() {
        return formerTopics;
    }

    /** Opens the global stores; empty if the topology has none. */
    Optional<GlobalTask> openGlobal() {
        if (topology.globals().isEmpty()) {
            return Optional.empty();
        }
        Map<String, StoreBuilder<?>> builders = Maps.transformValues(topology.stores(), StoreNode::builder);
        return Optional.of(new GlobalTask(
                topology.globals(),
                builders,
                environment(TaskEnvironment.GLOBAL),
                settings.globalTask(),
                new TopicSamples(log, ReaderOptions.Purpose.GLOBAL)));
    }

    StandbyTask openStandby(TaskSpec spec, TaskDefinition.GlobalStores globals) {
        return new StandbyTask(definition(spec, globals), environment(spec.id()), settings.task());
    }

    TaskDefinition definition(TaskSpec spec, TaskDefinition.GlobalStores globals) {
        return new TaskDefinition(
                spec.subTopology(),
                spec.inputs(),
                stores(spec),
                restoredThrough(spec),
                globals,
                offsetResets(spec),
                offsetHistory::checkUncommittedInput,
                samples,
                gaps);
    }

    TaskEnvironment environment(TaskId id) {
        String directory = id.equals(TaskEnvironment.GLOBAL) ? GLOBAL_DIRECTORY : id.toString();
        return new TaskEnvironment(
                settings.applicationId(),
                id,
                settings.configs(),
                settings.stateDirectory().resolve(directory).toFile(),
                newKeySerde,
                newValueSerde,
                services.clock(),
                services.metrics(),
                keyWatches);
    }

    Optional<Tracing> tracing() {
        return tracing;
    }

    Fills fills() {
        return fills;
    }

    void connectCorrections(TaskAccess task) {
        corrections.accept(task);
    }

    OffsetHistory offsetHistory() {
        return offsetHistory;
    }

    List<TaskStore> stores(TaskSpec spec) {
        List<TaskStore> stores = new ArrayList<>();
        for (String name : spec.subTopology().stores()) {
            StoreNode node = requireNonNull(topology.stores().get(name));
            Optional<TopicPartition> changelog = node.changelog()
                    .map(topic -> new TopicPartition(
                            topic.resolve(settings.applicationId()), spec.id().partition()));
            boolean writesChangelog =
                    changelog.isPresent() && node.sourceAsChangelog().isEmpty();
            stores.add(new TaskStore(node.builder(), changelog, writesChangelog, settings.extraRetentionMs()));
            for (NoteStores.Kind kind : NoteStores.Kind.values()) {
                if (spec.id().partition() < noteStores.getOrDefault(kind.storeOf(name), 0)) {
                    stores.add(kind.definitionFor(
                            node.builder(), settings.applicationId(), spec.id().partition()));
                }
            }
            if (editedStores.contains(name)) {
                stores.add(RowEdits.definitionFor(
                        node.builder(), settings.applicationId(), spec.id().partition()));
            }
        }
        return stores;
    }

    private Map<String, String> restoredThrough(TaskSpec spec) {
        Map<String, String> processors = new HashMap<>();
        for (String name : spec.subTopology().stores()) {
            StoreNode node = topology.stores().get(name);
            if (node != null) {
                node.restoredThrough().ifPresent(processor -> processors.put(name, processor));
            }
        }
        return processors;
    }

    private Map<TopicPartition, AutoOffsetReset> offsetResets(TaskSpec spec) {
        Map<TopicPartition, AutoOffsetReset> resets = new HashMap<>();
        spec.inputs()
                .forEach((partition, name) -> spec.subTopology().sources().stream()
                        .filter(source -> source.name().equals(name))
                        .findFirst()
                        .map(this::offsetReset)
                        .ifPresent(reset -> resets.put(partition, reset)));
        return resets;
    }

    /** Returns whether the user has chosen that a topic without offsets is read from its end. */
    boolean startsAtLatest(String topic) {
        return services.topology().sources().stream()
                .filter(source -> source.names(topic, settings.applicationId()) || source.matches(topic))
                .allMatch(source -> AutoOffsetReset.latest().equals(offsetReset(source)));
    }

    /** Returns null if deleted input stops the task. */
    private @Nullable AutoOffsetReset offsetReset(SourceNode source) {
        AutoOffsetReset given = source.offsetReset() == null ? settings.offsetReset() : source.offsetReset();
        if (given != null
                && settings.configs().get(StreamsConfig.SHADOW_OF_CONFIG) != null
                && !services.board().orders().isLive()) {
            return AutoOffsetReset.earliest(); // any other start could lie beyond the original
        }
        return given;
    }
}
