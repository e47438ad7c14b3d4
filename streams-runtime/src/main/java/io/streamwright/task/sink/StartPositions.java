package io.streamwright.task.sink;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.InvalidConfigurationTransactionException;
import io.streamwright.sink.SinkPosition;
import io.streamwright.task.sink.SinkSession.Opened;
import io.streamwright.topology.SinkTopic;
import io.streamwright.transaction.LogCallFailedException;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides where each sink continues in a partition: at its position, or at the start if its target is new. If the topic
 * lacks the records for that, the sink is refused unless it is refilled or the user accepts the gap.
 *
 * @param committedOffset the task's
 * @param isAccepted tells whether {@code deployment.accepted.changes} lists a name
 */
record StartPositions(SinkTopic topic, TopicPartition partition, long committedOffset, Predicate<String> isAccepted) {
    private static final Logger LOG = LoggerFactory.getLogger(StartPositions.class);

    /** Returns the positions by the name of the sink. */
    Map<String, SinkPosition> of(List<Opened> sinks, Bounds log) {
        Map<String, SinkPosition> positions = new LinkedHashMap<>();
        sinks.forEach(sink -> sink.position()
                .ifPresent(stored -> positions.put(
                        sink.sink(),
                        sink.hasNewTarget()
                                ? forNewTarget(sink.sink(), stored, log)
                                : checked(sink.sink(), stored, log))));
        // Positions move together, so a sink without one has no records below those of the others.
        SinkPosition lowest = positions.isEmpty() ? log.at(0) : lowest(positions);
        sinks.forEach(sink -> positions.computeIfAbsent(sink.sink(), name -> checked(name, lowest, log)));
        return positions;
    }

    static SinkPosition lowest(Map<String, SinkPosition> positions) {
        return Collections.min(positions.values(), Comparator.comparingLong(SinkPosition::offset));
    }

    private SinkPosition checked(String sink, SinkPosition stored, Bounds log) {
        Optional<String> conflict = log.lineage().conflict(stored, log.startOffset(), log.endOffset());
        conflict.ifPresent(reason -> refuseUnlessAccepted(sink, reason));
        return conflict.isPresent() ? log.at(committedOffset) : stored;
    }

    private SinkPosition forNewTarget(String sink, SinkPosition stored, Bounds log) {
        if (log.startOffset() == 0 && !log.continuesFormerTopic()) {
            return log.at(0);
        }
        if (!topic.refilled().contains(sink)) {
            refuseUnlessAccepted(
                    sink,
                    "its table is new, and neither the topic nor a store has all rows of the former one."
                            + " Reset the application to compute them again, or copy them into the table and accept the change");
        }
        return log.at(Math.max(log.startOffset(), Math.min(stored.offset(), committedOffset)));
    }

    void refuseUnlessAccepted(String sink, String conflict) {
        String problem = "sink " + sink + " cannot continue with " + partition + ": " + conflict;
        if (!isAccepted.test(sink) && !isAccepted.test(topic.name())) {
            throw LogCallFailedException.fromSink(new InvalidConfigurationTransactionException(problem
                    + ". To write from offset " + committedOffset + " on regardless, start once with "
                    + StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG + "=" + sink));
        }
        LOG.warn("{}. It is listed in {}", problem, StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG);
    }

    /** The records that the partition has. */
    record Bounds(Lineage lineage, long startOffset, long endOffset, boolean continuesFormerTopic) {
        SinkPosition at(long offset) {
            return new SinkPosition(offset, lineage.topicId());
        }
    }
}
