package io.streamwright.change.correct;

import com.google.common.collect.Lists;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a key of one output has been the application's, if a filter or join without a store can keep keys from that output.
 *
 * <p><b>Rule: a key is the application's if rows that the stores have had give it a result.</b> For each store, those are its former rows, which
 * the corrections have, and its present one. Any other key may belong to another producer, and gets no tombstone.
 *
 * <p>Behind several stores, the former rows must be {@linkplain #add added} before any store changes. They are no part of a transaction, since the
 * corrections keep them. Confined to the task's thread.
 */
final class FormerResults {
    /** Enough for a join of twelve tables that all have another row. */
    private static final int MAX_COMBINATIONS = 4_096;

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

    Verdict remembered(Object key) {
        byte[] verdict = rows.get(slot(VERDICT_SLOT, idOf(key)));
        return verdict == null ? Verdict.NEVER_SENT : VERDICTS.get(verdict[0]);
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
                            part.store(), KINDS.get(ByteBuffer.wrap(stored).getInt()), row));
                }
            }
            // A changelog has all former keys, but a restore notes only those that differ.
            if (found.size() == known && part.correction().kind() == Correction.Kind.REPLACED) {
                var none = new LogRecord(-1, 0, id, null, LogRecord.NO_HEADERS);
                found.add(new Row(part.store(), StaleKey.Former.KNOWN, none));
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
        if (former.stream().anyMatch(row -> row.kind == StaleKey.Former.ACCEPTED)) {
            return Verdict.OWN;
        }
        boolean isDoubtful = former.stream().anyMatch(row -> row.kind == StaleKey.Former.UNKNOWN);
        Map<String, List<Assumption>> choices = new LinkedHashMap<>();
        for (Row row : former) {
            try {
                if (row.kind == StaleKey.Former.KNOWN) {
                    Assumption assumption = read(row);
                    choices.computeIfAbsent(row.store, _ -> new ArrayList<>()).add(assumption);
                }
            } catch (RuntimeException failure) {
                failures.accept(failure);
                isDoubtful = true;
            }
        }
        path.buffers()
                .forEach(buffer ->
                        choices.computeIfAbsent(buffer, _ -> new ArrayList<>()).add(new Assumption.NoUpdate(buffer)));
        choices.values().forEach(ofStore -> ofStore.add(new Assumption.Present()));
        if (choices.values().stream().mapToDouble(List::size).reduce(1, (a, b) -> a * b) > MAX_COMBINATIONS) {
            return Verdict.DOUBTFUL;
        }
        List<List<Assumption>> combinations = Lists.cartesianProduct(List.copyOf(choices.values()));
        // The last one has only present rows.
        for (List<Assumption> combination : combinations.subList(0, combinations.size() - 1)) {
            try {
                if (reader.findGiven(key, given(combination)) != null) {
                    return Verdict.OWN;
                }
            } catch (RuntimeException failure) {
                failures.accept(failure);
                isDoubtful = true;
            }
        }
        return isDoubtful ? Verdict.DOUBTFUL : Verdict.NEVER_SENT;
    }

    private Assumption read(Row row) {
        StateStore store = stores.store(row.store);
        byte[] bytes = row.record.value();
        long timestamp = row.record.timestamp();
        boolean isBuffer = path.buffers().contains(row.store);
        if (bytes == null) {
            return isBuffer ? new Assumption.NoUpdate(row.store) : new Assumption.Has(row.store, null);
        }
        Object value = isBuffer
                ? RowEdits.emittedIn(store, bytes)
                : RowEdits.valueIn(store, bytes, timestamp, row.record.headers());
        return new Assumption.Has(row.store, ValueAndTimestamp.make(value, timestamp));
    }

    private static Given given(List<Assumption> combination) {
        Map<String, Optional<ValueAndTimestamp<Object>>> rows = new HashMap<>();
        Set<String> emptyBuffers = new HashSet<>();
        for (Assumption assumption : combination) {
            switch (assumption) {
                case Assumption.Has has -> rows.put(has.store, Optional.ofNullable(has.row));
                case Assumption.NoUpdate none -> emptyBuffers.add(none.buffer);
                case Assumption.Present _ -> {}
            }
        }
        return new Given(rows, emptyBuffers);
    }

    /** The stores can give one key different bytes, so the first one names it. */
    @SuppressWarnings("unchecked") // all stores of the path have the keys of its table
    private byte[] idOf(Object key) {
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

    /** A former row of a store, as its changelog record. */
    record Row(String store, StaleKey.Former kind, LogRecord record) {
        static Row of(Part part, StaleKey stale) {
            return new Row(
                    part.store(),
                    stale.former(),
                    new LogRecord(-1, stale.timestamp(), stale.key(), stale.value(), stale.headers()));
        }
    }

    /** What one store has in a combination. */
    private sealed interface Assumption {
        record Has(String store, @Nullable ValueAndTimestamp<Object> row) implements Assumption {}

        record NoUpdate(String buffer) implements Assumption {}

        record Present() implements Assumption {}
    }
}
