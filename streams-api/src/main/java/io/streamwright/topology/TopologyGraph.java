package io.streamwright.topology;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.TopologyDescription;
import io.streamwright.errors.TopologyException;
import io.streamwright.processor.ConnectedStoreProvider;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.settings.Strictness;
import io.streamwright.state.StoreBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The mutable graph of nodes and stores behind {@link io.streamwright.Topology} and the DSL.
 *
 * <p>Every addition is validated. A rejected call changes nothing and throws a {@link TopologyException} that names the
 * node, the problem and the remedy. Used only by the thread that builds the topology.
 */
public final class TopologyGraph {
    /** All nodes in the order in which they were added: parents before children. */
    private final Map<String, TopologyNode> nodes = new LinkedHashMap<>();

    private final Map<String, StoreBuilder<?>> stores = new LinkedHashMap<>();

    /**
     * The names of the stores connected to each processor that has any, by processor name. The values are hash sets, so
     * that topology descriptions list the stores in the same order as Kafka Streams.
     */
    private final Map<String, Set<String>> storesOf = new LinkedHashMap<>();

    /**
     * The processors that forward to a sink at run time but are not listed as its parents in {@code
     * Topology.describe()}, by sink name. Omitting them keeps descriptions equal to those of Kafka Streams.
     */
    private final Map<String, Set<String>> unshownParents = new LinkedHashMap<>();

    /** The processor that updates each global store, by store name. Its only parent is the store's source. */
    private final Map<String, String> globalKeepers = new LinkedHashMap<>();

    /**
     * The processor that reprocesses the source topic to restore each read-only store or optimized source table, by
     * store name.
     */
    private final Map<String, String> readOnlyKeepers = new LinkedHashMap<>();

    private final Map<String, RepartitionTopic> repartitionTopics = new LinkedHashMap<>();
    private final Map<String, String> changelogSources = new LinkedHashMap<>();
    private final List<Set<String>> copartitionedSources = new ArrayList<>();
    private final Set<String> numberedLast = new HashSet<>();
    private final Map<String, String> tablesByJoin = new LinkedHashMap<>();
    private final SetMultimap<String, String> keyLookups = LinkedHashMultimap.create();
    private final Set<String> loadedFirst = new LinkedHashSet<>();
    private final Map<String, CallSite> callSites = new HashMap<>();
    private final Map<String, StoreContent> storeContents = new HashMap<>();
    private Tables tables = Tables.NONE;
    private GeneratedNames generatedNames = GeneratedNames.NONE;
    private final ProcessorWrapper wrapper;
    private final Map<String, CallSite> storeCallSites = new HashMap<>();
    private final Map<String, CallSite> topicCallSites = new HashMap<>();
    private Supplier<Optional<CallSite>> caller = CallSite::here;

    /**
     * Creates an empty graph.
     *
     * @param wrapper applied to every processor supplier, except those of global and read-only stores
     */
    public TopologyGraph(ProcessorWrapper wrapper) {
        this.wrapper = requireNonNull(wrapper, "processor wrapper cannot be null");
    }

    /**
     * Adds a source.
     *
     * @throws TopologyException if its name is taken, or if another source reads one of its topics
     */
    public void addSource(SourceNode source) {
        checkSource(source, false);
        add(source);
    }

    private void checkSource(SourceNode source, boolean feedsStore) {
        checkName("source", source.name());
        Set<String> topics = new HashSet<>();
        for (TopicRef topic : source.topics()) {
            checkTopic("source", source.name(), topic.name());
            if (!topics.add(topic.name())) {
                throw new TopologyException(
                        "source " + source.name() + " names topic " + topic.name() + " twice: name it once");
            }
        }
        for (TopologyNode node : nodes.values()) {
            if (node instanceof SourceNode other) {
                checkDisjoint(source, other, feedsStore || isGlobal(other.name()));
            }
        }
    }

    private void checkDisjoint(SourceNode added, SourceNode present, boolean oneFeedsStore) {
        for (TopicRef topic : added.topics()) {
            if (present.topics().stream().anyMatch(other -> other.name().equals(topic.name()))) {
                throw new TopologyException("source " + added.name() + " reads topic " + topic.name()
                        + ", which source " + present.name() + " already reads: "
                        + (oneFeedsStore
                                ? "the topic of a global or read-only store cannot be read a second time"
                                : "use " + present.name()
                                        + " as the parent of both branches, or in the DSL derive one with toTable() or toStream()")
                        + conflictWith(callSites.get(present.name())));
            }
            checkUnmatched(topic, added, present);
        }
        present.topics().forEach(topic -> checkUnmatched(topic, present, added));
    }

    private void checkUnmatched(TopicRef topic, SourceNode reader, SourceNode other) {
        if (other.matches(topic.name())) {
            Strictness strictness = isGlobal(reader.name()) ? Strictness.byDefault() : Strictness.STRICT;
            strictness.reject(
                    new TopologyException("topic " + topic.name() + " of source " + reader.name() + " matches pattern "
                            + other.pattern().get() + " of source " + other.name()
                            + ": a topic has one source, so narrow the pattern or drop the topic"
                            + conflictWith(callSites.getOrDefault(reader.name(), callSites.get(other.name())))));
        }
    }

    private void add(TopologyNode node) {
        nodes.put(node.name(), node);
        noteCaller(callSites, node.name());
    }

    private void noteCaller(Map<String, CallSite> sites, String name) {
        caller.get().ifPresent(site -> sites.putIfAbsent(name, site));
    }

    private String conflictWith(@Nullable CallSite first) {
        return CallSite.ofConflict(Optional.ofNullable(first), caller.get());
    }

    /**
     * Runs {@code additions}, and records {@code site} as the origin of the nodes, stores and topics that it adds.
     * Error messages then point to the user's DSL call rather than to {@code build()}.
     */
    public void addFrom(Optional<CallSite> site, Runnable additions) {
        caller = () -> site;
        try {
            additions.run();
        } finally {
            caller = CallSite::here;
        }
    }

    /**
     * Overrides the locations in user code that error messages give for nodes. The DSL needs this because it adds nodes
     * in {@code build()}, later than the user declared them.
     *
     * @param known the call that declared each node, by node name
     */
    public void callSites(Map<String, CallSite> known) {
        callSites.putAll(known);
    }

    /**
     * Adds a sink.
     *
     * @throws TopologyException if its name is taken, or if its parents are missing, unknown, or sinks
     */
    public void addSink(SinkNode sink) {
        checkName("sink", sink.name());
        if (sink.target() instanceof SinkNode.FixedTopic fixed) {
            checkTopic("sink", sink.name(), fixed.topic().name());
        }
        checkParents("sink", sink.name(), sink.parents());
        add(sink);
    }

    /**
     * Adds a processor as a parent of an existing sink. Descriptions omit this edge, to match those of Kafka Streams.
     *
     * @throws TopologyException if {@code sink} is not a sink or {@code processor} is not a processor
     */
    public void addUnshownParent(String sink, String processor) {
        if (!(nodes.get(sink) instanceof SinkNode) || !(nodes.get(processor) instanceof ProcessorNode)) {
            throw new TopologyException("node " + processor + " cannot forward to " + sink
                    + ": expected an existing processor and an existing sink");
        }
        unshownParents.computeIfAbsent(sink, _ -> new LinkedHashSet<>()).add(processor);
    }

    /**
     * Adds a processor, adds the stores that its supplier provides, and connects them to it.
     *
     * @throws TopologyException if its name is taken, if its parents are missing, unknown, or sinks, or if one of its stores
     *     has the name of a different one
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    public void addProcessor(String name, ProcessorSupplier<?, ?, ?, ?> supplier, List<String> parents) {
        requireNonNull(supplier, "processor supplier cannot be null");
        checkPlace(name, parents);
        boolean isDecorated = DecoratedProcessors.mayBeHidden(supplier, wrapper);
        ProcessorSupplier<?, ?, ?, ?> original = isDecorated ? DecoratedProcessors.noting(supplier) : supplier;
        ProcessorSupplier<?, ?, ?, ?> wrapped = returned(name, wrapper.wrapProcessorSupplier(name, original));
        checkSupplier(name, wrapped);
        addProcessor(
                name,
                new ProcessorNode.FreeKey(
                        wrapped,
                        /* unwrapped= */ supplier,
                        isBuiltIn(supplier),
                        isDecorated,
                        supplier instanceof DelaysRecords delays ? Optional.of(delays.cause()) : Optional.empty(),
                        supplier instanceof WritesSinks sinks ? Optional.of(sinks) : Optional.empty()),
                wrapped,
                parents);
    }

    /**
     * Adds a processor that cannot change record keys, adds the stores that its supplier provides, and connects them to
     * it.
     *
     * @throws TopologyException if its name is taken, if its parents are missing, unknown, or sinks, or if one of its
     *     stores has the name of a different one
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    public void addFixedKeyProcessor(String name, FixedKeyProcessorSupplier<?, ?, ?> supplier, List<String> parents) {
        requireNonNull(supplier, "processor supplier cannot be null");
        checkPlace(name, parents);
        boolean isDecorated = DecoratedProcessors.mayBeHidden(supplier, wrapper);
        FixedKeyProcessorSupplier<?, ?, ?> original =
                isDecorated ? DecoratedProcessors.notingFixedKey(supplier) : supplier;
        FixedKeyProcessorSupplier<?, ?, ?> wrapped =
                returned(name, wrapper.wrapFixedKeyProcessorSupplier(name, original));
        checkSupplier(name, wrapped);
        addProcessor(
                name,
                new ProcessorNode.FixedKey(wrapped, /* unwrapped= */ supplier, isBuiltIn(supplier), isDecorated),
                wrapped,
                parents);
    }

    /**
     * Adds a global store with the source and processor that update it. Logging is disabled, because the source topic
     * serves as the changelog.
     *
     * @param source must read exactly one topic
     * @param supplier the processor's supplier; any stores that it declares are ignored
     * @throws TopologyException if a name is taken, or if another source reads the topic
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    public void addGlobalStore(
            StoreBuilder<?> builder, SourceNode source, String processor, ProcessorSupplier<?, ?, ?, ?> supplier) {
        keep(builder, source, processor, supplier);
        globalKeepers.put(builder.name(), processor);
    }

    /**
     * Adds a partitioned read-only store with the source and processor that update it. Logging is disabled, because the
     * source topic serves as the changelog; the processor also runs during restoration. The source may have other
     * children.
     *
     * @param source must read exactly one topic
     * @param supplier the processor's supplier; any stores that it declares are ignored
     * @throws TopologyException if a name is taken, or if another source reads the topic
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    public void addReadOnlyStore(
            StoreBuilder<?> builder, SourceNode source, String processor, ProcessorSupplier<?, ?, ?, ?> supplier) {
        keep(builder, source, processor, supplier);
        readOnlyKeepers.put(builder.name(), processor);
        changelogSources.put(builder.name(), source.topics().getFirst().name());
    }

    private void keep(
            StoreBuilder<?> builder, SourceNode source, String processor, ProcessorSupplier<?, ?, ?, ?> supplier) {
        checkStoreName(builder);
        checkSource(source, true);
        checkName("processor", processor);
        if (source.name().equals(processor)) {
            throw new TopologyException("source and processor of store " + builder.name() + " have one name, "
                    + processor + ": names are unique within a topology, use another one");
        }
        checkSupplier(processor, supplier);
        if (stores.containsKey(builder.name())) {
            throw new TopologyException("a store with the name " + builder.name()
                    + " was already added, and a global or read-only store cannot share it: use another name"
                    + conflictWith(storeCallSites.get(builder.name())));
        }
        builder.withLoggingDisabled();
        add(source);
        add(new ProcessorNode(
                processor,
                List.of(source.name()),
                new ProcessorNode.FreeKey(
                        supplier, supplier, isBuiltIn(supplier), false, Optional.empty(), Optional.empty()),
                Set.of()));
        stores.put(builder.name(), builder);
        noteCaller(storeCallSites, builder.name());
        storesOf.put(processor, new HashSet<>(Set.of(builder.name())));
    }

    /** Returns whether a node is the source or the processor of a global store. */
    private boolean isGlobal(String node) {
        return globalKeepers.values().stream()
                .anyMatch(keeper -> keeper.equals(node) || sourceOf(keeper).equals(node));
    }

    private String sourceOf(String keeper) {
        TopologyNode node = requireNonNull(nodes.get(keeper), "processor of a global store cannot be null");
        return node.parents().getFirst();
    }

    private void addProcessor(
            String name, ProcessorNode.Work work, ConnectedStoreProvider provider, List<String> parents) {
        Set<StoreBuilder<?>> provided = provider.stores();
        List<StoreBuilder<?>> builders = provided == null ? List.of() : List.copyOf(provided);
        Map<String, StoreBuilder<?>> distinct = new LinkedHashMap<>();
        for (StoreBuilder<?> builder : builders) {
            checkSameStore(builder, distinct.putIfAbsent(builder.name(), builder));
            checkSameStore(builder, stores.get(builder.name()));
            checkNotGlobal(builder.name(), name);
        }
        add(new ProcessorNode(name, parents, work, Set.of()));
        builders.forEach(builder -> addStore(builder, List.of(name)));
    }

    private void checkPlace(String name, List<String> parents) {
        checkName("processor", name);
        checkParents("processor", name, parents);
    }

    private <S> S returned(String name, @Nullable S wrapped) {
        if (wrapped == null) {
            throw new TopologyException(
                    "processor wrapper " + wrapper.getClass().getName() + " returned null for processor " + name
                            + ": return ProcessorWrapper.asWrapped(supplier) or asWrappedFixedKey(supplier) to leave it as it is");
        }
        return wrapped;
    }

    /**
     * Returns whether a supplier creates a DSL operator rather than a user's processor. Checks the processor's class
     * too, because a DSL supplier may just wrap a user's supplier.
     */
    private static boolean isBuiltIn(Supplier<?> supplier) {
        return ProcessorNode.isOfDsl(supplier) && ProcessorNode.isOfDsl(supplier.get());
    }

    @SuppressWarnings("ReferenceEquality") // each task needs an instance of its own
    private static void checkSupplier(String name, Supplier<?> supplier) {
        if (requireNonNull(supplier, "processor supplier cannot be null").get() == supplier.get()) {
            throw new IllegalArgumentException(
                    "the supplier of processor " + name
                            + " returned the same object twice: it must return a new processor at each call, as every task has its own");
        }
    }

    /**
     * Adds a store and connects it to processors. The same builder may be added again.
     *
     * @param processors the processors that may use it; may be empty, and more may be connected later
     * @throws TopologyException if a different builder or a global store has that name, or one of {@code processors} is
     *     unknown or is a source or sink
     */
    public void addStore(StoreBuilder<?> builder, Collection<String> processors) {
        String name = checkStoreName(builder);
        checkSameStore(builder, stores.get(name));
        if (globalKeepers.containsKey(name)) {
            throw new TopologyException(
                    "store " + name + " was already added as a global store: every processor may read"
                            + " it as it is; use another name for a store of the tasks"
                            + conflictWith(storeCallSites.get(name)));
        }
        processors.forEach(processor -> checkUser(processor, name));
        stores.put(name, builder);
        noteCaller(storeCallSites, name);
        processors.forEach(processor -> connect(processor, List.of(name)));
    }

    private static String checkStoreName(StoreBuilder<?> builder) {
        String name = requireNonNull(
                requireNonNull(builder, "store builder cannot be null").name(), "store name cannot be null");
        if (name.isBlank()) {
            throw new TopologyException("a store has an empty name: name the store");
        }
        return name;
    }

    private void checkNotGlobal(String store, String processor) {
        if (globalKeepers.containsKey(store)) {
            throw new TopologyException(
                    "store " + store + " is connected to processor " + processor
                            + ", but is a global one: every processor may read it without being connected, so leave the name out");
        }
    }

    private void checkSameStore(StoreBuilder<?> added, @Nullable StoreBuilder<?> present) {
        if (present != null && !present.equals(added)) {
            throw new TopologyException("a different store with the name " + added.name()
                    + " was already added: use one builder for both, or another name"
                    + conflictWith(storeCallSites.get(added.name())));
        }
    }

    /**
     * Connects a processor to stores.
     *
     * @throws TopologyException if the processor or a store was not added, or if the node is no processor
     */
    public void connect(String processor, Collection<String> storeNames) {
        requireNonNull(processor, "processor name cannot be null");
        if (storeNames.isEmpty()) {
            throw new TopologyException("processor " + processor + " is connected to no store: name at least one");
        }
        for (String store : storeNames) {
            if (!stores.containsKey(requireNonNull(store, "store name cannot be null"))) {
                throw new TopologyException("store " + store + " of processor " + processor
                        + " is unknown: add the store before it is connected");
            }
            checkNotGlobal(store, processor);
            checkUser(processor, store);
        }
        storesOf.computeIfAbsent(processor, _ -> new HashSet<>()).addAll(storeNames);
    }

    private void checkUser(String processor, String store) {
        TopologyNode user = nodes.get(requireNonNull(processor, "processor name cannot be null"));
        if (user == null) {
            throw new TopologyException("store " + store + " is connected to processor " + processor
                    + ", which is unknown: add the processor first");
        }
        if (!(user instanceof ProcessorNode)) {
            throw new TopologyException("store " + store + " is connected to " + processor
                    + ", which is a source or a sink: only processors use stores");
        }
    }

    /** Declares a repartition topic, which the engine creates with the application id as its prefix. */
    public void addRepartitionTopic(RepartitionTopic topic) {
        RepartitionTopic present = repartitionTopics.putIfAbsent(topic.topic().name(), topic);
        if (present != null && !present.equals(topic)) {
            throw new TopologyException("repartition topic " + topic.topic().name()
                    + " was already added with other settings: use another name for one of them"
                    + conflictWith(topicCallSites.get(topic.topic().name())));
        }
        noteCaller(topicCallSites, topic.topic().name());
    }

    /** Requires the topics of these sources to have the same partition count, so that they can be joined by key. */
    public void copartition(Collection<String> sources) {
        for (String source : sources) {
            if (!(nodes.get(source) instanceof SourceNode)) {
                throw new TopologyException("node " + source + " cannot be copartitioned: it is not a source");
            }
        }
        copartitionedSources.add(Set.copyOf(sources));
    }

    /** Declares that the processor {@code join} looks up its records in the table that the node {@code table} updates. */
    public void declareTableJoin(String join, String table) {
        tablesByJoin.put(join, table);
    }

    /** Declares that a processor finds the records of some nodes in a store, under the key of its own record. */
    public void declareKeyLookup(String processor, Collection<String> writers) {
        keyLookups.putAll(processor, writers);
    }

    /** Numbers the sub-topology of a source after all others, even later ones, so that it changes no task id. */
    public void numberLast(String source) {
        numberedLast.add(source);
    }

    /** Makes streams wait until a source's topics are read to their end, before they are joined with its tables. */
    public void loadFirst(String source) {
        loadedFirst.add(source);
    }

    /**
     * Records a DSL store's window definition and input sources, so that incompatible topology changes can be detected
     * at startup.
     */
    public void describeStore(String store, StoreContent content) {
        storeContents.put(store, content);
    }

    /** Records how the tables of the DSL derive from each other. */
    public void describeTables(Tables described) {
        tables = described;
    }

    /** Uses a source topic as a store's changelog instead of a dedicated topic. */
    public void useSourceAsChangelog(String store, String topic) {
        if (changelogSources.putIfAbsent(store, topic) != null) {
            throw new TopologyException("store " + store + " is already restored from a source topic");
        }
    }

    /**
     * Declares that a store is restored by reprocessing its source topic with the given processor. Copying the topic's
     * raw records into the store would bypass the deserializers, the exception handler and the timestamp extractor.
     */
    public void restoreThrough(String store, String processor) {
        readOnlyKeepers.put(store, processor);
    }

    /**
     * Returns a snapshot of the topology for the engine to run. Later additions do not affect it.
     *
     * @throws TopologyException if a repartition topic is not both written and read, if a store is to be restored
     *     from a topic that no source reads, or if no stream can wait for a source that is to be loaded first
     */
    public Blueprint blueprint() {
        List<TopologyNode> all =
                nodes.values().stream().map(this::withAllParents).toList();
        var joins = new TableJoinAnalysis(all, repartitionTopics.keySet(), tablesByJoin, loadedFirst);
        joins.requireAwaited(callSites);
        return new BlueprintAssembly(stores, storesOf, repartitionTopics, changelogSources, readOnlyKeepers, callSites)
                .assemble(
                        groups(all),
                        Set.copyOf(globalKeepers.values()),
                        copartitionedSources,
                        storeContents,
                        joins,
                        tables,
                        ImmutableSetMultimap.copyOf(keyLookups));
    }

    /**
     * Records the node and store names that the DSL generated because the user gave none, for {@code
     * ensure.explicit.internal.resource.naming}.
     */
    public void generatedNames(GeneratedNames names) {
        generatedNames = names;
    }

    /**
     * Checks that no store or internal topic has a generated name.
     *
     * @throws TopologyException listing all such names with their call sites
     */
    public void requireGivenNames() {
        generatedNames.refuseIn(blueprint());
    }

    /** Describes the topology, which need not be complete. */
    public TopologyDescription describe() {
        return DescribedTopology.of(groups(nodes.values()), Set.copyOf(globalKeepers.values()), storesOf);
    }

    private List<List<TopologyNode>> groups(Collection<TopologyNode> shown) {
        return NodeGroups.split(shown, storesOf).stream()
                .sorted(Comparator.comparing(
                        group -> numberedLast.contains(group.getFirst().name())))
                .toList();
    }

    private TopologyNode withAllParents(TopologyNode node) {
        return node instanceof SinkNode sink && unshownParents.containsKey(sink.name())
                ? sink.withParents(unshownParents.get(sink.name()))
                : node;
    }

    private void checkName(String kind, String name) {
        if (requireNonNull(name, kind + " name cannot be null").isBlank()) {
            Strictness.byDefault().reject(new TopologyException("a " + kind + " has an empty name: name the " + kind));
        }
        if (nodes.containsKey(name)) {
            throw new TopologyException(kind + " " + name + " has the name of a node that was already added:"
                    + " names are unique within a topology, use another one" + conflictWith(callSites.get(name)));
        }
    }

    private static void checkTopic(String kind, String node, String topic) {
        if (requireNonNull(topic, "topic name cannot be null").isBlank()) {
            Strictness.byDefault()
                    .reject(new TopologyException(
                            kind + " " + node + " has a topic with an empty name: name the topic"));
        }
    }

    private void checkParents(String kind, String name, List<String> parents) {
        if (parents.isEmpty()) {
            throw new TopologyException(
                    kind + " " + name + " has no parent: name the sources or processors that forward to it");
        }
        for (String parent : parents) {
            if (parent.equals(name)) {
                throw new TopologyException(kind + " " + name + " is its own parent: a topology has no cycles, "
                        + "so write to a topic and read it by a source instead");
            }
            TopologyNode found = nodes.get(parent);
            if (found == null) {
                throw new TopologyException(kind + " " + name + " has the unknown parent " + parent + ": add " + parent
                        + " before " + name + ", or correct the name");
            }
            if (isGlobal(parent)) {
                throw new TopologyException(kind + " " + name + " has the parent " + parent
                        + ", which updates a global store and forwards nothing: read the store instead");
            }
            if (found instanceof SinkNode) {
                throw new TopologyException(kind + " " + name + " has the sink " + parent
                        + " as its parent: a sink forwards nothing, so use the parents of " + parent);
            }
        }
    }
}
