package io.streamwright.assign;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.AssignmentConfigs;
import io.streamwright.topology.Blueprint;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The effects of settings on the default assignor. There are six stateful tasks, and the first three are in rack a. */
final class AssignmentSettingsTest {
    private static final int TASKS = 6;
    private static final long CHANGELOG_END = 50_000;

    private final Map<String, Object> settings =
            new HashMap<>(Map.of("application.id", "app", "bootstrap.servers", "memory:unused"));

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void maxWarmupReplicas_limitsTheReplicasOfANewInstance(int replicas) {
        settings.put("max.warmup.replicas", replicas);

        assertThat(placeWithANewInstance().standby("new")).hasSize(replicas);
    }

    @ParameterizedTest
    @CsvSource({"49999, 0", "50000, 3"})
    void acceptableRecoveryLag_decidesWhetherTasksMoveAtOnce(long lag, int moved) {
        settings.put("acceptable.recovery.lag", lag);

        assertThat(placeWithANewInstance().active("new")).hasSize(moved);
    }

    @Test
    void probingRebalanceInterval_setsTheTimeOfTheNextRebalance() {
        Duration interval = Duration.ofDays(3);
        settings.put("probing.rebalance.interval.ms", interval.toMillis());
        Instant before = Instant.ofEpochMilli(System.currentTimeMillis());

        Instant next = placeWithANewInstance().askAgain().orElseThrow();

        assertThat(next).isBetween(before.plus(interval), Instant.now().plus(interval));
    }

    @Test
    void rackAwareTags_keepStandbysOutOfTheZoneOfTheirTask() {
        settings.putAll(
                Map.of("num.standby.replicas", 1, "rack.aware.assignment.tags", "zone", "client.tag.zone", "a"));

        Placement placed = place(Map.of(
                "a1", member(1, "a", tasks(0, 2)),
                "a2", member(2, "a", tasks(2, 4)),
                "b", member(3, "b", tasks(4, 6))));

        assertThat(placed.standby("b")).isEqualTo(tasks(0, 4));
    }

    @ParameterizedTest
    @CsvSource({
        "none, 10, 1, false",
        "min_traffic, 10, 1, true",
        "min_traffic, 0, 1, false",
        "min_traffic, 10, 99, false"
    })
    void rackAwareStrategy_movesTasksToTheirRackIfThatCostsLess(
            String strategy, int trafficCost, int nonOverlapCost, boolean moves) {
        settings.putAll(Map.of(
                "acceptable.recovery.lag", CHANGELOG_END,
                "rack.aware.assignment.strategy", strategy,
                "rack.aware.assignment.traffic_cost", trafficCost,
                "rack.aware.assignment.non_overlap_cost", nonOverlapCost));

        Placement placed = place(Map.of("a", member(1, "a", tasks(3, 6)), "b", member(2, "b", tasks(0, 3))));

        assertThat(placed.active("a")).isEqualTo(moves ? tasks(0, 3) : tasks(3, 6));
    }

    private Placement placeWithANewInstance() {
        return place(Map.of("old", member(1, "a", tasks(0, TASKS)), "new", member(2, "a", Set.of())));
    }

    private Placement place(Map<String, MemberState> members) {
        var builder = new StreamsBuilder();
        builder.stream("in").groupByKey().count();
        Blueprint blueprint = builder.build().blueprint();
        TaskLayout layout = LayoutResolver.resolve(blueprint, "app", new Input(), new InternalTopicSettings(Map.of()));
        var config = new StreamsConfig(settings);
        return new AssignorPlacement(
                        AssignorPlacement.assignor(config),
                        AssignmentConfigs.of(config),
                        () -> TaskInfos.of(
                                blueprint,
                                "app",
                                layout.tasks(),
                                partition -> Optional.of(Set.of(partition.partition() < TASKS / 2 ? "a" : "b"))),
                        (changelogs, sources) -> Maps.toMap(changelogs, any -> CHANGELOG_END),
                        changelogs -> Map.of())
                .place(members);
    }

    private static MemberState member(int number, String rack, Set<TaskId> held) {
        var instance = new Instance(new UUID(0, number), 1, "", rack, Map.of("zone", rack), "", "");
        return new MemberState(instance, 1, held, Map.of(), "", Readiness.READY);
    }

    private static Set<TaskId> tasks(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(partition -> new TaskId(0, partition))
                .collect(Collectors.toSet());
    }

    private static final class Input implements TopicCatalog {
        @Override
        public Set<String> names() {
            return Set.of("in");
        }

        @Override
        public OptionalInt partitionCount(String topic) {
            return topic.equals("in") ? OptionalInt.of(TASKS) : OptionalInt.empty();
        }
    }
}
