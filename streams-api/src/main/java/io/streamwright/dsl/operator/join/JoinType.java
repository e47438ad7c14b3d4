package io.streamwright.dsl.operator.join;

import io.streamwright.kstream.ValueJoiner;
import org.jspecify.annotations.Nullable;

/** The join type, which determines whether unmatched rows produce results. */
public enum JoinType {
    /** Matches only. */
    INNER(false, false),
    /** Matches and unmatched left rows. */
    LEFT(true, false),
    /** Matches and unmatched rows of both sides. */
    OUTER(true, true);

    private final boolean keepsLeft;
    private final boolean keepsRight;

    JoinType(boolean keepsLeft, boolean keepsRight) {
        this.keepsLeft = keepsLeft;
        this.keepsRight = keepsRight;
    }

    /** Returns whether an unmatched left row produces a result. */
    public boolean keepsLeft() {
        return keepsLeft;
    }

    /** Returns whether an unmatched right row produces a result. */
    public boolean keepsRight() {
        return keepsRight;
    }

    /** Joins two values, either of which may be null; returns null if there is no result. */
    <V1, V2, VOut> @Nullable VOut result(
            ValueJoiner<@Nullable V1, @Nullable V2, @Nullable VOut> joiner, @Nullable V1 left, @Nullable V2 right) {
        boolean kept = left != null ? right != null || keepsLeft : right != null && keepsRight;
        return kept ? joiner.apply(left, right) : null;
    }
}
