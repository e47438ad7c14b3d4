package io.streamwright.runtime.topics;

import io.streamwright.assign.TaskLayout;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.store.SkipStores;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and creates the changelogs of the {@link SkipStores}. Kafka Streams needs none of them, so an application also runs without.
 *
 * @param settings those of a compacted changelog
 */
public record SkipTopics(TopicCreation creation, String applicationId, Map<String, String> settings) {
    private static final Logger LOG = LoggerFactory.getLogger(SkipTopics.class);

    /**
     * Returns the partition count of each changelog that the tasks can use, by its owner. One that exists is used whatever the handlers are,
     * since it may have notes of earlier ones.
     */
    public Map<String, Integer> open(Set<String> owners, TaskLayout layout, BooleanSupplier maySkip) {
        Map<String, Integer> usable = new HashMap<>();
        LogAdmin topics = creation.topics();
        Set<String> existing = owners.isEmpty() ? Set.of() : topics.names();
        for (String owner : owners) {
            String name = SkipStores.changelogOf(applicationId, owner);
            int tasks = (int) layout.tasks().stream()
                    .filter(task -> task.subTopology().stores().contains(owner))
                    .count();
            if (!existing.contains(name) && (tasks == 0 || !maySkip.getAsBoolean())) {
                continue;
            }
            try {
                boolean isNew = !existing.contains(name) && creation.create(new TopicSpec(name, tasks, settings));
                int partitions =
                        isNew ? tasks : topics.partitionCounts(Set.of(name)).getOrDefault(name, tasks);
                if (!topics.mayReadAndWrite(name)) {
                    warn(name, "grant READ and WRITE on it");
                } else if (partitions < tasks) {
                    warn(name, "it has " + partitions + " partitions, and needs " + tasks);
                } else {
                    usable.put(owner, partitions);
                }
            } catch (InvalidConfigurationException
                    | PolicyViolationException refusal) { // also a missing ACL, or too long a name
                warn(name, refusal.toString());
            }
        }
        return usable;
    }

    private static void warn(String topic, String reason) {
        LOG.warn(
                "without topic {}, an aggregation of a table may subtract a value whose update was skipped: {}",
                topic,
                reason);
    }
}
