package io.streamwright.dsl.operator.async;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows in the store of a call operator. A number is used again once its row is deleted, so neither the store nor its
 * compacted changelog collects tombstones.
 *
 * <p>The first byte of a row is its type. A row that might not fit into a changelog record is stored as {@link #PART}s, and a
 * {@link #SPLIT} row with their numbers (4 each).
 *
 * <p>Confined to the task's thread.
 */
final class NumberedRows {
    /** Read like a {@link #RECORD}, and no longer written. */
    static final byte PLAIN_RECORD = 0;

    /** A {@link PendingRow} whose derivation is only a nonce and a path. */
    static final byte RECORD = 1;

    /** A row of {@link PendingInputs}. */
    static final byte INPUT = 2;

    /** A {@link PendingRow} of a replay, or behind a call with an idempotency key. */
    static final byte RECORD_WITH_KEYS = 5;

    private static final byte SPLIT = 3;
    private static final byte PART = 4;

    /** Half of Kafka's default limit for a record. */
    private static final int MAX_ROW_BYTES = 512 << 10;

    private final Function<Integer, byte @Nullable []> reads;
    private final BiConsumer<Integer, byte @Nullable []> writes;
    private final BitSet usedNumbers = new BitSet();
    private final ListMultimap<Integer, Integer> parts = ArrayListMultimap.create();

    /** All lower numbers are in use. */
    private int firstFree;

    /** Uses a store through its {@code get} and {@code put}. */
    NumberedRows(Function<Integer, byte @Nullable []> reads, BiConsumer<Integer, byte @Nullable []> writes) {
        this.reads = reads;
        this.writes = writes;
    }

    /** Notes a stored row, and returns it whole unless it is a part. Call it first, for each row. */
    Optional<byte[]> load(int number, byte[] row) {
        usedNumbers.set(number);
        if (row[0] != SPLIT) {
            return row[0] == PART ? Optional.empty() : Optional.of(row);
        }
        for (ByteBuffer in = ByteBuffer.wrap(row).position(1); in.hasRemaining(); ) {
            parts.put(number, in.getInt());
        }
        return Optional.of(get(number));
    }

    /** Returns whether all parts of a stored row are among the given numbers. */
    static boolean isComplete(byte[] row, Set<Integer> numbers) {
        return row[0] != SPLIT
                || IntStream.range(0, row.length / Integer.BYTES)
                        .allMatch(index -> numbers.contains(ByteBuffer.wrap(row).getInt(1 + index * Integer.BYTES)));
    }

    /** Stores a row, and returns its number. */
    int add(byte[] row) {
        if (row.length <= MAX_ROW_BYTES) {
            return put(row);
        }
        List<Integer> numbers = new ArrayList<>();
        for (int start = 0; start < row.length; start += MAX_ROW_BYTES) {
            int length = Math.min(MAX_ROW_BYTES, row.length - start);
            numbers.add(put(ByteBuffer.allocate(1 + length)
                    .put(PART)
                    .put(row, start, length)
                    .array()));
        }
        ByteBuffer split =
                ByteBuffer.allocate(1 + numbers.size() * Integer.BYTES).put(SPLIT);
        numbers.forEach(split::putInt);
        int number = put(split.array());
        parts.putAll(number, numbers);
        return number;
    }

    private int put(byte[] row) {
        firstFree = usedNumbers.nextClearBit(firstFree);
        usedNumbers.set(firstFree);
        writes.accept(firstFree, row);
        return firstFree++;
    }

    byte[] get(int number) {
        if (!parts.containsKey(number)) {
            return requireNonNull(reads.apply(number));
        }
        var whole = new ByteArrayOutputStream();
        parts.get(number).stream().map(this::get).forEach(part -> whole.write(part, 1, part.length - 1));
        return whole.toByteArray();
    }

    void remove(int number) {
        parts.removeAll(number).forEach(this::remove);
        writes.accept(number, null);
        usedNumbers.clear(number);
        firstFree = Math.min(firstFree, number);
    }
}
