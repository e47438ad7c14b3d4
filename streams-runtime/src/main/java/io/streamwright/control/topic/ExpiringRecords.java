package io.streamwright.control.topic;

import io.streamwright.assign.Subscription;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.topology.ShadowTopics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/** Finds the topics whose retention deletes what the engine has recorded for good, as when they were created by hand. */
public final class ExpiringRecords {
    private static final String UNLIMITED = "-1";

    private ExpiringRecords() {}

    /** Returns a sentence with its remedy for each such topic of an application. */
    public static List<String> findings(LogAdmin topics, String applicationId) {
        Set<String> listed = topics.names();
        return Stream.of(
                        DeploymentTopic.nameFor(applicationId),
                        new ShadowTopics(applicationId).mark(),
                        applicationId + Subscription.REPLAYS_TOPIC_SUFFIX)
                .filter(listed::contains)
                .flatMap(topic -> finding(topics, topic, applicationId).stream())
                .toList();
    }

    /** Returns a sentence with its remedy if the settings of an application's deployment topic are hidden. */
    public static Optional<String> doubt(LogAdmin topics, String applicationId) {
        return Optional.of(DeploymentTopic.nameFor(applicationId))
                .filter(topic -> topics.names().contains(topic)
                        && topics.effectiveConfig(topic).isEmpty())
                .map(topic -> "topic " + topic
                        + " cannot be checked without DESCRIBE_CONFIGS. If it was created by hand, make sure that it has cleanup.policy=compact, or application "
                        + applicationId + " will forget the switch");
    }

    private static Optional<String> finding(LogAdmin topics, String topic, String applicationId) {
        String finding = "retention deletes the records of topic " + topic + ", so application " + applicationId
                + " forgets its switches, deployments or replays. Run: streamwright topics alter " + topic
                + " --config cleanup.policy=compact";
        Optional<Map<String, String>> settings = topics.effectiveConfig(topic);
        if (settings.isPresent()) {
            return expires(topics, topic, settings.get()) ? Optional.of(finding) : Optional.empty();
        }
        // Compaction does not move the start offset.
        return topics.startOffsets(Set.of(new TopicPartition(topic, 0))).containsValue(0L)
                ? Optional.empty()
                : Optional.of(finding + ". Then grant DESCRIBE_CONFIGS on it, so that this can be checked");
    }

    private static boolean expires(LogAdmin topics, String topic, Map<String, String> settings) {
        boolean deletes = Optional.ofNullable(settings.get(TopicConfig.CLEANUP_POLICY_CONFIG))
                .map(policy -> policy.contains(TopicConfig.CLEANUP_POLICY_DELETE))
                .orElseGet(() -> topics.tombstoneRetentionMs(topic).isEmpty());
        return deletes
                && Stream.of(TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG)
                        .anyMatch(limit ->
                                !settings.getOrDefault(limit, UNLIMITED).equals(UNLIMITED));
    }
}
