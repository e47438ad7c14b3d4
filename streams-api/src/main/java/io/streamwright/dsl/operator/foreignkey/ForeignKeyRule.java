package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.kstream.ValueJoiner;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a foreign-key join, common to the processors in the left table's task.
 *
 * @param keepsUnmatched whether this is a left join
 * @param foreignKey extracts the foreign key, which may be null, from a left row
 * @param joiner receives null for a missing right row
 * @param sent the recently sent subscriptions
 */
public record ForeignKeyRule<K, V, KO, VO, VOut>(
        boolean keepsUnmatched,
        BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKey,
        ValueJoiner<V, @Nullable VO, @Nullable VOut> joiner,
        JoinSerdes<K, V, KO> serdes,
        SentSubscriptions sent) {}
