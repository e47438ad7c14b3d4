package io.streamwright.runtime;

import io.streamwright.assign.TaskSpec;
import io.streamwright.change.correct.StaleKey;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.log.client.CommitterIds;
import io.streamwright.loop.Loops;
import io.streamwright.migration.LedgerTopic;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.transaction.committer.CommitterResources;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the skipped markers for which no writer is left.
 *
 * <p>A writer settles its transactional id before it uses it again. Some ids are not used again soon, or ever: that of a command, of a
 * task that the topology has lost, or of a committer after a change of {@code transaction.scope}. <b>Rule: each instance watches all
 * partitions that the application writes, and writes the markers that the application's ended transactions lack.</b> That opens and
 * fences no id, so it does not matter whether the writer still runs.
 *
 * <p>That takes about 10 s, and needs READ on the topic, or on {@code __consumer_offsets} for offsets. Without ALTER on the cluster, the
 * instance logs the command that repairs the partition.
 */
final class MarkerSweeps {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerSweeps.class);
    private static final long INTERVAL_MS = 5_000;

    private MarkerSweeps() {}

    /**
     * Starts the sweeps, if the log can skip markers.
     *
     * @param written the topics that the tasks of this or an earlier version write
     */
    static void start(
            CommitterResources resources, List<TaskSpec> tasks, Set<String> written, boolean isShadow, Loops loops) {
        String applicationId = resources.settings().applicationId();
        Set<String> topics = new HashSet<>(written);
        topics.add(DeploymentTopic.nameFor(applicationId));
        topics.add(LedgerTopic.of(applicationId).topic());
        topics.add(new ReplayTopic(applicationId).name());
        topics.add(StaleKey.topicOf(applicationId));
        if (isShadow) {
            topics.add(new ShadowTopics(applicationId).mark());
        }
        resources
                .support()
                .markerSweep(
                        idsOf(applicationId, tasks),
                        topics,
                        resources.membership().groupId())
                .ifPresent(sweep -> loops.repeat("markers", INTERVAL_MS, resources.clock(), () -> run(sweep)));
    }

    /**
     * Selects the ids whose coordinator can be trusted to have the outcome of a transaction that hangs. Another producer may have gone
     * on to its next one. So may a present task, which checks only its own topics, if an earlier version gave its number to another.
     */
    static Predicate<String> idsOf(String applicationId, List<TaskSpec> tasks) {
        Set<String> ofTasks =
                tasks.stream().map(task -> applicationId + "-" + task.id()).collect(Collectors.toSet());
        Set<String> named = Set.of(
                CommitterIds.ofCommands(applicationId),
                DeploymentTopic.nameFor(applicationId),
                new ShadowTopics(applicationId).mark());
        Pattern numbered = Pattern.compile(
                Pattern.quote(applicationId) + "-[0-9]+_[0-9]+|" + CommitterIds.patternOf(applicationId));
        return id -> named.contains(id) || (numbered.matcher(id).matches() && !ofTasks.contains(id));
    }

    private static void run(Runnable sweep) {
        try {
            sweep.run();
        } catch (RuntimeException e) { // while a broker is down, the admin client also throws other than KafkaException
            LOG.debug("cannot look for skipped markers", e);
        }
    }
}
