package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.streamjoin.StreamJoinWork;
import io.streamwright.dsl.settings.StreamJoinStores;
import java.util.List;
import java.util.stream.Stream;

/**
 * A windowed stream-stream join in the logical plan.
 *
 * @param left the id of the node that writes the left records to their window store
 * @param right the id of the node that writes the right records to theirs; equal to {@code left} in a single-store
 *     self-join
 * @param keepsUnmatched whether this is a left or outer join, which also accepts null keys
 * @param work creates the join processors
 */
public record StreamJoin(
        int id,
        Names names,
        int left,
        int right,
        boolean keepsUnmatched,
        StreamJoinWork<?, ?, ?, ?> work,
        StreamJoinStores stores)
        implements PlanNode {

    /** The names of the two join processors and of the node that merges their results. */
    public record Names(String left, String right, String merge) {}

    @Override
    public String name() {
        return names.merge();
    }

    @Override
    public List<Integer> parents() {
        return Stream.of(left, right).distinct().toList();
    }

    /** Returns a copy for a self-join, in which both sides share the left window store and the node that writes it. */
    public StreamJoin withOneStore() {
        return new StreamJoin(id, names, left, left, keepsUnmatched, work, stores);
    }

    /** Returns whether this is a self-join whose sides share one window store. */
    public boolean hasOneStore() {
        return left == right;
    }
}
