package io.streamwright.change.correct;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.change.fill.FillPlan;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.SourceNode;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells when the input and the fill that exist at its first check have reached some nodes, on whichever instances they run.
 *
 * <p>Under steady traffic, the lag is never 0. So it follows the records from topic to topic: once the ends of one level are committed, it
 * notes the ends of the next.
 *
 * <p>Thread-safe: one check runs at a time.
 */
final class Backlog {
    private static final Logger LOG = LoggerFactory.getLogger(Backlog.class);
    private static final long MIN_INTERVAL_MS = 50;
    private static final long MAX_INTERVAL_MS = 5_000;

    private final LogAdmin topics;
    private final String applicationId;
    private final FillPlan fill;

    /** When the next check is due; {@link Long#MAX_VALUE} while one runs. */
    private final AtomicLong dueMs = new AtomicLong(Long.MIN_VALUE);

    // Guarded by dueMs.
    /** The partitions that are left and their readers, by the number of source nodes up to theirs. */
    private final NavigableMap<Integer, Map<TopicPartition, TaskSpec>> levels = new TreeMap<>();

    private @Nullable Map<TopicPartition, Long> ends;
    private long intervalMs = MIN_INTERVAL_MS;

    // Volatile: read by the workers.
    private volatile boolean isProcessed;

    Backlog(
            Set<String> nodes,
            Blueprint topology,
            TaskLayout layout,
            FillPlan fill,
            LogAdmin topics,
            String applicationId) {
        this.topics = topics;
        this.applicationId = applicationId;
        this.fill = fill;
        var flow = new Flow(topology);
        Set<String> sources =
                Sets.intersection(Set.copyOf(Lists.transform(topology.sources(), SourceNode::name)), flow.to(nodes));
        Map<String, Integer> depths = Maps.toMap(
                sources,
                source -> Sets.intersection(sources, flow.to(Set.of(source))).size());
        for (TaskSpec task : layout.tasks()) {
            Maps.filterValues(task.inputs(), sources::contains)
                    .forEach((input, source) -> levels.computeIfAbsent(
                                    Objects.requireNonNull(depths.get(source)), _ -> new HashMap<>())
                            .put(input, task));
        }
    }

    /** Returns the last result without waiting, and starts a check if that is due. */
    boolean isProcessed(long nowMs, Executor background) {
        long due = dueMs.get();
        if (!isProcessed && nowMs >= due && dueMs.compareAndSet(due, Long.MAX_VALUE)) {
            background.execute(() -> {
                try {
                    while (!levels.isEmpty() && isCommitted(levels.firstEntry().getValue())) {
                        levels.pollFirstEntry();
                        ends = null;
                    }
                    isProcessed = levels.isEmpty();
                } catch (KafkaException
                        | IllegalStateException failure) { // also that of a log which is closed meanwhile
                    LOG.info(
                            "the corrections wait until the offsets of application {} can be read: {}",
                            applicationId,
                            failure.toString());
                } finally {
                    intervalMs = Math.min(MAX_INTERVAL_MS, intervalMs + intervalMs / 8);
                    dueMs.set(nowMs + intervalMs);
                }
            });
        }
        return isProcessed;
    }

    private boolean isCommitted(Map<TopicPartition, TaskSpec> level) {
        Set<String> existing = topics.names();
        Map<TopicPartition, TaskSpec> readers = Maps.filterKeys(level, input -> existing.contains(input.topic()));
        Set<TopicPartition> inputs = Set.copyOf(readers.keySet());
        if (ends == null) {
            // A producer's open transaction is no backlog, but results can lie behind a task's.
            ends = levels.firstKey() == 1 ? topics.stableOffsets(inputs) : topics.endOffsets(inputs);
        }
        Map<TopicPartition, OffsetAndMetadata> positions =
                new HashMap<>(Maps.transformValues(topics.startOffsets(inputs), OffsetAndMetadata::new));
        positions.putAll(topics.lastCommittedOffsets(applicationId, inputs));
        return Maps.filterKeys(ends, inputs::contains).entrySet().stream().allMatch(end -> {
            OffsetAndMetadata position = Objects.requireNonNull(positions.get(end.getKey()));
            return position.offset() >= end.getValue()
                    && !fill.owesRows(
                            Objects.requireNonNull(readers.get(end.getKey())).id(),
                            CommittedTime.decode(position.metadata()).saved());
        });
    }
}
