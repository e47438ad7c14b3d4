package io.streamwright.runtime.topics;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_DELETE;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.Refusals;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the optional features that a cluster or its ACLs turn off, and the hazards to results. It
 * changes nothing. Confined to one thread.
 */
public final class Limitations {
    public static final String FAILOVER = "failover before the session timeout";
    public static final String DEPLOYMENT_CHECK = "checking deployments";

    private static final Logger LOG = LoggerFactory.getLogger(Limitations.class);
    private static final String PURGE = "deleting consumed and expired records";
    private static final String SETTINGS = "checking topic settings";
    private static final String MARKERS = "identifying skipped markers";
    private static final String OFFSETS_TOPIC = "__consumer_offsets";

    private final TopicCreation creation;
    private final LogAdmin topics;
    private final Set<String> visible;
    private final List<Limitation> off = new ArrayList<>();
    private final List<String> hazards = new ArrayList<>();
    private final Multimap<String, AclOperation> missingAcls = LinkedHashMultimap.create();

    private Limitations(TopicCreation creation) {
        this.creation = creation;
        this.topics = creation.topics();
        this.visible = topics.names();
    }

    /**
     * Asks the cluster. Internal topics and outputs that are missing or hidden are left to the caller.
     *
     * @param internal the settings with which the application creates each internal topic
     * @param optional the topics that the application can do without, by the feature that needs them
     */
    public static Limitations of(
            TopicCreation creation,
            String applicationId,
            Map<String, Map<String, String>> internal,
            Set<String> outputs,
            Map<String, TopicSpec> optional) {
        var found = new Limitations(creation);
        new TreeMap<>(Maps.filterKeys(internal, found.visible::contains)).forEach(found::checkInternal);
        outputs.stream()
                .filter(output -> found.visible.contains(output) && !internal.containsKey(output))
                .sorted()
                .forEach(found::checkOutput);
        new TreeMap<>(optional).forEach(found::checkOptional);
        found.checkTransactions(applicationId);
        return found;
    }

    private void checkInternal(String topic, Map<String, String> wanted) {
        String policy = wanted.getOrDefault(CLEANUP_POLICY_CONFIG, "");
        if (policy.contains(CLEANUP_POLICY_DELETE)) {
            needs(PURGE, topic, AclOperation.DELETE);
        }
        Optional<Map<String, String>> settings = topics.effectiveConfig(topic);
        if (settings.isEmpty() && needs(SETTINGS, topic, AclOperation.DESCRIBE_CONFIGS)) {
            off.add(Limitation.of(SETTINGS, "the cluster does not describe them"));
        }
        String actual = settings.orElse(Map.of()).getOrDefault(CLEANUP_POLICY_CONFIG, policy);
        if (policy.contains(CLEANUP_POLICY_COMPACT)
                && (!actual.contains(CLEANUP_POLICY_COMPACT)
                        || (actual.contains(CLEANUP_POLICY_DELETE) && !policy.contains(CLEANUP_POLICY_DELETE)))) {
            hazards.add("changelog " + topic + " has cleanup.policy=" + actual + " instead of " + policy
                    + ", so its retention deletes state that an empty disk needs. Run: streamwright topics alter "
                    + topic
                    + " --config cleanup.policy=" + policy
                    + Stream.of(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, TopicConfig.RETENTION_MS_CONFIG)
                            .filter(wanted::containsKey)
                            .map(name -> " --config " + name + "=" + wanted.get(name))
                            .collect(Collectors.joining())
                    + ". If records have expired already, restore a savepoint or reset the application");
        }
        String type = TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG;
        if ("CreateTime".equals(wanted.get(type))
                && "LogAppendTime".equals(settings.orElse(Map.of()).get(type))) {
            hazards.add("internal topic " + topic + " has " + type + "=LogAppendTime, so its records lose their event"
                    + " time. Run: streamwright topics alter " + topic + " --config " + type + "=CreateTime");
        }
    }

    private void checkOutput(String topic) {
        needs(SETTINGS, topic, AclOperation.DESCRIBE_CONFIGS);
        needs(MARKERS, topic, AclOperation.READ);
    }

    private void checkOptional(String feature, TopicSpec topic) {
        try {
            if (visible.contains(topic.name())) {
                needs(feature, topic.name(), AclOperation.READ, AclOperation.WRITE);
            } else {
                creation.firstAccepted(topic, true, topics::checkCreation);
            }
        } catch (AuthorizationException denied) {
            lacks(feature, topic.name(), List.of(AclOperation.CREATE, AclOperation.READ, AclOperation.WRITE));
        } catch (TopicExistsException createdMeanwhile) {
            needs(feature, topic.name(), AclOperation.READ, AclOperation.WRITE);
        } catch (ApiException refused) {
            Refusals.throwIfOutage(refused);
            off.add(Limitation.of(feature, Causes.message(refused)));
        }
    }

    private void checkTransactions(String applicationId) {
        try {
            if (!topics.describesTransactions(applicationId + "-0_0")) {
                off.add(Limitation.of(
                        MARKERS + " and ending the transactions of failed instances early",
                        "the cluster does not describe transactions"));
            }
            checkOffsets();
        } catch (AuthorizationException required) {
            LOG.debug("the application's transactional ids are denied, which its first task reports", required);
        }
    }

    private void checkOffsets() {
        List<AclOperation> denied = Refusals.denied(topics, OFFSETS_TOPIC, AclOperation.DESCRIBE);
        if (!denied.isEmpty()) {
            missingAcls.putAll(OFFSETS_TOPIC, denied);
            hazards.add("grant DESCRIBE on " + OFFSETS_TOPIC + ", which reveals no offsets. Without it, input can count"
                    + " twice on brokers of Kafka 4.3.0 and 4.4.0, because a transaction marker that they skip there"
                    + " goes unnoticed. On any broker, aborts and slow commits cause denials in the audit log."
                    + " See docs/operate/kafka.md#skipped-markers");
        }
    }

    /** Notes the operations that are denied, and returns whether there are none. */
    private boolean needs(String feature, String topic, AclOperation... operations) {
        List<AclOperation> denied = Refusals.denied(topics, topic, operations);
        if (!denied.isEmpty()) {
            lacks(feature, topic, denied);
        }
        return denied.isEmpty();
    }

    private void lacks(String feature, String topic, List<AclOperation> denied) {
        off.add(new Limitation(feature, "needs " + Joiner.on(", ").join(denied) + " on", Optional.of(topic)));
        missingAcls.putAll(topic, denied);
    }

    /** Returns the denied operations by topic, for features and hazards alike. */
    public Multimap<String, AclOperation> missingAcls() {
        return ImmutableMultimap.copyOf(missingAcls);
    }

    /** Returns a sentence with its remedy for each setting or missing ACL that can make results wrong. */
    public List<String> hazards() {
        return List.copyOf(hazards);
    }

    /** Returns each feature that is off, with its reason. */
    public List<String> summary() {
        return Multimaps.index(off, one -> one.feature() + " (" + one.reason()).asMap().entrySet().stream()
                .map(alike -> alike.getKey()
                        + alike.getValue().stream()
                                .flatMap(one -> one.topic().stream())
                                .map(topic -> " " + topic)
                                .collect(Collectors.joining(","))
                        + ")")
                .toList();
    }

    /** Logs one line for all that is off, and one for each hazard. */
    public void log() {
        if (!off.isEmpty()) {
            LOG.warn("optional features are off: {}", String.join("; ", summary()));
        }
        hazards.forEach(LOG::warn);
    }

    /**
     * A feature that is off.
     *
     * @param topic the topic on which ACLs would turn it on; empty if no ACL would
     */
    private record Limitation(String feature, String reason, Optional<String> topic) {
        static Limitation of(String feature, String reason) {
            return new Limitation(feature, reason, Optional.empty());
        }
    }
}
