package io.streamwright.log.client;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.DELETE_RETENTION_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_BYTES_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.RETENTION_MS_CONFIG;
import static org.apache.kafka.common.config.TopicConfig.SEGMENT_BYTES_CONFIG;

import io.streamwright.log.TopicSpec;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * Creates Streamwright's own topics under the cluster's policy.
 *
 * <p>A topic gets the wanted settings if the cluster accepts them. Otherwise, those that are only preferences give way
 * to the user's, with which Kafka Streams would create it. Compaction never gives way, nor does a changelog's retention.
 *
 * @param common the user's {@code topic.} settings, without the prefix
 */
public record TopicCreation(LogAdmin topics, Map<String, String> common) {
    /** The {@code delete.retention.ms} of a topic that is to keep its tombstones and records as long as the cluster allows. */
    public static final String LONGEST_RETENTION_MS =
            Long.toString(ChronoUnit.CENTURIES.getDuration().toMillis());

    private static final String YEAR_MS =
            Long.toString(ChronoUnit.YEARS.getDuration().toMillis());

    /**
     * Returns the topic as the cluster would accept it, and changes nothing.
     *
     * @throws TopicExistsException if it exists; brokers then do not apply their policy
     */
    public TopicSpec accepted(TopicSpec wanted) {
        return firstAccepted(wanted, false, topics::checkCreation);
    }

    /** Creates a topic unless it exists, and returns whether it was created. An existing topic needs no CREATE ACL. */
    public boolean createIfMissing(TopicSpec wanted) {
        return !topics.names().contains(wanted.name()) && create(wanted);
    }

    /** Creates a topic that was found missing. Returns false if another client was faster. */
    public boolean create(TopicSpec wanted) {
        try {
            firstAccepted(wanted, false, topics::create);
            return true;
        } catch (TopicExistsException createdMeanwhile) {
            return false;
        }
    }

    /**
     * Creates topics that were found missing, with one request unless the cluster refuses their settings.
     *
     * @param created is told of each, except those that another client has created meanwhile
     */
    public void createAll(List<TopicSpec> wanted, Consumer<TopicSpec> created) {
        Map<String, RuntimeException> failures = wanted.isEmpty() ? Map.of() : topics.createAll(wanted);
        wanted.stream().filter(topic -> !failures.containsKey(topic.name())).forEach(created);
        for (TopicSpec topic : wanted) {
            RuntimeException failure = failures.get(topic.name());
            if (failure instanceof ApiException refusal && Refusals.isOfSettings(refusal)) {
                if (create(topic)) {
                    created.accept(topic);
                }
            } else if (failure != null && !(failure instanceof TopicExistsException)) {
                throw failure;
            }
        }
    }

    /**
     * Repeats a request that creates or validates a topic with each choice of settings, until one is accepted.
     *
     * @param isDisposable whether any retention will do
     */
    public TopicSpec firstAccepted(TopicSpec wanted, boolean isDisposable, Consumer<TopicSpec> request) {
        List<ApiException> refusals = new ArrayList<>();
        for (Map<String, String> settings : alternatives(wanted.config(), isDisposable)) {
            var topic = new TopicSpec(wanted.name(), wanted.partitions(), settings);
            try {
                request.accept(topic);
                return topic;
            } catch (ApiException failure) {
                // The embedded log has no policy: what it rejects is a mistake.
                if (!Refusals.isOfSettings(failure)
                        || (!topics.areMadeByOthers() && !(failure instanceof PolicyViolationException))) {
                    throw failure;
                }
                refusals.add(failure);
            }
        }
        String message = "the cluster refuses topic " + wanted.name() + " with partitions=" + wanted.partitions()
                + " and "
                + new TreeMap<>(wanted.config()) + ": "
                + refusals.stream().map(Throwable::getMessage).distinct().collect(Collectors.joining("; "))
                + ". Give the settings that it requires with the prefix \"topic.\"";
        ApiException first = refusals.getFirst();
        throw first instanceof InvalidConfigurationException
                ? new InvalidConfigurationException(message, first)
                : new PolicyViolationException(message, first);
    }

    /** Returns the settings to try, each with one more preference given up. */
    private Set<Map<String, String>> alternatives(Map<String, String> wanted, boolean isDisposable) {
        Set<Map<String, String>> alternatives = new LinkedHashSet<>(List.of(wanted));
        Map<String, String> settings = new HashMap<>(wanted);
        settings.replace(MESSAGE_TIMESTAMP_TYPE_CONFIG, "LogAppendTime", "CreateTime");
        common.forEach((name, value) -> {
            if (!name.equals(CLEANUP_POLICY_CONFIG) && !name.endsWith(".compaction.lag.ms")) {
                settings.putIfAbsent(name, value);
            }
        });
        alternatives.add(Map.copyOf(settings));
        boolean isLongest = LONGEST_RETENTION_MS.equals(wanted.get(DELETE_RETENTION_MS_CONFIG));
        boolean needsRetention =
                !isLongest && wanted.getOrDefault(CLEANUP_POLICY_CONFIG, "").contains("compact");
        for (String name : needsRetention
                ? List.of(RETENTION_BYTES_CONFIG)
                : List.of(RETENTION_BYTES_CONFIG, RETENTION_MS_CONFIG)) {
            settings.computeIfPresent(name, common::getOrDefault);
            alternatives.add(Map.copyOf(settings));
        }
        if (!common.containsKey(RETENTION_MS_CONFIG) && isDisposable) {
            settings.remove(RETENTION_MS_CONFIG);
            alternatives.add(Map.copyOf(settings));
        }
        Set<Map<String, String>> all = new LinkedHashSet<>();
        for (Map<String, String> alternative : alternatives) {
            Map<String, String> anySegments = new HashMap<>(alternative);
            anySegments.compute(SEGMENT_BYTES_CONFIG, (name, _) -> common.get(name));
            for (Map<String, String> each : List.of(alternative, anySegments)) {
                all.add(each);
                if (isLongest) {
                    all.addAll(withShorterTombstoneRetentions(each));
                }
            }
        }
        return all;
    }

    /** Clusters do not tell their limit. So this returns the settings with a year, with the user's value, and with none. */
    private List<Map<String, String>> withShorterTombstoneRetentions(Map<String, String> settings) {
        return Stream.of(YEAR_MS, common.get(DELETE_RETENTION_MS_CONFIG), null)
                .map(value -> {
                    Map<String, String> shorter = new HashMap<>(settings);
                    shorter.compute(DELETE_RETENTION_MS_CONFIG, (_, _) -> value);
                    return shorter;
                })
                .toList();
    }
}
