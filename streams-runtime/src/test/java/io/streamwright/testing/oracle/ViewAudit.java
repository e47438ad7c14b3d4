package io.streamwright.testing.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.log.LogRecord;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import io.streamwright.testing.oracle.Batch.RowKey;
import io.streamwright.testing.oracle.View.Operator;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;

/**
 * Checks the stores and outputs of a changing application. A store must be exact. So must an output, with the manual's two exceptions:
 * it keeps the keys that only a former store had, and a new output of existing rows gets only their updates.
 */
final class ViewAudit {
    static final String DERIVED = "each table equals the batch computation from its sources";
    static final String NO_EXTRA = "stores and outputs that a deployment does not concern get no record";

    private final SimulatedApp app;
    private final BaseTables bases;
    private final Map<String, Output> outputs = new HashMap<>();
    private final Set<String> usedStores = new HashSet<>();

    /** The tables that the last deployment may emit again. */
    private final Set<String> concerned = new HashSet<>();

    /** The tables whose output has been the stream of a table that {@linkplain BaseTables#hidesWrites hides writes}. */
    private final Set<String> lackingWrites = new HashSet<>();

    /** The tables that only gained a store in the last deployment, which does not concern their outputs. */
    private final Set<String> materialized = new HashSet<>();

    /** The tables whose fill may not have ended. */
    private final Set<String> filling = new HashSet<>();

    private Version version = Version.EMPTY;
    private Set<String> stores = Set.of();

    /**
     * What is promised of an output.
     *
     * @param writer its table when that was last deployed
     * @param exactFrom the offset before which records may be outdated
     * @param hasAllRows otherwise it has those that changed since then
     */
    private record Output(View writer, long exactFrom, boolean hasAllRows) {}

    ViewAudit(SimulatedApp app, BaseTables bases) {
        this.app = app;
        this.bases = bases;
    }

    /** Follows a deployment, before its first step. */
    void deployed(Version next) {
        Set<String> nextStores = Set.copyOf(app.blueprint().stores().keySet());
        concerned.clear();
        materialized.clear();
        for (View view : next.views()) {
            if (isChanged(view, nextStores) || view.inputs().stream().anyMatch(concerned::contains)) {
                concerned.add(view.name());
            }
            if (view.isStored() && !stores.contains(view.store())) {
                materialized.add(view.name());
            }
            outputs.put(view.name(), promise(view, next));
            boolean onlyPasses = !view.isStored() && view.operator().transforms();
            if (bases.hidesWrites(view) || (onlyPasses && lackingWrites.containsAll(view.inputs()))) {
                lackingWrites.add(view.name());
            }
        }
        filling.addAll(concerned);
        version = next;
        stores = nextStores;
        usedStores.addAll(stores);
    }

    private boolean isChanged(View view, Set<String> nextStores) {
        View old = version.find(view.name()).orElse(null);
        if (old == null || old.renames() != view.renames()) {
            return true;
        }
        if (view.operator() == Operator.FOREIGN_KEY_JOIN && !(old.isStored() && view.isStored())) {
            // The stores behind a join that gains one are rebuilt.
            boolean hasReaders =
                    version.views().stream().anyMatch(other -> other.inputs().contains(view.name()));
            return (view.isStored() && hasReaders)
                    || Sets.symmetricDifference(stores, nextStores).stream()
                            .anyMatch(store -> store.contains("FK-JOIN-OUTPUT"));
        }
        return view.isStored() && !old.isStored() && usedStores.contains(view.store());
    }

    private Output promise(View view, Version next) {
        Output old = outputs.get(view.name());
        if (losesItsFill(view, next)) {
            return new Output(view, outputOf(view).endOffset(), false);
        }
        if (old != null && (!concerned.contains(view.name()) || view.inputs().isEmpty())) {
            return new Output(view, old.exactFrom, old.hasAllRows);
        }
        boolean keepsStore = old != null && view.isStored() && old.writer.equals(view);
        boolean hasAllRows = version.find(view.name()).isPresent() ? old.hasAllRows : isFilled(view, next);
        return new Output(view, keepsStore ? old.exactFrom : outputOf(view).endOffset(), hasAllRows);
    }

    /** A filter or mapping is filled only while it has a store. */
    private boolean losesItsFill(View view, Version next) {
        return filling.contains(view.name())
                && !view.isStored()
                && (view.operator().transforms() || view.operator() == Operator.SUPPRESS)
                && (version.find(view.name()).filter(View::isStored).isPresent()
                        || next.inputsOf(view).anyMatch(input -> losesItsFill(input, next)));
    }

    private boolean isFilled(View view, Version next) {
        if (view.inputs().isEmpty()) {
            return outputOf(view).endOffset() == 0;
        }
        return version.find(view.name()).isEmpty()
                && (view.isStored()
                        || view.operator().joins()
                        || next.inputsOf(view).allMatch(input -> isFilled(input, next)));
    }

    private Partition outputOf(View view) {
        return app.cluster().partition(new TopicPartition(view.output(), 0));
    }

    /** Returns the number of committed records in each topic. */
    Map<String, Integer> countRecords() {
        return app.cluster().topics().names().stream()
                .collect(Collectors.toMap(
                        topic -> topic, topic -> recordsOf(topic).size()));
    }

    /** Compares with the counts from before a deployment that no input has followed. */
    void checkNoExtraRecords(Map<String, Integer> before) {
        Maps.difference(before, countRecords()).entriesDiffering().forEach((topic, counts) -> {
            for (View view : version.views()) {
                boolean isOwn = topic.equals(view.output())
                        || (topic.startsWith(app.id() + "-" + view.name() + "-")
                                && topic.endsWith("-changelog")
                                && !materialized.contains(view.name())
                                && !subscribesAgain(view));
                if (isOwn && !concerned.contains(view.name())) {
                    throw new Violation(
                            NO_EXTRA,
                            topic + " went from " + counts.leftValue() + " to " + counts.rightValue() + " records");
                }
            }
        });
    }

    /** A foreign-key join without a store fills a store behind it by renewing its subscriptions. */
    private boolean subscribesAgain(View join) {
        return join.operator() == Operator.FOREIGN_KEY_JOIN && feedsFill(join);
    }

    private boolean feedsFill(View view) {
        return !view.isStored()
                && version.views().stream()
                        .filter(other -> other.inputs().contains(view.name()))
                        .anyMatch(other -> materialized.contains(other.name()) || feedsFill(other));
    }

    /** Compares some tables of a settled application with the batch computation. */
    void compare(Predicate<View> isComplete) {
        filling.clear();
        Map<String, Map<RowKey, Long>> tables = new HashMap<>();
        for (View view : version.views()) {
            Map<RowKey, Long> rows = view.inputs().isEmpty() ? bases.rowsOf(view) : view.compute(tables);
            tables.put(view.name(), rows);
            if (isComplete.test(view)) {
                if (view.isStored() && !view.inputs().isEmpty()) {
                    compareStore(view, rows);
                }
                if (!lackingWrites.contains(view.name())) {
                    compareOutput(view, rows);
                }
            }
        }
    }

    /** Compares windowed keys without their windows, which the output shows. */
    private void compareStore(View view, Map<RowKey, Long> rows) {
        int windowBytes =
                !version.isWindowed(view) ? 0 : bases.windows().isTumblingOrHopping() ? Long.BYTES : 2 * Long.BYTES;
        Map<Bytes, String> stored = new HashMap<>();
        for (LogRecord record : recordsOf(app.id() + "-" + view.store() + "-changelog")) {
            String key = new String(
                    Registry.withoutId(Arrays.copyOf(record.key(), record.key().length - windowBytes)), UTF_8);
            Long value = valueOf(record);
            boolean isRow =
                    value != null && !Workload.isTick(key) && !(view.operator() == Operator.COUNT && value == 0);
            stored.compute(Bytes.wrap(record.key()), (any, old) -> isRow ? key + "=" + value : null);
        }
        requireSame(
                "the store of " + view,
                stored.values().stream(),
                rows.entrySet().stream().map(row -> row.getKey().name() + "=" + row.getValue()));
    }

    private void compareOutput(View view, Map<RowKey, Long> rows) {
        Output promised = outputs.get(view.name());
        Map<String, Long> expected = new HashMap<>();
        rows.forEach((key, value) -> expected.put(key.toString(), value));
        Set<String> checked = new HashSet<>(promised.hasAllRows ? expected.keySet() : Set.of());
        Map<String, Long> latest = new HashMap<>();
        for (LogRecord record : recordsOf(view.output())) {
            String key = new String(record.key(), UTF_8);
            latest.put(key, valueOf(record));
            if (record.offset() >= promised.exactFrom && !Workload.isTick(key)) {
                checked.add(key);
            }
        }
        requireSame(
                "the output of " + view,
                checked.stream().map(key -> key + "=" + latest.get(key)),
                checked.stream().map(key -> key + "=" + expected.get(key)));
    }

    private static void requireSame(String what, Stream<String> actual, Stream<String> expected) {
        RandomTopology.difference(actual.sorted().toList(), expected.sorted().toList())
                .ifPresent(difference -> {
                    throw new Violation(DERIVED, what + difference);
                });
    }

    private List<LogRecord> recordsOf(String topic) {
        return app.cluster().partitions().stream()
                .filter(partition -> partition.name().topic().equals(topic))
                .flatMap(partition -> partition.committed(0, partition.endOffset()).stream())
                .toList();
    }

    /** A schema's id may precede the number. */
    private static Long valueOf(LogRecord record) {
        return record.value() == null
                ? null
                : ByteBuffer.wrap(record.value()).getLong(record.value().length - Long.BYTES);
    }
}
