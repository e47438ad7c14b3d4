package io.streamwright.task;

import io.streamwright.task.input.Orders;
import io.streamwright.log.OutputPartitioner;
import io.streamwright.task.fault.RunHistory;
import io.streamwright.task.fill.Fills;
import io.streamwright.task.graph.SharedWork;
import io.streamwright.task.graph.Tracing;

import io.streamwright.task.input.MetadataLimit;
import io.streamwright.task.output.Redirection;
import io.streamwright.task.replay.ReplayFeed;
import io.streamwright.task.time.UpstreamMonitor;
import java.util.Optional;

/**
 * What all tasks of an instance share.
 *
 * @param upstream reports how far in event time upstream tasks have written the repartition topics
 * @param redirection present in a shadow
 */
public record InstanceServices(
        UpstreamMonitor upstream,
        MetadataLimit metadataLimit,
        SharedWork work,
        Optional<Tracing> tracing,
        RunHistory history,
        OutputPartitioner partitioner,
        Optional<Redirection> redirection,
        Fills fills,
        Orders.Source orders,

        ReplayFeed replays) {}
