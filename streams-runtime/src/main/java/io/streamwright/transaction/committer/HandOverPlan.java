package io.streamwright.transaction.committer;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.streamwright.processor.TaskId;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Which repartition topics are handed over in memory, and in which stage of a {@link StagedGathering} each task seals its
 * transaction: a reader after its writers.
 *
 * @param stageBySubTopology omits those in stage 0
 */
public record HandOverPlan(Set<String> topics, Map<Integer, Integer> stageBySubTopology) {
    /** Plans for the given readers. Where sub-topologies feed each other, the way back goes through the topic. */
    public static HandOverPlan of(Blueprint topology, Predicate<SubTopology> takesOffers, String applicationId) {
        var planner = new Planner(topology, takesOffers);
        Lists.reverse(topology.subTopologies()).forEach(planner::stageOf);
        return new HandOverPlan(
                planner.offered.stream()
                        .map(topic -> topic.resolve(applicationId))
                        .collect(Collectors.toUnmodifiableSet()),
                Map.copyOf(Maps.filterValues(planner.stages, stage -> stage > 0)));
    }

    int stages() {
        return 1 + stageBySubTopology.values().stream().reduce(0, Math::max);
    }

    public int stageOf(TaskId task) {
        return stageBySubTopology.getOrDefault(task.subtopology(), 0);
    }

    private static final class Planner {
        private static final int VISITING = -1;

        private final Predicate<SubTopology> takesOffers;
        private final ListMultimap<TopicRef, SubTopology> writers = ArrayListMultimap.create();
        private final Map<Integer, Integer> stages = new HashMap<>();
        private final Set<TopicRef> offered = new HashSet<>();

        Planner(Blueprint topology, Predicate<SubTopology> takesOffers) {
            this.takesOffers = takesOffers;
            for (SubTopology part : topology.subTopologies()) {
                part.outputs().stream().filter(TopicRef::internal).forEach(topic -> writers.put(topic, part));
            }
        }

        int stageOf(SubTopology reader) {
            Integer known = stages.putIfAbsent(reader.id(), VISITING);
            if (known != null) {
                return known;
            }
            int stage = 0;
            if (takesOffers.test(reader)) {
                for (SourceNode source : reader.sources()) {
                    stage = source.topics().stream()
                            .mapToInt(this::firstStageToRead)
                            .reduce(stage, Math::max);
                }
            }
            stages.put(reader.id(), stage);
            return stage;
        }

        private int firstStageToRead(TopicRef topic) {
            int stage = 1 + writers.get(topic).stream().mapToInt(this::stageOf).reduce(VISITING, Math::max);
            if (stage > 0) {
                offered.add(topic);
            }
            return stage;
        }
    }
}
