package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.TableStores;
import io.streamwright.dsl.operator.join.TableLookup;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ProcessingContext;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest subscriptions of a foreign-key join's left rows, to recognize a stale response whose row has
 * already subscribed again. Losing an entry is safe: the row then resends its subscription.
 *
 * <p>Thread-safe: a synchronized map. Each {@link Recent} belongs to one task, and is collected with that task's store.
 */
public final class SentSubscriptions {
    private static final int SLOTS = 1024;

    private final String leftStore;
    private final Map<StateStore, Recent> byTask = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * Creates an empty cache of one foreign-key join's sent subscriptions.
     *
     * @param left the join's left table, whose store instance identifies each task
     */
    public SentSubscriptions(TableLookup<?, ?> left) {
        this.leftStore = left.stores().iterator().next();
    }

    /**
     * Clears and returns the calling task's cache of recently sent subscriptions. It is cleared because an aborted
     * transaction may have undone them.
     */
    Recent reset(ProcessingContext context) {
        Recent recent = byTask.computeIfAbsent(TableStores.upstream(context, leftStore), any -> new Recent());
        Arrays.fill(recent.slots, null);
        return recent;
    }

    /**
     * A fixed-size cache of one task's latest subscription per left key. Keys that hash to the same slot evict each
     * other.
     */
    static final class Recent {
        private final Subscription[] slots = new Subscription[SLOTS];

        /** Whether a slot's subscription has followed one of the same key. A key's first may be a fill's, whose result is not emitted. */
        private final boolean[] isSuccessor = new boolean[SLOTS];

        void add(Subscription subscription) {
            int slot = slotOf(subscription.primaryKey());
            isSuccessor[slot] = slots[slot] != null && slots[slot].primaryKey().equals(subscription.primaryKey());
            slots[slot] = subscription;
        }

        boolean isSuperseded(Bytes key, @Nullable RowHash hash) {
            int slot = slotOf(key);
            Subscription latest = slots[slot];
            return latest != null
                    && isSuccessor[slot]
                    && latest.primaryKey().equals(key)
                    && !Objects.equals(latest.rowHash(), hash);
        }

        private static int slotOf(Bytes key) {
            return key.hashCode() & (SLOTS - 1);
        }
    }
}
