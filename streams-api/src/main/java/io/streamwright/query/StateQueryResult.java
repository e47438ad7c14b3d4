package io.streamwright.query;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The results of a query on the partitions of a store. Not thread-safe.
 *
 * @param <R> the result type of one partition
 */
public class StateQueryResult<R> {

    private final Map<Integer, QueryResult<R>> partitionResults = new TreeMap<>();
    private @Nullable QueryResult<R> globalResult;

    /** Creates an empty result. */
    public StateQueryResult() {}

    /** Sets the result of a global store, which has no partitions. */
    public void setGlobalResult(QueryResult<R> newGlobalResult) {
        this.globalResult = newGlobalResult;
    }

    /** Adds the result of a partition. */
    public void addResult(int partition, QueryResult<R> result) {
        partitionResults.put(partition, result);
    }

    /** Returns the results by partition. */
    public Map<Integer, QueryResult<R>> getPartitionResults() {
        return Collections.unmodifiableMap(partitionResults);
    }

    /**
     * Returns the only partition result that is a failure or has a non-null value. Use it for queries that match at
     * most one partition, such as a key lookup.
     *
     * @return null if there is none
     * @throws IllegalArgumentException if there are several
     */
    public @Nullable QueryResult<R> getOnlyPartitionResult() {
        List<QueryResult<R>> given = partitionResults.values().stream()
                .filter(result -> result.isFailure() || result.getResult() != null)
                .toList();
        if (given.size() > 1) {
            throw new IllegalArgumentException("more than one partition has a result: " + partitionResults);
        }
        return given.isEmpty() ? null : given.getFirst();
    }

    /** Returns the result of a global store, or null if the store is not global. */
    public @Nullable QueryResult<R> getGlobalResult() {
        return globalResult;
    }

    /** Returns the merged positions of all results, for use as the {@link PositionBound} of a later query. */
    public Position getPosition() {
        Position position = Position.emptyPosition();
        QueryResult<R> global = globalResult;
        if (global != null) {
            position.merge(global.getPosition());
        }
        partitionResults.values().forEach(result -> position.merge(result.getPosition()));
        return position;
    }

    @Override
    public String toString() {
        return "StateQueryResult(partitionResults=" + partitionResults + ", globalResult=" + globalResult + ")";
    }
}
