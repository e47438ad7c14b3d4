package io.streamwright.dsl.plan;

import io.streamwright.dsl.operator.join.JoinType;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.dsl.settings.TableJoinedSettings;
import io.streamwright.kstream.ValueJoiner;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A foreign-key table join. Each left row subscribes to the right row that it references through a subscription topic,
 * and receives that row's values through a response topic.
 *
 * @param left the id of the referencing table
 * @param right the id of the referenced table, which may be the same table
 * @param options the partitioners of the internal topics
 * @param store the result store, used only if it is named or needed downstream
 */
public record ForeignKeyJoin(
        int id,
        Names names,
        int left,
        int right,
        Relation relation,
        TableJoinedSettings<?, ?> options,
        Materialization store)
        implements TableNode {

    /**
     * The node, topic and store names of a foreign-key join, by stage: sending subscriptions, responding to them in the
     * right table's task, and joining the responses.
     */
    public record Names(Registration registration, Responder responder, Response response) {}

    /**
     * The names of the stage that sends subscriptions.
     *
     * @param topic the subscription topic, without the application id
     * @param subscribe the processor that turns left updates into subscriptions
     */
    public record Registration(String topic, String subscribe, String sink, String source) {}

    /**
     * The names of the stage that runs in the right table's task.
     *
     * @param store the subscription store
     * @param keep the processor that stores subscriptions
     * @param one the processor that responds to a new subscription
     * @param all the processor that notifies all subscribers of a changed row
     */
    public record Responder(String store, String keep, String one, String all) {}

    /**
     * The names of the stage that delivers responses.
     *
     * @param topic the response topic, without the application id
     * @param resolve the processor that joins responses with left rows
     * @param result the processor of the result table
     */
    public record Response(String topic, String sink, String source, String resolve, String result) {}

    /**
     * The join's functions and input serdes.
     *
     * @param type inner or left
     * @param foreignKey extracts the right table's key from a left row
     */
    public record Relation(
            JoinType type,
            BiFunction<?, ?, ?> foreignKey,
            ValueJoiner<?, ?, ?> joiner,
            SerdePair<?, ?> leftSerdes,
            SerdePair<?, ?> rightSerdes) {}

    @Override
    public String name() {
        return names.response().result();
    }

    @Override
    public List<Integer> parents() {
        return Stream.of(left, right).distinct().toList();
    }

    @Override
    public Optional<Materialization> keptIn() {
        return store.queryable() ? Optional.of(store) : Optional.empty();
    }

    @Override
    public Optional<Materialization> keepableIn() {
        return Optional.of(store);
    }
}
