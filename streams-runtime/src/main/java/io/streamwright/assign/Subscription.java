package io.streamwright.assign;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The source topics, source patterns and internal topics of an application, whose partition counts determine its tasks.
 * Immutable.
 */
public final class Subscription {
    /**
     * The name suffix of the topic in which an application records its stores, to detect incompatible topology changes
     * at the next start. Reset tools, including Kafka's, treat it as an internal topic.
     */
    public static final String DEPLOYMENT_TOPIC_SUFFIX = "-streamwright-deployment-changelog";

    /** The name suffix of the topic that lists the records that were replayed as copies in the input. It outlasts resets, as those do. */
    public static final String REPLAY_TOPIC_SUFFIX = "-streamwright-replayed";

    /** The name suffix of the topic through which dead letters return to their tasks. */
    public static final String REPLAYS_TOPIC_SUFFIX = "-streamwright-replays-changelog";

    /** The name suffix of the short-lived topics on which commands try their changes. */
    public static final String TRIAL_TOPIC_SUFFIX = "-streamwright-trial";

    /** The name suffix of the topic through which instances watch each other. It holds no state, so resets and savepoints ignore it. */
    public static final String HEARTBEAT_TOPIC_SUFFIX = "-streamwright-heartbeats";

    /**
     * The name prefix of Streamwright's own topics, such as those in which a {@code TopicWriter} saves its progress.
     * Source patterns never match them.
     */
    private static final String RESERVED_PREFIX = "__streamwright-";

    private final Set<String> namedTopics = new LinkedHashSet<>();
    private final Set<String> internalTopics = new LinkedHashSet<>();
    private final List<Pattern> patterns = new ArrayList<>();

    public Subscription(Blueprint topology, String applicationId) {
        for (SourceNode source : topology.sources()) {
            source.topics().forEach(topic -> add(topic, applicationId));
            source.pattern().ifPresent(patterns::add);
        }
        topology.stores().values().stream()
                .filter(store -> !store.processors().isEmpty())
                .flatMap(store -> store.changelog().stream())
                .forEach(topic -> add(topic, applicationId));
    }

    private void add(TopicRef topic, String applicationId) {
        (topic.internal() ? internalTopics : namedTopics).add(topic.resolve(applicationId));
    }

    /** Returns the topics that sources name, except internal ones. */
    public Set<String> namedTopics() {
        return Set.copyOf(namedTopics);
    }

    public List<Pattern> patterns() {
        return List.copyOf(patterns);
    }

    /** Returns the topics that match a source pattern now, except the application's internal topics and the library's own. */
    public Set<String> matching(LogAdmin topics) {
        if (patterns.isEmpty()) {
            return Set.of();
        }
        return topics.names().stream()
                .filter(name -> !internalTopics.contains(name)
                        && !name.endsWith(DEPLOYMENT_TOPIC_SUFFIX)
                        && !name.endsWith(REPLAY_TOPIC_SUFFIX)
                        && !name.endsWith(REPLAYS_TOPIC_SUFFIX)
                        && !name.endsWith(TRIAL_TOPIC_SUFFIX)
                        && !name.endsWith(HEARTBEAT_TOPIC_SUFFIX)
                        && !name.startsWith(RESERVED_PREFIX))
                .filter(name -> patterns.stream()
                        .anyMatch(pattern -> pattern.matcher(name).matches()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the names of all the application's source, repartition and changelog topics.
     *
     * @param matching the topics that currently match a source pattern, which are included in the result
     */
    public Set<String> topicsWith(Set<String> matching) {
        return ImmutableSet.copyOf(Iterables.concat(namedTopics, matching, internalTopics));
    }
}
