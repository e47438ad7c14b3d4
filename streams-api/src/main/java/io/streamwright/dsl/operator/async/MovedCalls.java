package io.streamwright.dsl.operator.async;

import static java.util.Objects.requireNonNull;

import io.streamwright.topology.InputId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Moves the pending records of a call operator to other tasks. They keep their order, their inputs and their idempotency keys.
 *
 * <p>Confined to one thread.
 */
public final class MovedCalls {
    private final List<NumberedRows> targets;
    private final Set<Map.Entry<Integer, InputId>> copiedInputs = new HashSet<>();
    private long sequence;

    /** Takes the {@code put} of an empty store for each new partition. */
    public MovedCalls(List<BiConsumer<Integer, byte[]>> stores) {
        this.targets = stores.stream()
                .map(put -> new NumberedRows(number -> null, (number, row) -> put.accept(number, requireNonNull(row))))
                .toList();
    }

    /** Returns the serialized keys of the records in a store, except null. */
    public static List<byte[]> keysIn(Map<Integer, byte[]> store) {
        return wholeRows(store)
                .filter(row -> row[0] != NumberedRows.INPUT)
                .flatMap(row -> keyOf(PendingRow.decode(row)).stream())
                .toList();
    }

    /** Moves the rows of one former partition. A record without a key stays there. */
    public void move(int partition, Map<Integer, byte[]> store, ToIntFunction<byte[]> newPartition) {
        Map<InputId, byte[]> inputs = new HashMap<>();
        List<byte[]> records = new ArrayList<>();
        wholeRows(store).forEach(row -> {
            if (row[0] == NumberedRows.INPUT) {
                inputs.put(PendingInputs.readId(ByteBuffer.wrap(row)), row);
            } else {
                records.add(row);
            }
        });
        records.sort(Comparator.comparingLong(row -> ByteBuffer.wrap(row).getLong(1)));
        for (byte[] row : records) {
            PendingRow record = PendingRow.decode(row);
            int target = keyOf(record).map(newPartition::applyAsInt).orElse(partition);
            if (record.input() == null && copiedInputs.add(Map.entry(target, record.inputId()))) {
                targets.get(target).add(requireNonNull(inputs.get(record.inputId())));
            }
            targets.get(target).add(PendingRow.moved(row, sequence++, partition));
        }
    }

    private static Stream<byte[]> wholeRows(Map<Integer, byte[]> store) {
        var rows = new NumberedRows(store::get, (number, row) -> {});
        return store.entrySet().stream().flatMap(row -> rows.load(row.getKey(), row.getValue()).stream());
    }

    private static Optional<byte[]> keyOf(PendingRow record) {
        return Optional.ofNullable(record.content().key());
    }
}
