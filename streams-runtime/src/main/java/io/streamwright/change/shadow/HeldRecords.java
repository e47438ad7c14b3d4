package io.streamwright.change.shadow;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.RowFormat;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.DrainMark;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.Orders.Hold;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.OperatorTime;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.StoreNode;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Reports a checksum of the records that a task holds back in the cut of a switch. The checksums of an application's tasks add up, so
 * it does not matter which task has a record.
 *
 * <p>Of a DSL operator, it covers the time of each waiting record, which a change of serdes or values leaves alone. Any row of a user's
 * processor may stand for a result to come, so it covers all of their bytes. Suppressed updates are left out: they are rows of tables.
 *
 * <p>Confined to the task's thread.
 */
public final class HeldRecords implements OffsetKeeper {
    /** The name of the checksum, in the metadata of one of the task's inputs. Absent if the task has no such store, or is unrepeatable. */
    public static final String CHECKSUM = "cut/held";

    /** The name of an entry in its place, if a store is the user's own implementation or the rows exceed a limit. */
    public static final String UNREAD = "cut/held-unread";

    /** All outputs are silent while the tasks read their rows. */
    public static final int MAX_ROWS = 100_000;

    private static final long MAX_BYTES = 64 << 20;
    private static final Set<RowKind> WAITING = Set.of(RowKind.DELAYED, RowKind.UNMATCHED, RowKind.JOIN_BUFFER);
    private static final HashFunction HASH = Hashing.murmur3_128();

    private final TaskAccess task;
    private final Map<String, StoreNode> stores;

    private HeldRecords(TaskAccess task, Map<String, StoreNode> stores) {
        this.task = task;
        this.stores = stores;
    }

    public static void connect(TaskAccess task, Blueprint topology) {
        Map<String, StoreNode> holding = Map.copyOf(Maps.filterValues(
                topology.stores(),
                store -> task.definition().subTopology().stores().contains(store.name())
                        && (WAITING.contains(store.role().kind()) || isOfUser(store, topology))));
        if (!holding.isEmpty()) {
            task.addKeeper(new HeldRecords(task, holding));
        }
    }

    private static boolean isOfUser(StoreNode store, Blueprint topology) {
        return topology.nodes(store.processors()).stream()
                .anyMatch(node -> node instanceof ProcessorNode processor
                        && !processor.work().isBuiltIn());
    }

    /** The task's orders have added their entries already. */
    @Override
    public void save(TopicPartition input, SavedTimes saved) {
        boolean isAtRest = task.holds(Hold.EVENT_TIME)
                && DrainMark.in(saved)
                        .filter(mark -> mark.state() != DrainMark.State.BUSY)
                        .isPresent();
        if (isAtRest
                && saved.get(OperatorTime.UNREPEATABLE) == SavedTimes.NONE
                && input.equals(Iterables.get(task.definition().inputs().keySet(), 0))) {
            var sum = new Sum();
            if (stores.values().stream().allMatch(sum::addAll)) {
                saved.put(CHECKSUM, sum.value);
            } else {
                saved.put(UNREAD, 1);
            }
        }
    }

    @Override
    public void restore(SavedTimes committed) {}

    private final class Sum {
        private long value;
        private int rows;
        private long bytes;

        boolean addAll(StoreNode store) {
            var format = new RowFormat(store.role().kind());
            return task.context().stores().readRows(store.name(), (key, stored) -> {
                value += hashOf(store.name(), format, new LogRecord(-1, 0, key, stored, LogRecord.NO_HEADERS));
                bytes += key.length + stored.length;
                return ++rows <= MAX_ROWS && bytes <= MAX_BYTES;
            });
        }
    }

    private static long hashOf(String store, RowFormat format, LogRecord row) {
        if (format.kind().hasTimers() && !RowFormat.hasPayload(row)) {
            return 0;
        }
        if (WAITING.contains(format.kind())) {
            return format.valuesOf(row).size()
                    * HASH.newHasher()
                            .putUnencodedChars(format.kind().name())
                            .putLong(format.timeOf(row))
                            .hash()
                            .asLong();
        }
        byte[] key = requireNonNull(row.key());
        return HASH.newHasher()
                .putUnencodedChars(store)
                .putInt(key.length)
                .putBytes(key)
                .putBytes(requireNonNull(row.value()))
                .hash()
                .asLong();
    }
}
