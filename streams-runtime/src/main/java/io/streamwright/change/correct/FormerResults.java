package io.streamwright.change.correct;

import io.streamwright.control.Correction;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.StateStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.store.RowEdits;
import io.streamwright.store.TaskStores;
import io.streamwright.store.spill.SpillingBytes;
import io.streamwright.topology.TableRows;
import io.streamwright.topology.TableRows.Given;
import io.streamwright.topology.TableStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a key of one output has been the application's, if a filter or join without a store can keep keys from that output.
 *
 * <p><b>Rule: a key is the application's if the rows that the stores had at a restore or rebuild give it a result,</b> also one that still waited in
 * a suppression. Those are the former rows in the corrections, and else the present ones. Any other key may belong to another producer, and gets no
 * tombstone.
 *
 * <p>Behind several stores, the former rows must be {@linkplain #add added} before any store changes. They are no part of a transaction, since the
 * corrections keep them. Confined to the task's thread.
 */
final class FormerResults {
    private static final int VERDICT_SLOT = -1;
    private static final List<StaleKey.Former> KINDS = List.of(StaleKey.Former.values());
    private static final List<Verdict> VERDICTS = List.of(Verdict.values());

    enum Verdict {
        NEVER_SENT,
        DOUBTFUL,
        OWN
    }

    private final OutputPath path;
    private final List<Part> parts;
    private final TaskStores stores;

    /** By slot and key. Each part has two slots: for the row that the output has followed, and for a later one. */
    private final SpillingBytes rows;

    /** Takes all parts that a task has of the output. */
    FormerResults(List<Part> parts, TaskStores stores) {
        this.path = parts.getFirst().path();
        this.parts = parts.stream().filter(Part::hasFormerRows).toList();
        this.stores = stores;
        this.rows = stores.newScratchMap();
    }

    void add(Part part, Object key, StaleKey stale) {
        byte[] row = Objects.requireNonNull(
                RowEdits.encode(Row.of(part, stale).record).value());
        rows.put(
                slot(2 * parts.indexOf(part) + (stale.formerHash().isPresent() ? 0 : 1), idOf(key)),
                prefixed(KINDS.indexOf(stale.former()), row));
    }

    /** Keeps the verdict on a key. It holds whatever rows the stores get or lose afterwards. */
    void remember(Object key, Verdict verdict) {
        rows.put(slot(VERDICT_SLOT, idOf(key)), new byte[] {(byte) VERDICTS.indexOf(verdict)});
    }

    /** Returns nothing for a key that needs no verdict. */
    Optional<Verdict> remembered(Object key) {
        return Optional.ofNullable(rows.get(slot(VERDICT_SLOT, idOf(key)))).map(verdict -> VERDICTS.get(verdict[0]));
    }

    /** Returns the former rows that were added for a key. */
    List<Row> rowsOf(Object key) {
        byte[] id = idOf(key);
        List<Row> found = new ArrayList<>();
        for (int index = 0; index < parts.size(); index++) {
            Part part = parts.get(index);
            int known = found.size();
            for (int slot = 2 * index; slot < 2 * index + 2; slot++) {
                byte[] stored = rows.get(slot(slot, id));
                if (stored != null) {
                    LogRecord row = RowEdits.decode(id, Arrays.copyOfRange(stored, Integer.BYTES, stored.length));
                    found.add(new Row(
                            part,
                            slot % 2 == 1,
                            KINDS.get(ByteBuffer.wrap(stored).getInt()),
                            row));
                }
            }
            // A changelog has all former keys, but a restore notes only those that differ.
            if (found.size() == known && part.correction().kind() == Correction.Kind.REPLACED) {
                var none = new LogRecord(-1, 0, id, null, LogRecord.NO_HEADERS);
                found.add(new Row(part, false, StaleKey.Former.KNOWN, none));
            }
        }
        return found;
    }

    /**
     * Judges a key that has no present result.
     *
     * @param failures gets the errors of serdes and functions. A former row may be the reason for the restore or rebuild
     */
    Verdict judge(Object key, List<Row> former, TableRows.Reader reader, Consumer<RuntimeException> failures) {
        Verdict verdict = Verdict.NEVER_SENT;
        for (Collection<Row> state : statesOf(former)) {
            if (has(state, StaleKey.Former.ACCEPTED)) {
                return Verdict.OWN;
            }
            try {
                if (has(state, StaleKey.Former.UNKNOWN)) {
                    verdict = Verdict.DOUBTFUL;
                } else if (hasResult(key, state, reader)) {
                    return Verdict.OWN;
                }
            } catch (RuntimeException failure) {
                failures.accept(failure);
                verdict = Verdict.DOUBTFUL;
            }
        }
        return verdict;
    }

    /** Returns the former rows of the stores at each restore or rebuild. A store that it has not changed had the row of the next one. */
    private static List<Collection<Row>> statesOf(List<Row> former) {
        List<Collection<Row>> states = new ArrayList<>();
        Set<List<Object>> moments = new HashSet<>();
        for (Row moment : former) {
            if (!moments.add(List.of(moment.generation(), moment.isLater))) {
                continue;
            }
            Map<String, Row> byStore = new TreeMap<>();
            former.stream()
                    .filter(row -> row.generation() >= moment.generation())
                    // A restore to before a rename notes the key for both stores, of which one did not exist.
                    .sorted(Comparator.comparingInt(Row::generation)
                            .thenComparing(row -> row.kind == StaleKey.Former.KNOWN && row.record.value() == null)
                            .thenComparing(row -> row.isLater != moment.isLater))
                    .forEach(row -> byStore.putIfAbsent(row.part.store(), row));
            states.add(byStore.values());
        }
        return states;
    }

    private static boolean has(Collection<Row> state, StaleKey.Former kind) {
        return state.stream().anyMatch(row -> row.kind == kind);
    }

    /** Looks for the result that was emitted, and then for one that was to follow from the buffers. */
    private boolean hasResult(Object key, Collection<Row> state, TableRows.Reader reader) {
        Map<String, Optional<ValueAndTimestamp<Object>>> given = new HashMap<>();
        Set<String> emptyBuffers = new HashSet<>();
        for (Row row : state) {
            String name = row.part.store();
            if (path.buffers().contains(name) && row.record.value() == null) {
                emptyBuffers.add(name);
            } else {
                given.put(name, Optional.ofNullable(read(name, row.record)));
            }
        }
        if (reader.findGiven(key, new Given(given, emptyBuffers)) != null) {
            return true;
        }
        given.keySet().removeAll(path.buffers());
        return !path.buffers().isEmpty() && reader.findGiven(key, new Given(given, path.buffers())) != null;
    }

    private @Nullable ValueAndTimestamp<Object> read(String name, LogRecord row) {
        StateStore store = stores.store(name);
        byte[] bytes = row.value();
        if (bytes == null) {
            return null;
        }
        Object value = path.buffers().contains(name)
                ? RowEdits.emittedIn(store, bytes)
                : RowEdits.valueIn(store, bytes, row.timestamp(), row.headers());
        return ValueAndTimestamp.make(value, row.timestamp());
    }

    /** The stores can give one key different bytes, so the first one names it. */
    @SuppressWarnings("unchecked") // all stores of the path have the keys of its table
    byte[] idOf(Object key) {
        var store = (TableStore<Object, Object>)
                stores.store(path.stores().iterator().next());
        return store.row(key).id();
    }

    private static Bytes slot(int number, byte[] id) {
        return Bytes.wrap(prefixed(number, id));
    }

    private static byte[] prefixed(int number, byte[] rest) {
        return ByteBuffer.allocate(Integer.BYTES + rest.length)
                .putInt(number)
                .put(rest)
                .array();
    }

    /** Forgets all keys. */
    void clear() {
        rows.clear();
    }

    /**
     * A former row of a store, as its changelog record.
     *
     * @param isLater whether it lies behind the part's range
     */
    record Row(Part part, boolean isLater, StaleKey.Former kind, LogRecord record) {
        static Row of(Part part, StaleKey stale) {
            return new Row(
                    part,
                    stale.formerHash().isEmpty(),
                    stale.former(),
                    new LogRecord(-1, stale.timestamp(), stale.key(), stale.value(), stale.headers()));
        }

        int generation() {
            return part.correction().generation();
        }
    }
}
