package io.streamwright.runtime.topics;

import io.streamwright.assign.TaskLayout;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.store.NoteStores;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and creates the changelogs of the {@link NoteStores}. Kafka Streams needs none of them, so an application also runs without.
 *
 * @param settings those of a compacted changelog
 */
public record NoteTopics(TopicCreation creation, String applicationId, Map<String, String> settings) {
    private static final Logger LOG = LoggerFactory.getLogger(NoteTopics.class);

    /**
     * Returns the partition count of each changelog of a kind that the tasks can use, by its store. One that exists is used even if it
     * would not be created, since it may have notes of earlier runs.
     */
    public Map<String, Integer> open(
            NoteStores.Kind kind, Set<String> owners, TaskLayout layout, BooleanSupplier creates) {
        Map<String, Integer> usable = new HashMap<>();
        LogAdmin topics = creation.topics();
        Set<String> existing = owners.isEmpty() ? Set.of() : topics.names();
        for (String owner : owners) {
            String name = kind.changelogOf(applicationId, owner);
            int tasks = (int) layout.tasks().stream()
                    .filter(task -> task.subTopology().stores().contains(owner))
                    .count();
            if (!existing.contains(name) && (tasks == 0 || !creates.getAsBoolean())) {
                continue;
            }
            try {
                boolean isNew = !existing.contains(name) && creation.create(new TopicSpec(name, tasks, settings));
                int partitions =
                        isNew ? tasks : topics.partitionCounts(Set.of(name)).getOrDefault(name, tasks);
                if (!topics.mayReadAndWrite(name)) {
                    warn(kind, name, "grant READ and WRITE on it");
                } else if (partitions < tasks) {
                    warn(kind, name, "it has " + partitions + " partitions, and needs " + tasks);
                } else {
                    usable.put(kind.storeOf(owner), partitions);
                }
            } catch (InvalidConfigurationException
                    | PolicyViolationException refusal) { // also a missing ACL, or too long a name
                warn(kind, name, refusal.toString());
            }
        }
        return usable;
    }

    private static void warn(NoteStores.Kind kind, String topic, String reason) {
        LOG.warn(
                "without topic {}, an aggregation of a table may subtract a value {}: {}",
                topic,
                switch (kind) {
                    case SKIPS -> "whose update was skipped";
                    case CONTRIBUTIONS ->
                        "that it has not added, and a join or a transformer may keep a former row, if a function before it changes or looks something up";
                },
                reason);
    }
}
