package io.streamwright.assign;

import io.streamwright.errors.TopologyException;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Resolves the topics of source nodes. */
final class SourceTopics {
    private SourceTopics() {}

    /** Returns the topics that a source names or, with a pattern, those that match it now. */
    static List<TopicRef> of(SourceNode source, TopicCatalog topics) {
        return source.pattern()
                .map(pattern -> topics.names().stream()
                        .filter(name -> pattern.matcher(name).matches())
                        .sorted()
                        .map(TopicRef::external)
                        .toList())
                .orElse(source.topics());
    }

    /**
     * Throws if a topic matches the patterns of two sources. The group has one offset for each partition, so their tasks would
     * overwrite each other's progress; within one task, only one of the sources would get the records.
     */
    static void requireDisjointPatterns(List<SubTopology> parts, TopicCatalog topics) {
        Map<String, Pattern> matchedBy = new HashMap<>();
        for (SubTopology part : parts) {
            for (SourceNode source : part.sources()) {
                source.pattern().ifPresent(pattern -> {
                    for (TopicRef topic : of(source, topics)) {
                        Pattern other = matchedBy.put(topic.name(), pattern);
                        if (other != null) {
                            throw new TopologyException(
                                    "topic " + topic.name() + " matches both source patterns " + other + " and "
                                            + pattern + ": a topic has one source, so narrow one of the patterns");
                        }
                    }
                });
            }
        }
    }
}
