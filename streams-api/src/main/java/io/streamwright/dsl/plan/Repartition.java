package io.streamwright.dsl.plan;

import io.streamwright.dsl.settings.SerdePair;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.topology.RepartitionTopic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Sends records through an internal repartition topic.
 *
 * @param turn the build priority; raised whenever another operator reuses the step, so that it is added later
 * @param partitioner null to partition by the hash of the serialized key
 * @param partitions the requested partition count; empty to inherit it from upstream
 */
public record Repartition(
        int id,
        int turn,
        List<Integer> parents,
        RepartitionRoute route,
        Payload payload,
        SerdePair<?, ?> serdes,
        @Nullable StreamPartitioner<?, ?> partitioner,
        OptionalInt partitions)
        implements PlanNode {

    /** The contents and purpose of the topic. */
    public enum Payload {
        /** Stream records repartitioned automatically. The optimizer may merge several such topics into one. */
        STREAM,
        /**
         * Stream records including those with null keys, for a repartition topic that the optimizer has merged and that
         * also feeds operators which accept null keys.
         */
        STREAM_WITH_NULL_KEYS,
        /** Partial aggregates and stream records for the one aggregation that reads the topic. */
        COMBINED,
        /** Stream records of an explicit {@code repartition()} call. Never merged. */
        STREAM_AS_ASKED,
        /** Records for a transactional sink, whose operator gets them serialized. Never merged. */
        FOR_SINK,
        /** Updates of a grouped table, including old values. Never merged. */
        CHANGES
    }

    public Repartition {
        parents = List.copyOf(parents);
    }

    /** Returns the name of the source node, which is the parent of downstream operators. */
    @Override
    public String name() {
        return route.source();
    }

    @Override
    public Repartition withParents(List<Integer> newParents) {
        return new Repartition(id, turn, newParents, route, payload, serdes, partitioner, partitions);
    }

    /** Returns a copy with a topic for partial aggregates. Sink and source keep their names, and the combining processor replaces the filter. */
    public Repartition combined() {
        var renamed = new RepartitionRoute(
                RepartitionTopic.combined(route.topic()), Optional.empty(), route.sink(), route.source());
        return new Repartition(id, turn, parents, renamed, Payload.COMBINED, serdes, partitioner, partitions);
    }

    public Repartition withTurn(int newTurn) {
        return new Repartition(id, newTurn, parents, route, payload, serdes, partitioner, partitions);
    }
}
