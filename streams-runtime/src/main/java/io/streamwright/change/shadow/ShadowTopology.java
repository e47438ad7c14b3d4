package io.streamwright.change.shadow;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.Subscription;
import io.streamwright.control.RecordedTopics;
import io.streamwright.control.topic.DeploymentTopic;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.DelaysRecords;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;

/**
 * Adapts a topology to run as a shadow. An output that the topology also reads is replaced by its copy, at both ends. Other outputs keep
 * their names here, and are redirected by the tasks.
 */
public final class ShadowTopology {
    private final Blueprint declared;
    private final ShadowTopics names;
    private final String original;
    private final Set<String> intermediate;

    private ShadowTopology(Blueprint declared, ShadowTopics names, String original) {
        this.declared = declared;
        this.names = names;
        this.original = original;
        this.intermediate = declared.sinks().stream()
                .flatMap(sink -> sink.topic().stream())
                .filter(topic ->
                        !topic.internal() && declared.sources().stream().anyMatch(source -> source.reads(topic)))
                .map(TopicRef::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the topology to run, which is the declared one unless the settings are those of a shadow.
     *
     * @throws ConfigException if the shadow would have effects outside its own topics
     */
    public static Blueprint of(Blueprint declared, StreamsConfig config) {
        return ShadowTopics.of(config)
                .map(names -> {
                    var shadow = new ShadowTopology(declared, names, config.getString(StreamsConfig.SHADOW_OF_CONFIG));
                    shadow.checkNames(config);
                    if (!config.getBoolean(StreamsConfig.SHADOW_CALLS_ENABLED_CONFIG)) {
                        declared.parts().forEach(ShadowTopology::refuseCalls);
                    }
                    return shadow.adapted();
                })
                .orElse(declared);
    }

    private void checkNames(StreamsConfig config) {
        Set<String> own = internalTopics(names.id());
        if (original.equals(names.id()) || !Collections.disjoint(own, internalTopics(original))) {
            throw new ConfigException("shadow " + names.id() + " would share its group or internal topics with "
                    + original + ". Give it another application.id, such as shadow-" + original);
        }
        Iterables.concat(
                        own,
                        ShadowTopics.writtenFor(declared, config),
                        RecordedTopics.outputsIn(config),
                        List.of(
                                names.mark(),
                                DeploymentTopic.nameFor(names.id()),
                                names.id() + Subscription.HEARTBEAT_TOPIC_SUFFIX))
                .forEach(topic -> requireUnmatched(declared, topic));
    }

    /** The original is taken to have the same patterns, and may be on a library that knows nothing of shadows. */
    static void requireUnmatched(Blueprint topology, String ownTopic) {
        for (SourceNode source : topology.sources()) {
            if (source.matches(ownTopic)) {
                throw new ConfigException(
                        "the original would read the shadow's topic " + ownTopic + ", which matches the source pattern "
                                + source.pattern().orElseThrow()
                                + ". Give the shadow another application.id, or narrow the pattern in both");
            }
        }
    }

    private static void refuseCalls(SubTopology part) {
        for (ProcessorNode node : Iterables.filter(part.nodes(), ProcessorNode.class)) {
            if (node.work().delay().equals(Optional.of(DelaysRecords.Cause.CALL))) {
                throw new ConfigException("a shadow would repeat the calls of " + part.label(node.name())
                        + ", with other idempotency keys. If that does no harm, set "
                        + StreamsConfig.SHADOW_CALLS_ENABLED_CONFIG + "=true");
            }
        }
    }

    private Set<String> internalTopics(String applicationId) {
        var subscription = new Subscription(declared, applicationId);
        return new TreeSet<>(Sets.difference(subscription.topicsWith(Set.of()), subscription.namedTopics()));
    }

    private Blueprint adapted() {
        return new Blueprint(
                Lists.transform(declared.subTopologies(), this::adaptPart),
                Lists.transform(declared.globals(), this::adaptPart),
                Maps.transformValues(
                        declared.stores(),
                        store -> new StoreNode(
                                store.builder(),
                                store.processors(),
                                store.sourceAsChangelog().map(this::adaptTopic),
                                store.restoredThrough(),
                                store.content())),
                declared.repartitionTopics(),
                Lists.transform(
                        declared.copartitioned(),
                        group -> ImmutableSet.copyOf(Iterables.transform(group, this::adaptName))),
                declared.tables(),
                declared.keyLookups());
    }

    private SubTopology adaptPart(SubTopology part) {
        return new SubTopology(
                part.id(),
                Lists.transform(part.nodes(), this::adaptNode),
                part.stores(),
                part.callSites(),
                part.tableJoins());
    }

    private TopologyNode adaptNode(TopologyNode node) {
        if (node instanceof SourceNode source) {
            return new SourceNode(
                    source.name(),
                    Lists.transform(source.topics(), this::adaptTopic),
                    source.pattern().map(this::adaptPattern),
                    source.keyDeserializer(),
                    source.valueDeserializer(),
                    source.timestampExtractor(),
                    source.offsetReset());
        }
        if (node instanceof SinkNode sink && sink.target() instanceof SinkNode.FixedTopic fixed) {
            return new SinkNode(
                    sink.name(),
                    sink.parents(),
                    new SinkNode.FixedTopic(adaptTopic(fixed.topic())),
                    sink.keySerializer(),
                    sink.valueSerializer(),
                    sink.partitioner(),
                    sink.serdes());
        }
        return node;
    }

    private TopicRef adaptTopic(TopicRef topic) {
        return topic.internal() ? topic : TopicRef.external(adaptName(topic.name()));
    }

    private String adaptName(String topic) {
        return intermediate.contains(topic) ? names.copyOf(topic) : topic;
    }

    /** The result also leaves out the original's internal topics, as the original does. */
    private Pattern adaptPattern(Pattern pattern) {
        Set<String> excluded =
                Sets.filter(Sets.union(intermediate, internalTopics(original)), pattern.asMatchPredicate()::test);
        if (excluded.isEmpty()) {
            return pattern;
        }
        var text = new StringBuilder();
        Sets.intersection(intermediate, excluded)
                .forEach(
                        topic -> text.append(Pattern.quote(names.copyOf(topic))).append('|'));
        excluded.forEach(
                topic -> text.append("(?!").append(Pattern.quote(topic)).append("$)"));
        String given = (pattern.flags() & Pattern.LITERAL) == 0 ? pattern.pattern() : Pattern.quote(pattern.pattern());
        String endOfComment = (pattern.flags() & Pattern.COMMENTS) == 0 ? "" : "\n";
        return Pattern.compile(text + "(?:" + given + endOfComment + ")", pattern.flags() & ~Pattern.LITERAL);
    }
}
