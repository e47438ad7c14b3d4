package io.streamwright.change.shadow;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.RowFormat;
import io.streamwright.store.buffer.BufferedUpdate;
import io.streamwright.store.window.KeyForm;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.graph.TaskContext;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.StoreRole;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.WindowSuffix;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Sums hashes of the results that a task has yet to emit. The sums of an application's tasks add up too.
 *
 * <p><b>Rule: a DSL operator counts with the times that decide which side emits a result, and a user's processor with all of its rows.</b>
 * So a shadow may have other keys, values, serdes and store names in its DSL operators. Time windows close in the order of their ends, so
 * their rows are not read. Sessions can merge, so each one counts.
 *
 * <p>Confined to the task's thread.
 */
final class HeldChecksum {
    /** All outputs are silent while the tasks read their rows. */
    private static final int MAX_ROWS = 100_000;

    private static final long MAX_BYTES = 64 << 20;

    private final TaskContext task;
    private final Blueprint topology;

    private long sum;
    private int rows;
    private long bytes;

    private HeldChecksum(TaskContext task, Blueprint topology) {
        this.task = task;
        this.topology = topology;
    }

    /** Returns empty if the rows exceed a limit, or are in a store that the user has implemented. */
    static OptionalLong of(TaskAccess task, Blueprint topology) {
        var checksum = new HeldChecksum(task.context(), topology);
        boolean isWhole = task.definition().subTopology().stores().stream()
                .map(name -> requireNonNull(topology.stores().get(name)))
                .allMatch(checksum::add);
        return isWhole ? OptionalLong.of(checksum.sum) : OptionalLong.empty();
    }

    private boolean add(StoreNode store) {
        if (isOfUser(store)) {
            return addRowsOfUser(store);
        }
        RowKind kind = store.role().kind();
        return switch (kind) {
            case DELAYED, UNMATCHED, JOIN_BUFFER -> addWaitingRecords(store.name(), new RowFormat(kind));
            case SUPPRESSED -> !hasSessions(store.name()) || addSuppressedSessions(store.name());
            case WINDOWS, SESSIONS ->
                store.content().emitsOnClose()
                        ? addOpenWindows(store.name(), kind)
                        : !isOfDistinct(store) || addForwardedIds(store.name());
            default -> {
                topology.tables()
                        .ofStore(store.name())
                        .ifPresent(table -> table.timeToLiveMs().ifPresent(millis -> sum += hash(kind, millis)));
                yield true;
            }
        };
    }

    private boolean isOfUser(StoreNode store) {
        return topology.nodes(store.processors()).stream()
                .anyMatch(node -> node instanceof ProcessorNode processor
                        && !processor.work().isBuiltIn());
    }

    private boolean addRowsOfUser(StoreNode store) {
        boolean hasTimers = store.role().kind().hasTimers();
        long owner = hasher().putUnencodedChars(store.name() + outputsOf(store))
                .hash()
                .asLong();
        return addRows(store.name(), row -> {
            byte[] key = requireNonNull(row.key());
            return hasTimers && !RowFormat.hasPayload(row)
                    ? 0
                    : hasher().putLong(owner)
                            .putInt(key.length)
                            .putBytes(key)
                            .putBytes(requireNonNull(row.value()))
                            .hash()
                            .asLong();
        });
    }

    private List<String> outputsOf(StoreNode store) {
        var flow = new Flow(topology);
        var names = new ShadowTopics(task.environment().applicationId());
        Set<String> behind = store.processors().stream()
                .flatMap(node -> flow.from(node).stream())
                .collect(Collectors.toSet());
        return topology.outputsOf(behind).stream()
                .map(names::declaredName)
                .sorted()
                .toList();
    }

    private boolean addWaitingRecords(String store, RowFormat format) {
        return addRows(store, row -> {
            int records = format.valuesOf(row).size();
            return records == 0 ? 0 : records * hash(format.kind(), format.timeOf(row));
        });
    }

    private boolean hasSessions(String buffer) {
        return topology.tables().ofStore(buffer).stream()
                .flatMap(table -> topology.tables().before(table).stream())
                .map(TableOperator::store)
                .flatMap(Optional::stream)
                .anyMatch(name ->
                        requireNonNull(topology.stores().get(name)).role().kind() == RowKind.SESSIONS);
    }

    /** Leaves out the tombstones of merged sessions, which a cache may have kept from the buffer. */
    private boolean addSuppressedSessions(String store) {
        return addRows(
                store, row -> BufferedUpdate.of(requireNonNull(row.value())).now() == null ? 0 : hashOfSession(row));
    }

    private boolean addOpenWindows(String store, RowKind kind) {
        long closedMs = task.time().closings().getOrDefault(store, 0L);
        if (kind == RowKind.SESSIONS) {
            return addRows(
                    store,
                    row -> KeyForm.SESSION.timeOf(requireNonNull(row.key())) < closedMs ? 0 : hashOfSession(row));
        }
        sum += closedMs <= 0 ? 0 : hash(kind, closedMs);
        return true;
    }

    /** The DSL's other window stores belong to aggregations and stream joins. */
    private static boolean isOfDistinct(StoreNode store) {
        return store.content().windows().isEmpty() && !store.role().shape().equals(StoreRole.WITH_DUPLICATES);
    }

    /** The shadow's {@code distinct} must drop the duplicates of the records that the original has forwarded. */
    private boolean addForwardedIds(String store) {
        return addRows(store, row -> hash(RowKind.WINDOWS, KeyForm.WINDOW.timeOf(requireNonNull(row.key()))));
    }

    private static long hashOfSession(LogRecord row) {
        byte[] key = requireNonNull(row.key());
        int length = Math.min(key.length, WindowSuffix.OF_SESSION);
        return hasher().putBytes(key, key.length - length, length).hash().asLong();
    }

    /** A row with the hash 0 holds no result, and does not count towards the limits. */
    private boolean addRows(String store, ToLongFunction<LogRecord> hashes) {
        return task.stores().readRows(store, (key, value) -> {
            long hash = hashes.applyAsLong(new LogRecord(-1, 0, key, value, LogRecord.NO_HEADERS));
            if (hash != 0) {
                sum += hash;
                rows++;
                bytes += key.length + value.length;
            }
            return rows <= MAX_ROWS && bytes <= MAX_BYTES;
        });
    }

    private static long hash(RowKind kind, long millis) {
        return hasher().putUnencodedChars(kind.name()).putLong(millis).hash().asLong();
    }

    private static Hasher hasher() {
        return Hashing.murmur3_128().newHasher();
    }
}
