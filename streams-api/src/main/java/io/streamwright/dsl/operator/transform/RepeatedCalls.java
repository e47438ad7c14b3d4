package io.streamwright.dsl.operator.transform;

import io.streamwright.errors.ProcessorStateException;
import io.streamwright.topology.Immutables;
import io.streamwright.topology.OperatorNotes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a transformer whose own writes change its result when it is called again for the same row.
 *
 * <p>A table without a store repeats the call for lookups and old values. It cannot be given a store unasked: the values may have no serde,
 * and those of existing rows are lost. A write alone may be harmless, so it causes a warning. Two different results for one row are the
 * proof. They are compared for recent rows, if their type is known to have a reliable {@code equals}.
 *
 * <p>Confined to the task's thread.
 */
final class RepeatedCalls {
    private static final Logger logger = LoggerFactory.getLogger(RepeatedCalls.class);
    private static final int MAX_ROWS = 256;
    private static final String REMEDY =
            "; keep its results by passing Materialized.as(\"a-new-name\") to transformValues";

    private final String subject;

    /** The last call for each key, if it wrote to a store; oldest first. */
    private final Map<@Nullable Object, Call> recent = new LinkedHashMap<>();

    private boolean isRepeated;
    private boolean hasWarned;

    RepeatedCalls(Set<String> stores) {
        this.subject = "the transformer of a transformValues writes to its stores " + new TreeSet<>(stores);
    }

    /** Notes that rows will be computed again. */
    void expectRepeats() {
        isRepeated = true;
    }

    /** Forgets the calls, which a rewind has undone. */
    void clear() {
        recent.clear();
    }

    @Nullable
    Call last(@Nullable Object key) {
        return recent.get(key);
    }

    /** Calls the transformer for a row, and remembers the result if it writes. */
    <T> @Nullable T call(
            OperatorNotes context,
            @Nullable Object key,
            @Nullable Object input,
            long timestamp,
            Supplier<@Nullable T> transform) {
        if (!isRepeated) {
            return transform.get();
        }
        long effects = context.effects();
        T result = transform.get();
        recent.remove(key);
        if (context.effects() == effects) {
            return result;
        }
        if (!hasWarned) {
            hasWarned = true;
            logger.warn("task={} {}, and runs again for lookups or old values{}", context.taskId(), subject, REMEDY);
        }
        if (input != null && (result == null || Immutables.include(result))) {
            if (recent.size() == MAX_ROWS) {
                var oldest = recent.keySet().iterator();
                oldest.next();
                oldest.remove();
            }
            recent.put(key, new Call(input, timestamp, result));
        }
        return result;
    }

    /**
     * Throws if a lookup contradicts an earlier call and also the next one, which rules out a change by others. Kafka Streams
     * gives lookups no access to the stores.
     *
     * @param timestamp the row's; negative if unknown
     */
    void checkLookup(
            @Nullable Call earlier,
            @Nullable Object input,
            long timestamp,
            @Nullable Object result,
            Supplier<? extends @Nullable Object> transform) {
        if (earlier != null
                && (timestamp < 0 || timestamp == earlier.timestamp)
                && earlier.contradicts(input, result)
                && !Objects.equals(result, transform.get())) {
            throw failure("a join looked it up");
        }
    }

    /** Throws if an old value contradicts an earlier call, since an aggregate would subtract what it never added. */
    void checkOldValue(@Nullable Call earlier, @Nullable Object input, @Nullable Object result) {
        if (earlier != null && earlier.contradicts(input, result)) {
            throw failure("its old value was needed");
        }
    }

    /** No handler can skip this exception: the record is not at fault. */
    private ProcessorStateException failure(String occasion) {
        return new ProcessorStateException(
                subject + ", and gave another result for the same row when " + occasion + REMEDY);
    }

    record Call(Object input, long timestamp, @Nullable Object result) {
        boolean contradicts(@Nullable Object otherInput, @Nullable Object otherResult) {
            return Objects.deepEquals(input, otherInput) && !Objects.equals(result, otherResult);
        }
    }
}
