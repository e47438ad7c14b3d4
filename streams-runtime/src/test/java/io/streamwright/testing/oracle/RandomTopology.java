package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.RowKey;
import io.streamwright.testing.oracle.Lineage.Trait;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;

/** A generated topology with its input, and the results of a batch computation for every stream and table in it. */
final class RandomTopology {
    /** The name of the table with a time to live. */
    static final String EXPIRING = "expire";

    /** The input of a pipeline that has nothing to do with the others. */
    static final String UNRELATED = "unrelated";

    private static final int CHAIN_LENGTH = 3;

    private final Choices choices;
    private final Map<Integer, Integer> filtersByLink;
    private final List<String> sources;
    private final Workload workload;
    private final Draft draft;
    private final RandomStreams streams;
    private final RandomTables tables;
    private final List<RandomTables.Node> results = new ArrayList<>();
    private final List<Probe> probes = new ArrayList<>();
    private final Database database = new Database();
    private final Properties settings = new Properties();
    private final Topology topology;

    /** Null without a global table. */
    private GlobalRows globals;

    /** Null without {@link Feature#ACCOUNTS}. */
    private Accounts accounts;

    /** Null unless a switch corrects tables. */
    private MendedSums sums;
    /** Null in most seeds, and without a switch. */
    private Batches batches;

    RandomTopology(Choices choices) {
        this(choices, failures -> new Registry(choices, failures), new Service(), false, Map.of());
    }

    private RandomTopology(
            Choices choices,
            Function<FailingRecords, Registry> registry,
            Service service,
            boolean isMended,
            Map<Integer, Integer> filtersByLink) {
        this.choices = choices;
        this.filtersByLink = filtersByLink;
        sources = Stream.concat(Workload.STREAMS.stream(), Workload.TABLES.stream())
                .filter(topic ->
                        topic.equals(Workload.STREAMS.get(0)) || (!choices.has(Feature.CHAIN) && choices.takes(topic)))
                .toList();
        workload = Workload.draw(choices, sources);
        draft = new Draft(choices, workload, service, registry);
        streams = new RandomStreams(draft);
        tables = new RandomTables(
                draft,
                streams,
                WindowShape.draw(choices.dice("windows"), draft.registry().before(UserCode.sums())));
        if (choices.has(Feature.CHAIN)) {
            generateChain(filtersByLink);
        } else {
            generate(filtersByLink.getOrDefault(0, 0));
        }
        if (choices.has(Feature.SWITCHES) && !choices.has(Feature.CHAIN)) {
            if (choices.dice("corrects").oneIn(2)) {
                draft.step(
                        "mend",
                        () -> sums = new MendedSums(
                                draft,
                                streams.pickRecent(),
                                !isMended && choices.dice("bug").oneIn(2)));
            }
            step(
                    Feature.BATCHES,
                    Batches.NAME,
                    () -> batches = new Batches(draft, streams.nodes().get(0)));
        }
        if (choices.has(Feature.ACCOUNTS)) {
            draft.always("accounts", () -> accounts = new Accounts(draft, settings));
        }
        chooseSettings(choices.dice("settings"));
        draft.failures().finish(settings);
        draft.registry().addTo(settings);
        topology = draft.builder().build(settings);
    }

    /** Most seeds save time by having few operators of each kind. */
    static Choices mostlySmall(Choices all) {
        if (all.dice("operators").oneIn(20)) {
            return all;
        }
        Set<Feature> costly = Set.of(Feature.SKEW, Feature.WRONG_CLOCK, Feature.SNAPSHOTS);
        return all.without(Sets.filter(
                        costly, feature -> !all.dice("keep " + feature).oneIn(3)))
                .withoutSteps(step -> step.matches("(s|a|p|fa|timer)[1-9]|t[3-9]")
                        || (step.matches("join|nested|finals|global|shift|early|expire|gated|s0")
                                && all.dice("omit " + step).oneIn(2)));
    }

    private void generateChain(Map<Integer, Integer> filtersByLink) {
        if (Bystanders.areNeeded(choices)) {
            Bystanders.addTo(draft.builder());
        }
        draft.always(sources.get(0), () -> streams.addSource(sources.get(0)));
        for (int link = 0; link < CHAIN_LENGTH; link++) {
            if (choices.takes("link" + link)) {
                for (int added = 0; added < filtersByLink.getOrDefault(link, 0); added++) {
                    draft.always("added" + added, () -> streams.pass(streams.last()));
                }
                draft.always("link" + link, () -> streams.hold(streams.last()));
                draft.addDelay();
            }
        }
        draft.write(streams.last().name(), streams.last().stream());
    }

    private void generate(int shiftOfNames) {
        Focus focus = choices.dice("focus").pick(List.of(Focus.values()));
        for (String topic : sources) {
            draft.always(topic, () -> {
                if (Workload.STREAMS.contains(topic)) {
                    streams.addSource(topic);
                } else {
                    tables.addSource(topic);
                }
            });
        }
        for (int added = 0; added < shiftOfNames; added++) {
            streams.source(sources.get(0)).foreach((key, value) -> {});
        }
        if (choices.has(Feature.WRONG_CLOCK) && workload.isSkewed()) {
            step(Feature.FLOOD, "flood", () -> streams.flood(streams.pickRecent()));
        }
        if (focus == Focus.KEY_CHANGES || choices.dice("rekeys").oneIn(3)) {
            draft.step("rekey", () -> streams.rekey(streams.pickRecent()));
        }
        step(Feature.FAILING_RECORDS, "gate", () -> streams.gate(streams.pickRecent()));
        step(Feature.SHIFTED_TIMESTAMPS, "shift", () -> streams.shift(streams.pickRecent()));
        step(Feature.TIMERS_ANYWHERE, "early", () -> streams.addTimers(streams.pickRecent()));
        step(Feature.SERVICE_CALLS, "called", streams::joinBehindCalls);
        step(Feature.WINDOWS_BEHIND_JOINS, "join", () -> streams.join(streams.pickRecent(), streams.pickRecent()));
        step(Feature.TABLE_JOINS, "lookup", () -> streams.joinTable(streams.pickRecent()));
        if (choices.has(Feature.TIMERS)) {
            addTimers();
        }
        repeat("s", focus.streamOperators, () -> {
            streams.grow();
            if (choices.has(Feature.TIMERS_ANYWHERE) && draft.dice().oneIn(3)) {
                streams.addTimers(streams.last());
            }
        });
        repeat(
                "a",
                focus.aggregations,
                () -> tables.aggregate(
                        streams.pickRecent(),
                        focus == Focus.WINDOWS || !draft.dice().oneIn(3)));
        repeat("t", focus.tableOperators, () -> tables.grow(focus == Focus.WINDOWS));
        tables.addFinalResults(tables.nodes());
        if (choices.has(Feature.WINDOWS_BEHIND_WINDOWS)) {
            addWindowsBehindWindows();
        }
        step(
                Feature.TIME_TO_LIVE,
                EXPIRING,
                () -> tables.expire(streams.pickRecent()).ifPresent(results::add));
        step(
                Feature.FAILING_RECORDS,
                "gated",
                () -> tables.gateWindows(streams.pickRecent()).ifPresent(results::add));
        step(Feature.FAILING_RECORDS, "total", () -> results.add(tables.total(sources.get(0), false)));
        step(Feature.FAILING_RECORDS, "gated-total", () -> results.add(tables.total(sources.get(0), true)));
        if (choices.has(Feature.PUNCTUATIONS)) {
            repeat("p", 2, () -> probes.add(Probe.behind(streams.pickRecent(), streams.nodes(), draft)));
        }
        if (choices.has(Feature.DELETED_TOPIC)) {
            draft.note("suppressed count of " + UNRELATED + ", rekeyed");
            RandomStreams.countUntilClosed(draft.builder().stream(UNRELATED));
        }
        if (Bystanders.areNeeded(choices)) {
            draft.note("count of bystanders");
            Bystanders.addTo(draft.builder());
        }
        if (choices.has(Feature.SINKS)) {
            repeat("sink", 2, () -> database.addSink(streams.pickRecent(), draft));
        }
        step(Feature.GLOBAL_TABLES, "global", this::addGlobalJoin); // last, so that no other step's choice changes
        results.addAll(0, tables.nodes());
        streams.nodes().forEach(node -> draft.write(node.name(), node.stream()));
        results.forEach(node -> draft.write(node.name(), node.table().toStream()));
    }

    private void addTimers() {
        int before = streams.nodes().size();
        repeat("timer", 2, () -> streams.addTimers(streams.pickRecent()));
        for (RandomStreams.Node node :
                List.copyOf(streams.nodes().subList(before, streams.nodes().size()))) {
            draft.step(node.name() + "w", () -> tables.aggregate(node, true));
        }
    }

    private void addGlobalJoin() {
        globals = new GlobalRows(choices, draft);
        globals.join(streams, streams.pickRecent());
        draft.step(
                "global-sum",
                () -> tables.aggregate(streams.last(), draft.dice().oneIn(2)));
    }

    private void addWindowsBehindWindows() {
        int streamsBefore = streams.nodes().size();
        int tablesBefore = tables.nodes().size();
        draft.step("nested", () -> tables.aggregateFinalResults().ifPresent(results::add));
        draft.step("finals", tables::streamFinalResults);
        if (streams.nodes().size() > streamsBefore) {
            repeat("fs", 1, streams::grow);
            List<RandomStreams.Node> added =
                    streams.nodes().subList(streamsBefore, streams.nodes().size());
            repeat("fa", 2, () -> tables.aggregate(draft.dice().pickRecent(added, RandomStreams.Node::name), true));
            tables.addFinalResults(
                    tables.nodes().subList(tablesBefore, tables.nodes().size()));
        }
    }

    private void step(Feature feature, String name, Runnable operators) {
        if (choices.has(feature)) {
            draft.step(name, operators);
        }
    }

    private void repeat(String prefix, int maxTimes, Runnable operators) {
        int times = choices.dice(prefix).between(maxTimes / 2, maxTimes);
        for (int index = 0; index < times; index++) {
            draft.step(prefix + index, operators);
        }
    }

    private void chooseSettings(Dice dice) {
        String optimization = dice.pick(List.of("all", "none"));
        // A rescale gives a table a changelog instead of its source topic, and thus gives its keys another id.
        boolean changesIds = choices.has(Feature.SCHEMA_IDS) && choices.has(Feature.RESCALES);
        settings.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, changesIds ? "none" : optimization);
        settings.put(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, choices.has(Feature.COMBINING));
        settings.put(StreamsConfig.DSL_AGGREGATES_AS_OBJECTS_CONFIG, choices.has(Feature.OBJECTS));
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, dice.oneIn(3) ? "0" : "10485760");
        if (dice.oneIn(10) && choices.takes("rocksdb")) { // opening RocksDB costs more than the rest of a trial
            settings.put("dsl.store.format", dice.pick(List.of("DEFAULT", "HEADERS")));
        } else {
            settings.put(
                    StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                    BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        }
        draft.note(workload + " " + settings);
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.LongSerde.class);
    }

    Topology topology() {
        return topology;
    }

    /** Returns a copy of the settings. */
    Properties settings() {
        Properties copy = new Properties();
        copy.putAll(settings);
        return copy;
    }

    Optional<Accounts> accounts() {
        return Optional.ofNullable(accounts);
    }

    /** Returns a version of a {@link Feature#CHAIN} with further operators, which renumber the generated names. */
    RandomTopology renumbered(Dice dice) {
        return new RandomTopology(
                choices,
                any -> registry(),
                service(),
                false,
                Map.of(dice.between(0, CHAIN_LENGTH - 1), dice.between(0, 2)));
    }

    /** Returns the next version, whose {@link #sums} have no bug. It has the same registry, and a service of its own. */
    RandomTopology mended(Map<Integer, Integer> shifts) {
        var next = new RandomTopology(choices, any -> registry(), new Service(), true, shifts);
        next.failures().follow(failures());
        return next;
    }

    /** Returns the further operators at each place, which shift the generated names. */
    Map<Integer, Integer> shifts() {
        return filtersByLink;
    }

    /** Returns whether it has an operator that docs/change/shadows.md names for the question about the wall clock. */
    boolean dependsOnTiming() {
        return Pattern.compile("punctuation|from a timer|wall-clock")
                        .matcher(toString())
                        .find()
                || topology.blueprint().tables().all().stream()
                        .filter(TableOperator::isBuffer)
                        .flatMap(buffer -> topology.blueprint().tables().before(buffer).stream())
                        .anyMatch(table -> table.kind() == TableOperator.Kind.JOIN || table.isBuffer());
    }

    Optional<Batches> batches() {
        return Optional.ofNullable(batches);
    }

    Optional<MendedSums> sums() {
        return Optional.ofNullable(sums);
    }

    Database database() {
        return database;
    }

    Optional<GlobalRows> globals() {
        return Optional.ofNullable(globals);
    }

    FailingRecords failures() {
        return draft.failures();
    }

    Registry registry() {
        return draft.registry();
    }

    Service service() {
        return draft.service();
    }

    Workload workload() {
        return workload;
    }

    /** Returns the topics that get the workload's records, and ticks. */
    List<String> sources() {
        return sources;
    }

    boolean joinsTable() {
        return streams.joinsTable();
    }

    /** Returns the table rows that must be written first, including those that let ticks pass an inner join. */
    List<Workload.Input> rows() {
        return rows(workload);
    }

    /** The same if the ticks are those of other partitions. */
    List<Workload.Input> rows(Workload last) {
        Stream<Workload.Input> ofTicks = IntStream.rangeClosed(1, 2 * ticksToClose())
                .boxed()
                .flatMap(number -> last.ticks(number).stream())
                .map(tick -> new Workload.Input("", Workload.ROWS, new Event(tick.key(), 1L, 1)));
        return joinsTable() ? Stream.concat(workload.rows().stream(), ofTicks).toList() : List.of();
    }

    /** Returns how many ticks close all windows. An operator that delays results also delays a tick until the next. */
    int ticksToClose() {
        return draft.delays() + 1;
    }

    /** Returns whether records would be late if a source partition became idle before the end. */
    boolean needsLiveSources() {
        return workload.isSkewed() || draft.needsLiveSources();
    }

    /** Returns whether records would be late if a source partition were idle as soon as it is read. */
    boolean needsIdleTime() {
        return needsLiveSources() || draft.needsIdleTime();
    }

    /** Returns whether there is a call or a {@code delay}, for which the driver has watermarks even with one partition. */
    boolean delaysRecords() {
        return topology.blueprint().subTopologies().stream().anyMatch(SubTopology::delaysRecords);
    }

    /** Returns whether the answers to calls reach a store, other than one of pending calls. */
    boolean hasStoreBehindCalls() {
        Blueprint code = topology.blueprint();
        var flow = new Flow(code);
        Map<Boolean, List<StoreNode>> byHoldsCalls = code.stores().values().stream()
                .collect(Collectors.partitioningBy(store -> store.role().kind() == RowKind.CALLS));
        Set<String> reached = byHoldsCalls.get(true).stream()
                .flatMap(store -> store.processors().stream())
                .flatMap(call -> flow.from(call).stream())
                .collect(Collectors.toSet());
        return byHoldsCalls.get(false).stream()
                .anyMatch(
                        store -> code
                                .tables()
                                .ofStore(store.name())
                                .map(table -> Set.of(table.node()))
                                .orElse(store.processors())
                                .stream()
                                .anyMatch(reached::contains));
    }

    boolean needsWatermarks() {
        return draft.needsWatermarks();
    }

    /** Compares the committed output of some nodes with the batch computation, and checks all probes. */
    void compare(List<TestRecord<String, Long>> output, Predicate<Lineage> isComplete) {
        compareResults(output, isComplete);
        checkProbes(output);
    }

    void compareResults(List<TestRecord<String, Long>> output, Predicate<Lineage> isComplete) {
        for (RandomStreams.Node node : writtenStreams()) {
            if (isComplete.test(node.lineage())) {
                assertSame(node.name(), eventsOf(node.name(), output), node.expected());
            }
        }
        for (RandomTables.Node node : results) {
            List<Event> updates = eventsOf(node.name(), output);
            if (isComplete.test(node.lineage())) {
                assertSame(node.name(), rows(Batch.latest(updates)), rows(node.expected()));
            }
            if (node.kind() == RandomTables.Kind.FINAL) {
                assertThat(updates.stream()
                                .filter(update -> update.value() != null)
                                .map(Event::key))
                        .as("final results of " + node.name())
                        .doesNotHaveDuplicates();
            }
        }
    }

    private List<RandomStreams.Node> writtenStreams() {
        return choices.has(Feature.CHAIN) ? List.of(streams.last()) : streams.nodes();
    }

    /** Describes an event in a part of the output that the batch computation does not have. */
    Optional<String> findUnexpected(List<TestRecord<String, Long>> part) {
        return writtenStreams().stream()
                .flatMap(node -> eventsOf(node.name(), part).stream()
                        .filter(event -> !node.expected().contains(event))
                        .map(event -> node.name() + " has " + event))
                .findFirst();
    }

    /** Returns whether a key of the output is that of a table. */
    boolean isRow(String key) {
        return !key.startsWith(Batches.NAME + " ")
                && Stream.concat(
                                streams.nodes().stream().map(RandomStreams.Node::name),
                                probes.stream().map(Probe::name))
                        .noneMatch(node -> key.startsWith(node + " "));
    }

    void checkProbes(List<TestRecord<String, Long>> output) {
        probes.forEach(probe -> probe.check(eventsOf(probe.name(), output), workload.disorderMs()));
    }

    /** Returns what has been emitted for good: the records of streams, final results and the last punctuations. */
    List<String> emitted(List<TestRecord<String, Long>> output) {
        List<String> emitted = new ArrayList<>();
        for (RandomStreams.Node node : streams.nodes()) {
            if (!node.lineage().is(Trait.TIMING_VARIES)) {
                eventsOf(node.name(), output).forEach(event -> emitted.add(node.name() + " " + event));
            }
        }
        for (RandomTables.Node node : results) {
            if (node.kind() == RandomTables.Kind.FINAL && !node.lineage().is(Trait.TIMING_VARIES)) {
                rows(Batch.latest(eventsOf(node.name(), output))).forEach(row -> emitted.add(node.name() + " " + row));
            }
        }
        for (Probe probe : probes) {
            // A foreign-key join responds only to some updates, and commits decide which updates a cache emits. Its
            // responses advance the stream time of their task.
            if (probe.inputs(topology).stream().noneMatch(topic -> topic.contains("SUBSCRIPTION-RESPONSE"))) {
                Probe.lastPunctuations(eventsOf(probe.name(), output))
                        .forEach((partition, timeMs) ->
                                emitted.add(probe.name() + " in partition " + partition + " at " + timeMs));
            }
        }
        return emitted;
    }

    /**
     * Removes the punctuations whose task has other inputs in another topology, and so another stream time. As in Kafka
     * Streams, the optimizer does not move a repartition across a processor.
     */
    List<String> comparableWith(RandomTopology other, List<String> emitted) {
        List<String> rest = new ArrayList<>(emitted);
        for (Probe probe : probes) {
            if (settings.get(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG).equals("all")
                    && !probe.inputs(topology).equals(probe.inputs(other.topology))) {
                rest.removeIf(line -> line.startsWith(probe.name() + " "));
            }
        }
        return rest;
    }

    /** Compares two multisets, and reports only their difference. */
    static <T> void assertSame(String what, List<T> actual, List<T> expected) {
        difference(actual, expected).ifPresent(difference -> {
            throw new AssertionError(what + difference);
        });
    }

    static <T> Optional<String> difference(List<T> actual, List<T> expected) {
        Multiset<T> missing =
                Multisets.difference(ImmutableMultiset.copyOf(expected), ImmutableMultiset.copyOf(actual));
        Multiset<T> extra = Multisets.difference(ImmutableMultiset.copyOf(actual), ImmutableMultiset.copyOf(expected));
        return missing.isEmpty() && extra.isEmpty()
                ? Optional.empty()
                : Optional.of(" lacks " + missing + " and should not have " + extra);
    }

    static List<Event> eventsOf(String node, List<TestRecord<String, Long>> output) {
        String prefix = node + " ";
        return output.stream()
                .filter(record -> record.key().startsWith(prefix))
                .map(record -> new Event(record.key().substring(prefix.length()), record.value(), record.timestamp()))
                .toList();
    }

    private static List<String> rows(Map<RowKey, Long> table) {
        return table.entrySet().stream().map(Object::toString).sorted().toList();
    }

    @Override
    public String toString() {
        return draft.toString();
    }

    /** The largest numbers of operators. Errors need several related operators, which an even mix rarely brings together. */
    private enum Focus {
        KEY_CHANGES(6, 4, 1),
        WINDOWS(1, 3, 7),
        TABLES(0, 1, 9),
        MIXED(4, 3, 5);

        private final int streamOperators;
        private final int aggregations;
        private final int tableOperators;

        Focus(int streamOperators, int aggregations, int tableOperators) {
            this.streamOperators = streamOperators;
            this.aggregations = aggregations;
            this.tableOperators = tableOperators;
        }
    }
}
