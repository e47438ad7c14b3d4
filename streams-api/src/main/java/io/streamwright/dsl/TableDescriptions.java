package io.streamwright.dsl;

import static java.util.Optional.empty;

import io.streamwright.dsl.operator.UpstreamWindows;
import io.streamwright.dsl.operator.WindowClosing;
import io.streamwright.dsl.operator.WindowedTable;
import io.streamwright.dsl.operator.join.TableLookup;
import io.streamwright.dsl.plan.Aggregation;
import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Regrouping;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.plan.StreamTable;
import io.streamwright.dsl.plan.Suppression;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableSource;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.dsl.rewrite.TableLookups;
import io.streamwright.dsl.rewrite.TableRoles;
import io.streamwright.dsl.rewrite.WindowLineage;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.RememberingNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.TableRows;
import io.streamwright.topology.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Describes the tables of a plan for the engine. Used for one build, on one thread. */
final class TableDescriptions {
    private final Plan plan;
    private final TableRoles roles;
    private final TableLookups lookups;

    // By the ids of the tables that were described so far, which include the parents of the next.
    private final Map<String, Integer> tablesByStore = new HashMap<>();
    private final Map<Integer, List<String>> keyStoresByTable = new HashMap<>();

    /** Must run before any table is lowered, because it adds to their roles. */
    TableDescriptions(Plan plan, TableRoles roles, TableLookups lookups) {
        this.plan = plan;
        this.roles = roles;
        this.lookups = lookups;
        for (PlanNode node : plan.nodes()) {
            // A fill must know which final results were emitted.
            if (node instanceof TableNode table
                    && table.closing().filter(WindowClosing::emitsFinal).isPresent()
                    && !plan.childrenOf(node.id()).stream().allMatch(StreamStep.class::isInstance)) {
                roles.makeBeLookedUp(table);
            }
        }
    }

    Tables describe() {
        List<TableOperator> all = new ArrayList<>();
        List<RememberingNode> remembering = new ArrayList<>();
        for (PlanNode node : plan.inTurn()) {
            if (node instanceof TableNode table) {
                noteLookups(table);
                rowsOf(table)
                        .ifPresent(rows -> roles.inputs().readersOf(table).stream()
                                .map(reader -> new RememberingNode(
                                        reader.node(), reader.role(), table.name(), rows, reader.stores()))
                                .forEach(remembering::add));
            }
            if (node instanceof ForeignKeyJoin join) {
                TableOperator subscriptions = subscriptionsOf(join);
                all.add(subscriptions);
                all.add(operator(join, Kind.FOREIGN_KEY_JOIN, List.of(subscriptions.node()), empty(), empty()));
            } else if (node instanceof TableNode table) {
                all.add(describe(table));
            } else if (node instanceof StreamStep && parentOf(node) instanceof TableNode table) {
                all.add(new TableOperator(
                        node.name(),
                        Kind.TO_STREAM,
                        List.of(table.name()),
                        empty(),
                        OptionalLong.empty(),
                        rowsOf(table),
                        empty()));
            }
        }
        return new Tables(all, remembering);
    }

    private void noteLookups(TableNode table) {
        Optional<Materialization> store = roles.storeOf(table);
        store.ifPresent(kept -> tablesByStore.put(kept.storeName(), table.id()));
        if (table instanceof Suppression suppression) {
            tablesByStore.put(suppression.rule().store(), table.id());
        }
        keyStoresByTable.put(table.id(), store.isPresent() ? List.of(store.get().storeName()) : keyStoresBefore(table));
    }

    private TableOperator describe(TableNode table) {
        List<String> parents = plan.parentNames(table);
        if (table instanceof TableTransform || table instanceof TableJoin) {
            return operator(
                    table,
                    table instanceof TableJoin ? Kind.JOIN : Kind.TRANSFORMATION,
                    parents,
                    rows(
                            table,
                            keyStoresBefore(table),
                            roles.inputs().computesWithState(table),
                            () -> lookups.computed(table)),
                    empty());
        }
        if (table instanceof Suppression suppression) {
            return new TableOperator(
                    table.name(),
                    suppression.rule().untilWindowCloses() ? Kind.FINAL_RESULTS : Kind.SUPPRESSION,
                    parents,
                    Optional.of(suppression.rule().store()),
                    OptionalLong.empty(),
                    rowsOf(parentOf(table)),
                    empty());
        }
        if (table instanceof Aggregation
                && parentOf(table) instanceof Repartition topic
                && parentOf(topic) instanceof Regrouping grouping) {
            var topics = new TableOperator.Topics(
                    grouping.name(), topic.route().sink(), Map.of(topic.route().topic(), table.name()));
            return operator(
                    table,
                    Kind.AGGREGATION,
                    plan.parentNames(grouping),
                    rowsOf(parentOf(grouping)),
                    Optional.of(topics));
        }
        Kind ofStream = table instanceof StreamTable ? Kind.TO_TABLE : Kind.OF_STREAM;
        return operator(table, table instanceof TableSource ? Kind.SOURCE : ofStream, List.of(), empty(), empty());
    }

    private TableOperator subscriptionsOf(ForeignKeyJoin join) {
        ForeignKeyJoin.Names names = join.names();
        String sender = names.registration().subscribe();
        Map<String, String> readers = Map.of(
                names.registration().topic(),
                names.responder().keep(),
                names.response().topic(),
                names.response().resolve());
        return new TableOperator(
                names.responder().all(),
                Kind.SUBSCRIPTIONS,
                plan.parentNames(join),
                Optional.of(names.responder().store()),
                OptionalLong.empty(),
                rowsOf(plan.node(join.left())),
                Optional.of(new TableOperator.Topics(sender, sender, readers)));
    }

    private TableOperator operator(
            TableNode table,
            Kind kind,
            List<String> parents,
            Optional<TableRows> rows,
            Optional<TableOperator.Topics> topics) {
        Optional<Materialization> store = roles.storeOf(table);
        return new TableOperator(
                table.name(),
                kind,
                parents,
                store.map(Materialization::storeName),
                store.map(Materialization::timeToLiveMs).orElse(OptionalLong.empty()),
                rows,
                topics);
    }

    private PlanNode parentOf(PlanNode node) {
        return plan.node(node.parents().getFirst());
    }

    private Optional<TableRows> rowsOf(PlanNode table) {
        return rows(
                table,
                keyStoresOf(table.id()),
                roles.inputs().isReadWithState(table.id()),
                () -> lookups.of(table.id()));
    }

    private Optional<TableRows> rows(
            PlanNode table, List<String> keyStores, boolean usesState, Supplier<TableLookup<Object, Object>> lookup) {
        return keyStores.isEmpty()
                ? empty()
                : Optional.of(new LookedUpRows(
                        keyStores,
                        usesState,
                        lookup,
                        store -> lookups.of(Objects.requireNonNull(tablesByStore.get(store))),
                        () -> WindowLineage.of(plan, table.id())));
    }

    private List<String> keyStoresOf(int id) {
        return Objects.requireNonNull(keyStoresByTable.get(id));
    }

    private List<String> keyStoresBefore(TableNode table) {
        Set<String> stores = new LinkedHashSet<>();
        if (table instanceof TableTransform || table instanceof TableJoin || table instanceof Suppression) {
            stores.addAll(keyStoresOf(table.parents().getFirst()));
        }
        if (table instanceof TableJoin join && join.type().keepsRight()) {
            stores.addAll(keyStoresOf(join.right()));
        } else if (table instanceof Suppression suppression) {
            stores.add(suppression.rule().store()); // has the rows whose deletion waits
        }
        return List.copyOf(stores);
    }

    private record LookedUpRows(
            List<String> keyStores,
            boolean usesState,
            Supplier<TableLookup<Object, Object>> lookup,
            Function<String, TableLookup<Object, Object>> lookupOfStore,
            Supplier<UpstreamWindows> windows)
            implements TableRows {
        @Override
        public @Nullable Object forwardedBy(ProcessorContext<?, ?> context, String store, Object key) {
            try (var rows = lookupOfStore.apply(store).open(context, TableLookup.Moment.FORWARDED)) {
                return ValueAndTimestamp.getValueOrNull(rows.find(key));
            }
        }

        @Override
        public @Nullable Object valueGiven(
                ProcessorContext<?, ?> context, Object key, Map<String, @Nullable Object> values, long timestamp) {
            Map<String, Optional<ValueAndTimestamp<Object>>> given = new HashMap<>();
            values.forEach(
                    (store, value) -> given.put(store, Optional.ofNullable(ValueAndTimestamp.make(value, timestamp))));
            try (var rows = lookup.get().openGiven(context, new Given(given, Set.of()))) {
                return ValueAndTimestamp.getValueOrNull(rows.find(key));
            }
        }

        @Override
        public TableRows.Reader open(ProcessorContext<?, ?> context) {
            TableLookup.Rows<Object, Object> rows = lookup.get().open(context, TableLookup.Moment.FORWARDED);
            List<WindowedTable> aggregations = windows.get().aggregations();
            return new TableRows.Reader() {
                @Override
                public @Nullable ValueAndTimestamp<Object> find(Object key) {
                    return rows.find(key);
                }

                @Override
                public @Nullable ValueAndTimestamp<Object> findGiven(Object key, Given given) {
                    try (var assumed = lookup.get().openGiven(context, given)) {
                        return assumed.find(key);
                    }
                }

                @Override
                public boolean isOpenWindow(Object key) {
                    return key instanceof Windowed<?> windowed
                            && aggregations.stream()
                                    .anyMatch(table -> windowed.window().end() > table.closedEndMs(context));
                }

                @Override
                public void close() {
                    rows.close();
                }
            };
        }
    }
}
