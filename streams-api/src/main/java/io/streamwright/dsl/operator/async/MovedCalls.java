package io.streamwright.dsl.operator.async;

import static java.util.Objects.requireNonNull;

import io.streamwright.topology.InputId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Moves the pending records of a call operator to other tasks. They keep their order, their inputs and their idempotency keys.
 *
 * <p>Confined to one thread.
 */
public final class MovedCalls {
    private final List<NumberedRows> targets;
    private final Set<Map.Entry<Integer, InputId>> copiedInputs = new HashSet<>();
    private final Map<InputId, byte[]> inputs = new HashMap<>();
    private long sequence;

    /** Takes the {@code put} of an empty store for each new partition. */
    public MovedCalls(List<BiConsumer<Integer, byte[]>> stores) {
        this.targets = stores.stream()
                .map(put -> new NumberedRows(_ -> null, (number, row) -> put.accept(number, requireNonNull(row))))
                .toList();
    }

    /** Notes the inputs in the store of a former partition. Call it before adding the records of that partition. */
    public void takeInputs(Map<Integer, byte[]> store) {
        inputs.clear();
        wholeRows(store)
                .filter(row -> row[0] == NumberedRows.INPUT)
                .forEach(row -> inputs.put(PendingInputs.readId(ByteBuffer.wrap(row)), row));
    }

    /** Adds the row of a {@link StoredCall} to a new partition. */
    public void add(byte[] row, int former, int target) {
        PendingRow record = PendingRow.decode(row);
        if (record.input() == null && copiedInputs.add(Map.entry(target, record.inputId()))) {
            targets.get(target).add(requireNonNull(inputs.get(record.inputId())));
        }
        targets.get(target).add(PendingRow.moved(row, sequence++, former));
    }

    static Stream<byte[]> wholeRows(Map<Integer, byte[]> store) {
        var rows = new NumberedRows(store::get, (_, _) -> {});
        return store.entrySet().stream().flatMap(row -> rows.load(row.getKey(), row.getValue()).stream());
    }
}
