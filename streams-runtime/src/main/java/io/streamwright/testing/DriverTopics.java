package io.streamwright.testing;

import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The topics and source patterns of a topology. */
final class DriverTopics {
    private final String internalPrefix;
    private final Set<String> named;
    private final Set<String> read;
    private final Set<String> written;
    private final List<Pattern> patterns;

    DriverTopics(Blueprint blueprint, String applicationId) {
        internalPrefix = applicationId + "-";
        List<SourceNode> sources = blueprint.sources();
        Stream<String> placeholders = sources.stream()
                .flatMap(source -> source.pattern().stream()
                        .flatMap(pattern ->
                                Stream.of(DriverTopology.placeholderOf(source)).filter(pattern.asMatchPredicate())));
        named = Stream.concat(
                        placeholders,
                        topics(sources).filter(topic -> !topic.internal()).map(TopicRef::name))
                .collect(Collectors.toUnmodifiableSet());
        read = topics(sources).map(topic -> topic.resolve(applicationId)).collect(Collectors.toUnmodifiableSet());
        written = blueprint.subTopologies().stream()
                .flatMap(part -> part.outputs().stream())
                .map(TopicRef::name)
                .collect(Collectors.toUnmodifiableSet());
        patterns = sources.stream()
                .map(SourceNode::pattern)
                .flatMap(Optional::stream)
                .toList();
    }

    private static Stream<TopicRef> topics(List<SourceNode> sources) {
        return sources.stream().flatMap(source -> source.topics().stream());
    }

    /** Returns the topics that must exist before the topology runs. */
    Set<String> named() {
        return named;
    }

    /** Returns whether the name is that of a source topic or matches a source pattern. */
    boolean isRead(String topic) {
        if (topic.startsWith(internalPrefix) && topic.endsWith("-changelog")) {
            return read.contains(topic);
        }
        return read.contains(topic)
                || patterns.stream().anyMatch(pattern -> pattern.matcher(topic).matches());
    }

    /** Returns whether every source pattern matches an existing topic. */
    boolean isComplete(Set<String> existing) {
        return patterns.stream()
                .allMatch(pattern -> existing.stream()
                        .anyMatch(topic -> pattern.matcher(topic).matches()));
    }

    /** Returns whether the topology names a topic, rather than computing it from a record. */
    boolean isKnown(String topic) {
        return isRead(topic) || written.contains(topic) || topic.startsWith(internalPrefix);
    }
}
