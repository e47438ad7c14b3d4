package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.dsl.operator.TableStores;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.processor.api.ProcessingContext;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a foreign-key join, common to the processors in the left table's task.
 *
 * @param keepsUnmatched whether this is a left join
 * @param foreignKey extracts the foreign key, which may be null, from a left row
 * @param joiner receives null for a missing right row
 * @param sent the recently sent subscriptions
 * @param resultStores the join's own store, or else the first stores behind it. Without one, there is nothing to check
 * @param hasComputedSide whether a function without a store decides which rows one of the tables has
 * @param subscriber the node that takes the updates of the left table
 * @param notifier the node that takes those of the right table
 */
public record ForeignKeyRule<K, V, KO, VO, VOut>(
        boolean keepsUnmatched,
        BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKey,
        ValueJoiner<V, @Nullable VO, @Nullable VOut> joiner,
        JoinSerdes<K, V, KO> serdes,
        SentSubscriptions sent,
        Set<String> resultStores,
        boolean hasComputedSide,
        String subscriber,
        String notifier) {

    boolean hasStoredResults() {
        return !resultStores.isEmpty();
    }

    /** Returns whether a store has a result for a left row. Call it in the left table's task. */
    boolean hasStoredResult(ProcessingContext context, K key) {
        return TableStores.anyHas(context, resultStores, key);
    }

    /** Returns whether a stored result can stem from a row that the present functions do not give. */
    boolean mayHaveFormerRows() {
        return hasComputedSide && hasStoredResults();
    }
}
