package io.streamwright.testing.oracle;

import com.google.common.collect.Iterables;
import io.streamwright.testing.oracle.Batch.Join;
import io.streamwright.testing.oracle.Batch.RowKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * One table of a {@link Version}, and its meaning.
 *
 * @param inputs the names of the tables that it is derived from
 * @param variant chooses the details that never change, such as the type of a join
 * @param renames numbers the names of its store
 * @param isStored whether it has a named store
 * @param changesKeys whether each rename comes with another selector of its groups or foreign keys
 */
record View(
        String name,
        Operator operator,
        List<String> inputs,
        int variant,
        int renames,
        boolean isStored,
        boolean changesKeys) {
    /** A multiple of the number of options of each detail. */
    static final int VARIANTS = 3 * 4 * 5 * 7;

    enum Operator {
        SOURCE,
        VERSIONED_SOURCE,
        TO_TABLE,
        STREAM_SUM,
        WINDOWED_SUM,
        FILTER,
        MAP,
        TRANSFORM,
        SUPPRESS,
        SUM,
        COUNT,
        JOIN,
        FOREIGN_KEY_JOIN;

        boolean readsTopic() {
            return this == SOURCE || this == VERSIONED_SOURCE || this == TO_TABLE;
        }

        boolean readsStream() {
            return this == STREAM_SUM || this == WINDOWED_SUM;
        }

        /** Returns whether its store starts empty under another name. */
        boolean collectsStream() {
            return readsStream() || this == TO_TABLE;
        }

        boolean transforms() {
            return this == FILTER || this == MAP || this == TRANSFORM;
        }

        boolean regroups() {
            return this == SUM || this == COUNT;
        }

        boolean joins() {
            return this == JOIN || this == FOREIGN_KEY_JOIN;
        }

        boolean needsStore() {
            return this == VERSIONED_SOURCE || readsStream() || regroups();
        }
    }

    String store() {
        return name + "-v" + renames;
    }

    String output() {
        return "out-" + name;
    }

    View renamed(int number) {
        return new View(name, operator, inputs, variant, number, isStored, changesKeys);
    }

    View stored(boolean stored) {
        return new View(name, operator, inputs, variant, renames, stored, changesKeys);
    }

    /** Returns whether a rename of its store computes its rows from other tables. */
    boolean canBeRebuilt() {
        return isStored && !inputs.isEmpty();
    }

    /** Returns whether it can have a store whose name changes with its position. */
    boolean hasGeneratedStore() {
        return !isStored && (operator.needsStore() || operator.readsTopic() || operator == Operator.FOREIGN_KEY_JOIN);
    }

    /** Returns whether a stream operator stands between the table and its output. */
    boolean mapsItsOutput() {
        return variant < VARIANTS / 8;
    }

    boolean isCached() {
        return variant % 7 < 5;
    }

    Join join() {
        return List.of(Join.values()).get(variant % (operator == Operator.JOIN ? 3 : 2));
    }

    /** Returns whether an aggregation uses the named grouping of its table, or a foreign-key join keeps its topics in a rename. */
    boolean keepsTopics() {
        return variant % 5 < 3;
    }

    /** Returns what a sum multiplies its values with. Most renames thus come with another aggregator. */
    long factor() {
        return 1L + renames % 3;
    }

    String select(RowKey key, long value) {
        return UserCode.rekey(key.name(), value + (changesKeys ? renames : 0));
    }

    String foreignKey(RowKey key, long value) {
        return UserCode.accepts(key.name(), value) ? select(key, value) : null;
    }

    /** Computes the rows of a derived table from those of the tables before it. A mapper first adds the shift. */
    Map<RowKey, Long> compute(Map<String, Map<RowKey, Long>> tables, long shift) {
        Map<RowKey, Long> left = tables.get(inputs.get(0));
        Map<RowKey, Long> right = tables.get(Iterables.getLast(inputs));
        return switch (operator) {
            case FILTER -> Batch.map(left, (key, value) -> UserCode.accepts(key.name(), value) ? value : null);
            case MAP -> Batch.map(left, (key, value) -> UserCode.map(value + shift));
            case TRANSFORM, SUPPRESS -> left;
            case SUM -> regroup(left, value -> value * factor());
            case COUNT -> regroup(left, value -> 1);
            case JOIN -> Batch.join(join(), left, right, UserCode::join);
            case FOREIGN_KEY_JOIN ->
                Batch.join(
                        join(),
                        left,
                        Batch.map(left, (key, value) -> right.get(new RowKey(foreignKey(key, value)))),
                        UserCode::join);
            case SOURCE, VERSIONED_SOURCE, TO_TABLE, STREAM_SUM, WINDOWED_SUM ->
                throw new IllegalStateException(name + " is not derived");
        };
    }

    private Map<RowKey, Long> regroup(Map<RowKey, Long> rows, LongUnaryOperator share) {
        Map<RowKey, Long> groups = new HashMap<>();
        rows.forEach((key, value) -> groups.merge(new RowKey(select(key, value)), share.applyAsLong(value), Long::sum));
        return groups;
    }

    @Override
    public String toString() {
        return name + " = " + (operator.joins() ? join() + " " : "") + operator + inputs
                + (mapsItsOutput() ? " mapped" : "") + (changesKeys ? " with changing keys" : "")
                + (isStored ? " in " + store() + ", cached=" + isCached() : "")
                + (operator.regroups() || operator == Operator.FOREIGN_KEY_JOIN
                        ? ", keepsTopics=" + keepsTopics()
                        : "");
    }
}
