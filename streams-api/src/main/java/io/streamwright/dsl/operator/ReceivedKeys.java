package io.streamwright.dsl.operator;

import io.streamwright.processor.api.Record;
import io.streamwright.topology.RowMemory;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Knows the keys for which an operator has last received a row. That tells a {@linkplain Change check} which changes nothing from the deletion
 * of a row that only former functions gave, without a call of a transformer.
 *
 * <p>Confined to the task's thread.
 */
public final class ReceivedKeys {
    /** Knows no key. */
    public static final ReceivedKeys NONE = new ReceivedKeys(null);

    private static final byte[] PRESENT = {};

    private final @Nullable RowMemory memory;

    private ReceivedKeys(@Nullable RowMemory memory) {
        this.memory = memory;
    }

    public static ReceivedKeys in(Optional<RowMemory> memory) {
        return memory.map(ReceivedKeys::new).orElse(NONE);
    }

    public boolean contains(Object key) {
        return memory != null && memory.has(key);
    }

    /** Notes an update or a check, and returns whether it deletes a row that was received. */
    public boolean note(Object key, Change<?> change) {
        boolean hasRow = change.newValue() != null;
        return memory != null && change.latest() && memory.replace(key, hasRow ? PRESENT : null) != null && !hasRow;
    }

    /** Notes an update or a check. Returns it, or a tombstone in place of a check that deletes a received row. */
    public <K, V> Record<K, Change<V>> take(Record<K, Change<V>> update) {
        return note(update.key(), update.value()) && update.value().isCheck()
                ? update.withValue(new Change<V>(null, null))
                : update;
    }
}
