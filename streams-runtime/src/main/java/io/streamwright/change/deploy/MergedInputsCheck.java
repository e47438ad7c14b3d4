package io.streamwright.change.deploy;

import com.google.common.collect.Maps;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.TopologyException;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.settings.Strictness;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.StoreNode;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds aggregations over merged topics with different partition counts, where one key reaches several tasks.
 *
 * <p>A new one is refused if checks are strict. One that has run before only gets a warning: its results are right if the topics share no
 * key, and repartitioning would separate its keys from their state.
 */
record MergedInputsCheck(Blueprint topology, TaskLayout layout, LogAdmin topics, String applicationId) {
    void verify(DeploymentReport report, Strictness strictness) {
        topology.stores().forEach((name, store) -> {
            Map<String, Integer> partitions = partitionCounts(store.content().keyedSources());
            if (Set.copyOf(partitions.values()).size() <= 1) {
                return;
            }
            String problem = "store " + name + " aggregates topics with different partition counts, " + partitions
                    + ", so a key that occurs in several of them gets separate results in different tasks."
                    + " Call repartition() on the merged stream before groupByKey() or toTable()";
            if (strictness == Strictness.STRICT && !hasRun(store)) {
                throw new TopologyException(problem);
            }
            report.warning(
                    problem + ", and reset the application with --to-earliest. Ignore this if the topics share no key");
        });
    }

    private Map<String, Integer> partitionCounts(Set<String> sources) {
        Map<String, Integer> counts = new TreeMap<>();
        for (TaskSpec task : layout.tasks()) {
            Maps.filterValues(task.inputs(), sources::contains)
                    .keySet()
                    .forEach(input -> counts.merge(input.topic(), 1, Integer::sum));
        }
        return counts;
    }

    private boolean hasRun(StoreNode store) {
        return store.changelog()
                .map(changelog -> topics.names().contains(changelog.resolve(applicationId)))
                .orElseGet(() -> !topics.lastCommittedOffsets(applicationId).isEmpty());
    }
}
