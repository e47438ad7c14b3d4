package io.streamwright.testing.oracle;

import com.google.common.collect.Sets;
import io.streamwright.log.LogRecord;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** What a consumer has read from a topic with one partition, and which of that a restore or a reset has superseded. */
final class Reading {
    private final Partition partition;
    private Set<Long> supersededOffsets = Set.of();

    Reading(SimulatedApp app, String topic) {
        partition = app.cluster().partition(new TopicPartition(topic, 0));
    }

    List<LogRecord> all() {
        return partition.read(0, Integer.MAX_VALUE).records();
    }

    /** Returns the records that were written on the way to the application's present state. */
    List<LogRecord> current() {
        return all().stream().filter(record -> !isSuperseded(record)).toList();
    }

    boolean isSuperseded(LogRecord record) {
        return supersededOffsets.contains(record.offset());
    }

    /** Returns an action that notes a return to the present state. The topic keeps its records. */
    Runnable backUp() {
        Set<Long> saved = Sets.difference(committedOffsets(), supersededOffsets).immutableCopy();
        return () ->
                supersededOffsets = Sets.difference(committedOffsets(), saved).immutableCopy();
    }

    private Set<Long> committedOffsets() {
        return partition.committed(0, partition.endOffset()).stream()
                .map(LogRecord::offset)
                .collect(Collectors.toSet());
    }
}
