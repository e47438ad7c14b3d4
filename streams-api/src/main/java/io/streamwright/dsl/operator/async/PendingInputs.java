package io.streamwright.dsl.operator.async;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Verify;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.streamwright.topology.InputId;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The large inputs of pending records, which their dead letters need. Each is stored once, however many records derive from it.
 *
 * <p>A row has its {@linkplain NumberedRows type} (1), the input's position as in {@link PendingRow}, its nonce (8) and its
 * {@link Content}.
 *
 * <p>Confined to the task's thread.
 */
final class PendingInputs {
    private final NumberedRows rows;
    private final Multiset<InputId> uses = HashMultiset.create();
    private final Map<InputId, Content> unstored = new LinkedHashMap<>();
    private final Map<InputId, Integer> numbers = new HashMap<>();
    /** Stored inputs without a pending record. */
    private final Set<InputId> unused = new LinkedHashSet<>();
    /** Lets the results of one input share a copy of it, for as long as the heap has room. */
    private final Map<InputId, SoftReference<Content>> copies = new HashMap<>();

    private long unstoredBytes;

    PendingInputs(NumberedRows rows) {
        this.rows = rows;
    }

    /** Notes a stored input. Call it before {@link #use}. */
    void load(byte[] row, int number) {
        InputId id = readId(ByteBuffer.wrap(row));
        numbers.put(id, number);
        unused.add(id);
    }

    static InputId readId(ByteBuffer row) {
        return new InputId(PendingRow.readPartition(row.position(1)), row.getLong(), row.getLong(), row.getLong());
    }

    void addIfAbsent(InputId id, Content content) {
        if (!numbers.containsKey(id) && unstored.putIfAbsent(id, content) == null) {
            unstoredBytes += content.sizeBytes();
        }
    }

    /** Counts a pending record of an input. */
    void use(InputId id) {
        uses.add(id);
        unused.remove(id);
    }

    boolean isUsed(InputId id) {
        return uses.contains(id);
    }

    Content get(InputId id) {
        SoftReference<Content> copy = copies.get(id);
        Content content = copy == null ? unstored.get(id) : copy.get();
        if (content == null) {
            ByteBuffer row = ByteBuffer.wrap(rows.get(requireNonNull(numbers.get(id))));
            Verify.verify(readId(row).equals(id), "the row of %s holds another input", id);
            content = Content.read(row);
            copies.put(id, new SoftReference<>(content));
        }
        return content;
    }

    /** Counts a record of an input as no longer pending. */
    void release(InputId id) {
        if (uses.remove(id, 1) == 1) {
            copies.remove(id);
            Content content = unstored.remove(id);
            if (content != null) {
                unstoredBytes -= content.sizeBytes();
            } else {
                unused.add(id);
            }
        }
    }

    long unstoredBytes() {
        return unstoredBytes;
    }

    void storeAll() {
        unstored.forEach((id, content) -> {
            ByteArrayDataOutput out = ByteStreams.newDataOutput(128 + content.sizeBytes());
            out.writeByte(NumberedRows.INPUT);
            PendingRow.writePosition(out, id);
            out.writeLong(id.nonce());
            content.write(out);
            numbers.put(id, rows.add(out.toByteArray()));
        });
        unstored.clear();
        unstoredBytes = 0;
    }

    /** Deletes the inputs without a pending record, except those that further records would have to store again. */
    void deleteUnused(Predicate<InputId> expectsRecords) {
        for (InputId id : unused.stream().filter(expectsRecords.negate()).toList()) {
            unused.remove(id);
            rows.remove(requireNonNull(numbers.remove(id)));
        }
    }
}
