package io.streamwright.store;

import io.streamwright.log.LogRecord;
import io.streamwright.store.committed.KeyRange;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Sees the keys that processing serializes for a store or repartition topic, to find out whether stored keys have other bytes.
 * Thread-safe.
 */
public interface KeyWatch {
    /**
     * Returns whether it wants to see further keys.
     *
     * @param serializer the one that has just written the key
     * @throws io.streamwright.errors.UnusableSerdeException if processing would miss stored rows
     */
    boolean observe(Object key, byte[] bytes, Serializer<?> serializer);

    /** Returns the watch for the one thread that uses a local copy of the store; null if its keys need none. */
    default @Nullable KeyWatch over(LocalRows rows) {
        return this;
    }

    /** Returns the name under which a store's watch is kept: that of its changelog, even if it has none. */
    static String nameOf(String applicationId, String store) {
        return applicationId + "-" + store + "-changelog";
    }

    /** Returns the watch that a task has for a store; null without one, and for a context outside a task. */
    static @Nullable KeyWatch in(Object context, String store) {
        return context instanceof Source task ? task.keyWatches().get(nameOf(task.applicationId(), store)) : null;
    }

    /** The context of a task. */
    interface Source {
        String applicationId();

        Map<String, KeyWatch> keyWatches();

        /** Returns whether its stores are still being filled with the past of their topics. */
        boolean isRestoring();
    }

    /**
     * A local copy of a store.
     *
     * @param topic the name that its key serde gets
     * @param first returns the key and the headers of the first row in a range
     */
    record LocalRows(
            Serde<?> keys,
            String topic,
            boolean hasHeaders,
            BooleanSupplier isRestoring,
            Function<KeyRange, Optional<LogRecord>> first) {}
}
