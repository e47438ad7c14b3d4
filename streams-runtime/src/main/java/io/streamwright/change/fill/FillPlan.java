package io.streamwright.change.fill;

import static java.util.Optional.empty;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.change.fill.Stage.Action;
import io.streamwright.control.Fill;
import io.streamwright.processor.TaskId;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.Tables;
import io.streamwright.topology.TopicRef;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;

/**
 * Divides a {@link Fill} into the stages of each sub-topology. Thread-safe.
 *
 * <p>A table comes after those that it derives from, and the quiet ones come first, since others may look them up. Outputs come
 * last. The order
 * is the same on every instance, because tasks commit the number of their stage.
 */
public final class FillPlan {
    /** In a task's offset metadata, the id of the fill that it is working on. */
    static final String RUNNING = "fill/running";

    /** The id of the last fill whose stages it has run. */
    static final String SENT = "fill/sent";

    /** The {@link Fill#outputsHash} for which those ids hold. */
    static final String OUTPUTS = "fill/outputs";

    /** Present while it has outdated records to pass. */
    static final String SKIPS = "fill/skips";

    private final Blueprint topology;
    private final Tables tables;
    private final Fill fill;
    private final Flow flow;
    private final ListMultimap<Integer, Stage> stages = ArrayListMultimap.create();
    private final List<TableOperator> targets;
    private final Map<Bytes, Route> routes = new ConcurrentHashMap<>();

    public FillPlan(Blueprint topology, Fill fill) {
        this.topology = topology;
        this.tables = topology.tables();
        this.fill = fill;
        this.flow = new Flow(topology);
        this.targets = tables.all().stream()
                .filter(table -> table.isDerived()
                        && !fill.targets().isEmpty()
                        && fill.targets().contains(nameOf(table)))
                .sorted(Comparator.comparing((TableOperator table) -> !isQuiet(table))
                        .thenComparing(table -> table.store().isEmpty())
                        .thenComparingLong(table -> tables.before(table).stream()
                                .filter(other -> other.store().isPresent())
                                .count())
                        .thenComparing(this::nameOf))
                .toList();
        Set<String> fed = new HashSet<>();
        targets.forEach(table -> addStages(table, fed));
    }

    /** Returns the name of an operator in a fill: that of its store, or for the stream of a join without one its outputs. */
    public String nameOf(TableOperator table) {
        boolean isOfJoin = table.kind() == Kind.TO_STREAM
                && tables.before(table, other -> other.store().isEmpty() || other.kind() == Kind.SUPPRESSION).stream()
                        .anyMatch(other ->
                                other.kind() == Kind.JOIN && other.store().isEmpty());
        return isOfJoin
                ? Fill.nameOfOutputs(topology.outputsOf(flow.from(table.node())))
                : table.store().orElse("");
    }

    private void addStages(TableOperator table, Set<String> fed) {
        String name = nameOf(table);
        String target = table.store().isPresent() ? "store " + name : name;
        Optional<String> ownGate = table.isBuffer() ? empty() : Optional.of(table.node());
        boolean clears = fill.cleared().contains(name);
        if (clears) {
            add(new Stage(
                    table.isBuffer() ? Action.REFRESH : Action.CLEAR,
                    target,
                    table,
                    table.node(),
                    ownGate,
                    name,
                    List.of(),
                    empty()));
        }
        TableOperator feed = tables.feedOf(table).orElseThrow();
        if (feed.topics().isPresent()) {
            TableOperator.Topics topics = feed.topics().get();
            if (fed.add(topics.gate())) {
                // A foreign-key join that is kept only subscribes its rows again.
                boolean isNew = targets.contains(feed);
                addScans(
                        Action.SEND,
                        target,
                        feed,
                        topics.sender(),
                        isNew ? Optional.of(topics.gate()) : empty(),
                        Optional.of(routeTo((isNew
                                        ? readersOf(topics.gate())
                                        : tables
                                                .behind(
                                                        feed,
                                                        next -> next.store().isEmpty())
                                                .stream())
                                .filter(targets::contains))));
            }
        } else if (!table.isBuffer()) {
            addScans(table.isLocal() ? Action.COMPUTE : Action.SEND, target, table, table.node(), ownGate, empty());
        } else if (!clears) {
            addScans(Action.SEND_OPEN, target, table, table.node(), ownGate, empty());
        }
    }

    private void addScans(
            Action action,
            String target,
            TableOperator table,
            String node,
            Optional<String> gate,
            Optional<Route> route) {
        List<String> stores = table.rows().orElseThrow().keyStores();
        for (int index = 0; index < stores.size(); index++) {
            add(new Stage(action, target, table, node, gate, stores.get(index), stores.subList(0, index), route));
        }
    }

    private void add(Stage stage) {
        topology.subTopologies().stream()
                .filter(part -> part.stores().contains(stage.keyStore()))
                .forEach(part -> stages.put(part.id(), stage));
    }

    /** The aggregations of a named grouping share their topic. */
    private Stream<TableOperator> readersOf(String gate) {
        return tables.all().stream()
                .filter(table -> table.topics()
                        .filter(topics -> topics.gate().equals(gate))
                        .isPresent());
    }

    /** Returns the route to the stores behind a gate that are not filled; empty if there are none. */
    Optional<Route> routePast(String gate) {
        return Optional.of(routeTo(readersOf(gate).filter(table -> !targets.contains(table))))
                .filter(route -> !route.nodes().isEmpty());
    }

    private Route routeTo(Stream<TableOperator> ends) {
        return routeOf(
                Route.encode(ends.flatMap(table -> table.store().stream()).toList(), fill.quiet()));
    }

    /** Returns the header with which an update reaches only some of the aggregations that share a topic. */
    public Header headerTo(List<String> stores) {
        return routeOf(Route.encode(stores, Set.of())).header();
    }

    /** Returns whether a record of a repartition topic with these headers reaches an operator that reads it. */
    public boolean isMeantFor(Headers headers, String node) {
        Header route = Iterables.getFirst(headers.headers(Route.HEADER), null);
        return route == null || routeOf(Bytes.wrap(route.value())).nodes().contains(node);
    }

    Route routeOf(Bytes header) {
        return routes.computeIfAbsent(header, value -> Route.decode(value, tables, flow));
    }

    public Fill fill() {
        return fill;
    }

    Tables tables() {
        return tables;
    }

    Optional<CountReaders> countReadersOf(TableOperator table) {
        return CountReaders.of(table, topology);
    }

    List<TableOperator> targets() {
        return targets;
    }

    boolean isQuiet(TableOperator table) {
        return table.store().filter(fill.quiet()::contains).isPresent();
    }

    /** Returns, by the first node of each stage, the topics that get the timestamps of its rows. */
    SetMultimap<String, TopicRef> writtenTopics() {
        SetMultimap<String, TopicRef> written = HashMultimap.create();
        for (Stage stage : stages.values()) {
            Set<String> reached = isQuiet(stage.table()) ? Set.of(stage.node()) : flow.from(stage.node());
            topology.sinks().stream()
                    .filter(sink -> reached.contains(sink.name()))
                    .forEach(sink -> sink.topic().ifPresent(topic -> written.put(stage.node(), topic)));
            topology.stores().values().stream()
                    .filter(store -> store.hasOwnChangelog() && !Collections.disjoint(store.processors(), reached))
                    .forEach(
                            store -> written.put(stage.node(), store.changelog().orElseThrow()));
        }
        return written;
    }

    List<Stage> stagesOf(TaskId task) {
        return stages.get(task.subtopology());
    }

    /** Returns whether a task with this offset metadata has stages left. */
    public boolean owesRows(TaskId task, OffsetValues committed) {
        return stages.containsKey(task.subtopology()) && !hasSent(fill, committed);
    }

    private static boolean hasSent(Fill fill, OffsetValues committed) {
        return committed.get(SENT) > fill.id()
                || (committed.get(SENT) == fill.id() && committed.get(OUTPUTS) == fill.outputsHash());
    }

    /** Returns whether a sub-topology has stages. One with outdated records has, since their stores are cleared. */
    public boolean involves(SubTopology part) {
        return stages.containsKey(part.id());
    }

    /** Returns whether an involved task with this offset metadata has done its part of a fill. */
    public static boolean isDone(Fill fill, OffsetValues committed) {
        return hasSent(fill, committed) && committed.get(SKIPS) == OffsetValues.NONE;
    }

    /** Returns whether it has sent its rows to the stores, whatever is left to do for outputs and outdated records. */
    public static boolean hasFedStores(Fill fill, OffsetValues committed) {
        return committed.get(SENT) >= fill.id();
    }

    /** Corrects the merged metadata of tasks whose keys another one takes over: it has done its part only if all of them had. */
    public static void keepCommonProgress(List<OffsetValues> sources, OffsetValues merged) {
        if (sources.stream()
                .anyMatch(
                        source -> source.get(SENT) != merged.get(SENT) || source.get(OUTPUTS) != merged.get(OUTPUTS))) {
            merged.remove(SENT);
        }
    }

    /** Returns the highest id of a fill that a task has worked on; negative if there is none. */
    public static long lastIdIn(OffsetValues committed) {
        return Math.max(committed.get(SENT), committed.get(RUNNING));
    }
}
