package io.streamwright.task;

import io.streamwright.log.client.OutputPartitioner;
import io.streamwright.task.fault.RunHistory;
import io.streamwright.task.graph.SharedWork;
import io.streamwright.task.graph.Tracing;
import io.streamwright.task.input.MetadataLimit;
import io.streamwright.task.input.Orders;
import io.streamwright.task.output.Redirection;
import io.streamwright.task.sink.ReplayedRows;
import io.streamwright.task.time.UpstreamMonitor;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What all tasks of an instance share.
 *
 * @param upstream reports how far in event time upstream tasks have written the repartition topics
 * @param redirection present in a shadow
 * @param connectSources gives a new task its sources of work from outside the core
 */
public record InstanceServices(
        UpstreamMonitor upstream,
        MetadataLimit metadataLimit,
        SharedWork work,
        Optional<Tracing> tracing,
        RunHistory history,
        OutputPartitioner partitioner,
        Optional<Redirection> redirection,
        Orders.Source orders,
        Consumer<TaskAccess> connectSources,

        ReplayedRows.Searches searches) {}
