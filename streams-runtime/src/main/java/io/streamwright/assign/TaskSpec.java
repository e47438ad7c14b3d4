package io.streamwright.assign;

import io.streamwright.processor.TaskId;
import io.streamwright.topology.SubTopology;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Describes a task independently of where it runs.
 *
 * @param inputs the source node name for each input partition
 */
public record TaskSpec(TaskId id, SubTopology subTopology, Map<TopicPartition, String> inputs) {
    public TaskSpec {
        inputs = Collections.unmodifiableMap(new LinkedHashMap<>(inputs));
    }
}
