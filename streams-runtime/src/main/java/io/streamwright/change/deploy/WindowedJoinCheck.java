package io.streamwright.change.deploy;

import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.change.deploy.AcceptedChanges.Kind;
import io.streamwright.errors.TopologyException;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Refuses a topology in which equal windowed keys must meet, but are in different tasks.
 *
 * <p><b>Rule: the records that an operator gets and those that it {@linkplain Blueprint#keyLookups looks up by their keys} must have the same
 * {@link WindowPlacement}.</b> The results of a windowed aggregation are placed without their window, whereas a repartition hashes the whole key. To place
 * such a topic differently would separate the stores behind it from their state.
 */
final class WindowedJoinCheck {
    private final Declaration declared;

    WindowedJoinCheck(Declaration declared) {
        this.declared = declared;
    }

    void verify() {
        List<String> operators = new ArrayList<>();
        Set<String> topics = new TreeSet<>();
        for (SubTopology part : declared.topology().subTopologies()) {
            for (TopologyNode node : part.nodes()) {
                // The operators behind the first one inherit its conflict.
                if (topics.addAll(misplacedAt(node))) {
                    operators.add(part.label(node.name()));
                }
            }
        }
        if (!topics.isEmpty()) {
            throw new TopologyException("operators " + operators + " would miss most matches of windowed keys: topics "
                    + topics + " hash the window too, but other records are where their keys belong without it, as"
                    + " the results of a windowed aggregation are. Write the records of those topics with to() and a"
                    + " serde of WindowedSerdes instead, to a topic with as many partitions as the windows have, and"
                    + " read them from there. Or call repartition() on the other records too. For a foreign-key join, give"
                    + " TableJoined a partitioner that hashes the key without its window. If the application has run"
                    + " before, then reset it with --to-earliest. To continue with the misses, or if the two sides share no key, list "
                    + topics.stream().map(Kind.MISPLACED::entryFor).collect(Collectors.joining(","))
                    + " in " + StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG);
        }
    }

    private Set<String> misplacedAt(TopologyNode node) {
        WindowPlacements placements = declared.placements();
        return Sets.filter(
                placements.before(node).conflictsWith(placements.lookedUpBy(node)),
                topic -> !declared.accepted().has(Kind.MISPLACED, topic));
    }
}
