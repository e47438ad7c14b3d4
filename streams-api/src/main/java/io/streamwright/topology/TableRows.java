package io.streamwright.topology;

import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.state.ValueAndTimestamp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists a table's rows as the operators behind it last saw them, provided that no update is cached. Immutable. */
public interface TableRows {

    /** Returns stores of one task that together have every key of the table. */
    List<String> keyStores();

    /** Returns whether reading a row runs a transformer with stores, which may change them. */
    boolean usesState();

    /** Opens a reader, for a context that is connected to all stores of the task. */
    Reader open(ProcessorContext<?, ?> context);

    /**
     * What some stores are assumed to have for a key.
     *
     * @param rows by store, where empty stands for none. The row of a suppression's buffer is the last one that it has emitted
     * @param emptyBuffers those in which no update waits
     */
    record Given(Map<String, Optional<ValueAndTimestamp<Object>>> rows, Set<String> emptyBuffers) {
        public static final Given NOTHING = new Given(Map.of(), Set.of());
    }

    /** Returns the value that a table or suppression before this one has last forwarded, given its store. Runs no operator. */
    @Nullable
    Object forwardedBy(ProcessorContext<?, ?> context, String store, Object key);

    /** Returns the value that a key would have if some of those had forwarded other values, given by their stores. */
    @Nullable
    Object valueGiven(ProcessorContext<?, ?> context, Object key, Map<String, @Nullable Object> values, long timestamp);

    /** Confined to the task's thread. */
    interface Reader extends AutoCloseable {
        /** Returns a row; null if there is none. */
        @Nullable
        ValueAndTimestamp<Object> find(Object key);

        /** Returns the row that a key would have if some stores had other rows for it; null if there would be none. */
        @Nullable
        ValueAndTimestamp<Object> findGiven(Object key, Given given);

        /** Returns whether a key has a window that an aggregation before the table may still update. */
        boolean isOpenWindow(Object key);

        @Override
        void close();
    }
}
