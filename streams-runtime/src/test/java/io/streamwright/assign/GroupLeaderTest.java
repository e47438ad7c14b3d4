package io.streamwright.assign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.apache.kafka.common.errors.SerializationException;

/** Rebalances converge, with exactly one owner for every task. */
final class GroupLeaderTest {
    private static final List<TaskId> TASKS = IntStream.range(0, 7)
            .mapToObj(partition -> new TaskId(0, partition))
            .toList();

    /** The member (1 to 5) that joins before each rebalance; negative if it leaves. */
    @Provide
    Arbitrary<List<Integer>> changes() {
        return Arbitraries.integers().between(-5, 5).list().ofMinSize(1).ofMaxSize(20);
    }

    @Property
    void tasksAreNeverAtTwoPlaces_andAllAreSomewhereWhenNobodyMovesAnyMore(@ForAll("changes") List<Integer> changes) {
        GroupLeader leader =
                new GroupLeader(() -> Set.copyOf(TASKS), new EvenPlacement(TASKS), Set::of, Clock.system(), "mine");
        Map<String, Set<TaskId>> held = new TreeMap<>();
        held.put("m0", Set.of());
        for (int change : changes) {
            if (change > 0) {
                held.putIfAbsent("m" + change, Set.of());
            } else if (change < 0) {
                held.remove("m" + -change);
            }
            rebalance(leader, held);
        }
        int more = 0;
        while (rebalance(leader, held)) {
            more++;
            assertThat(more).as("rebalances until it is stable").isLessThan(4);
        }
        assertThat(held.values().stream().flatMap(Set::stream)).containsExactlyInAnyOrderElementsOf(TASKS);
        int fewest = held.values().stream().mapToInt(Set::size).min().orElseThrow();
        int most = held.values().stream().mapToInt(Set::size).max().orElseThrow();
        assertThat(most - fewest).isLessThanOrEqualTo(1);
    }

    /** Applies the assignments to the members, and returns whether any changed. */
    private static boolean rebalance(GroupLeader leader, Map<String, Set<TaskId>> held) {
        Map<String, MemberState> states = new HashMap<>();
        held.forEach((member, tasks) -> states.put(member, state(tasks)));
        Map<String, MemberAssignment> parts = leader.lead(states);
        Set<TaskId> given = new HashSet<>();
        parts.forEach((member, part) -> part.active().forEach(task -> {
            assertThat(given.add(task)).as("task %s is given once", task).isTrue();
            held.forEach((other, tasks) ->
                    assertThat(!other.equals(member) && tasks.contains(task)).isFalse());
        }));
        Map<String, Set<TaskId>> before = new HashMap<>(held);
        parts.forEach((member, part) -> held.put(member, part.active()));
        return !before.equals(held);
    }

    private static MemberState state(Set<TaskId> held) {
        return new MemberState(
                new Instance(new UUID(1, 2), 1, "", "", Map.of(), "", ""), 7, held, Map.of(), "", Readiness.READY);
    }

    private static MemberState starting(Readiness readiness) {
        return new MemberState(state(Set.of()).instance(), 7, Set.of(), Map.of(), "", readiness);
    }

    @Example
    void memberStartsWhileAllTasksRun_assignorDoesNotLearnOfIt() {
        TaskPlacement placement = members -> {
            assertThat(members).containsOnlyKeys("old");
            return new EvenPlacement(TASKS).place(members);
        };
        var leader = new GroupLeader(() -> Set.copyOf(TASKS), placement, Set::of, Clock.system(), "mine");

        var parts = leader.lead(Map.of("old", state(Set.copyOf(TASKS)), "new", starting(Readiness.STARTING)));

        assertThat(parts.get("old").active()).hasSameElementsAs(TASKS);
        assertThat(parts.get("new").active()).isEmpty();
    }

    @Example
    void assignorChoosesAStartingMember_onlyTasksThatNobodyRunsAreReserved() {
        Set<TaskId> running = Set.copyOf(TASKS.subList(0, 2));
        Set<TaskId> free = Set.copyOf(TASKS.subList(2, TASKS.size()));
        TaskPlacement placement =
                _ -> new Placement(Map.of("new", Set.copyOf(TASKS)), Map.of("old", running), Optional.empty());
        var leader = new GroupLeader(() -> Set.copyOf(TASKS), placement, Set::of, Clock.system(), "mine");

        var parts = leader.lead(Map.of("old", state(running), "new", starting(Readiness.STARTING)));

        assertThat(parts.get("old").active()).isEqualTo(running);
        assertThat(parts.get("old").standby()).isEmpty();
        assertThat(parts.get("new").active()).isEqualTo(free);
        assertThat(parts.get("old").group().moving()).isEqualTo(free);
    }

    @Example
    void startIsOverdue_othersGetAllTasks() {
        var leader =
                new GroupLeader(() -> Set.copyOf(TASKS), new EvenPlacement(TASKS), Set::of, Clock.system(), "mine");

        var parts = leader.lead(Map.of("old", state(Set.of()), "new", starting(Readiness.OVERDUE)));

        assertThat(parts.get("old").active()).hasSameElementsAs(TASKS);
        assertThat(parts.get("new").active()).isEmpty();
    }

    @Example
    void noMemberIsReady_noTaskIsReserved() {
        var leader =
                new GroupLeader(() -> Set.copyOf(TASKS), new EvenPlacement(TASKS), Set::of, Clock.system(), "mine");

        var parts = leader.lead(Map.of("a", starting(Readiness.STARTING), "b", starting(Readiness.STARTING)));

        assertThat(parts.values()).hasSize(2).allMatch(part -> part.active().isEmpty());
    }

    @Example
    void taskThatSomebodyElseHas_isNobodysInThisRebalance() {
        GroupLeader leader = new GroupLeader(
                () -> Set.copyOf(TASKS),
                members -> new Placement(Map.of("new", Set.copyOf(TASKS), "old", Set.of()), Map.of(), Optional.empty()),
                Set::of,
                Clock.system(),
                "mine");

        Map<String, MemberAssignment> parts =
                leader.lead(Map.of("old", state(Set.of(TASKS.get(0))), "new", state(Set.of(TASKS.get(1)))));

        assertThat(parts.get("old").active()).isEmpty();
        assertThat(parts.get("new").active()).doesNotContain(TASKS.get(0)).hasSize(TASKS.size() - 1);
    }

    @Example
    void oneThatWasAway_hasNothingThatAnotherWasGivenSince() {
        GroupLeader leader = new GroupLeader(
                () -> Set.copyOf(TASKS),
                members ->
                        new Placement(Map.of("owner", Set.copyOf(TASKS), "late", Set.of()), Map.of(), Optional.empty()),
                Set::of,
                Clock.system(),
                "mine");
        MemberState late = new MemberState(
                new Instance(new UUID(1, 2), 1, "", "", Map.of(), "", ""),
                3,
                Set.of(TASKS.get(0)),
                Map.of(),
                "",
                Readiness.READY);

        Map<String, MemberAssignment> parts = leader.lead(Map.of("late", late, "owner", state(Set.of(TASKS.get(0)))));

        assertThat(parts.get("owner").active()).containsExactlyInAnyOrderElementsOf(TASKS);
    }

    @Example
    void rebalanceReason_namesNewMembersOrUnownedTasks() {
        MemberState late = new MemberState(
                new Instance(new UUID(1, 2), 1, "", "", Map.of(), "", ""), -1, Set.of(), Map.of(), "", Readiness.READY);
        Placement placed =
                new Placement(Map.of("a", Set.of(TASKS.get(0)), "b", Set.of(TASKS.get(1))), Map.of(), Optional.empty());
        Map<String, MemberState> known = Map.of("a", state(Set.of()), "b", state(Set.of()));

        assertThat(GroupLeader.reason(Map.of("a", state(Set.of()), "b", late), placed, Set.of()))
                .isEqualTo("because instances joined: [b]");
        assertThat(GroupLeader.reason(known, placed, Set.of(TASKS.get(0))))
                .isEqualTo("because tasks were released, or their instance left: [0_1]");
        assertThat(GroupLeader.reason(known, placed, Set.copyOf(TASKS))).contains("requested it");
    }

    @Example
    void membersLearnWhoTakesRequests() {
        GroupLeader leader = new GroupLeader(
                () -> Set.copyOf(TASKS), new EvenPlacement(TASKS.subList(0, 1)), Set::of, Clock.system(), "mine");
        MemberState reachable = new MemberState(
                new Instance(new UUID(1, 2), 1, "here:80", "", Map.of(), "", ""),
                7,
                Set.of(),
                Map.of(),
                "",
                Readiness.READY);

        Map<String, MemberAssignment> parts = leader.lead(Map.of("a", reachable));

        assertThat(parts.get("a").activeByHost()).isEqualTo(Map.of("here:80", Set.of(TASKS.get(0))));
    }

    @Example
    void oneThatAsksAllToStop_isHeardByAll() {
        GroupLeader leader =
                new GroupLeader(() -> Set.copyOf(TASKS), new EvenPlacement(TASKS), Set::of, Clock.system(), "mine");
        MemberState asking = new MemberState(
                new Instance(new UUID(1, 2), 1, "", "", Map.of(), "", ""),
                7,
                Set.of(),
                Map.of(),
                "disk full",
                Readiness.READY);

        Map<String, MemberAssignment> parts = leader.lead(Map.of("a", asking, "b", state(Set.of())));

        assertThat(parts.values()).extracting(MemberAssignment::stop).containsOnly("disk full");
    }

    @Example
    void moreWorkers_getMoreTasks() {
        MemberState big = new MemberState(
                new Instance(new UUID(1, 3), 6, "", "", Map.of(), "", ""), 7, Set.of(), Map.of(), "", Readiness.READY);

        Map<String, Set<TaskId>> placed = new EvenPlacement(TASKS)
                .place(Map.of("small", state(Set.of()), "big", big))
                .active();

        assertThat(placed.get("small")).hasSize(1);
        assertThat(placed.get("big")).hasSize(6);
    }

    @Example
    void whatIsWritten_isReadAgain() {
        MemberState state = new MemberState(
                new Instance(new UUID(3, 4), 2, "host:1", "rack", Map.of("zone", "a"), "mine", ""),
                5,
                Set.of(TASKS.get(1), new TaskId(1, 0)),
                Map.of(TASKS.get(2), 17L),
                "why",
                Readiness.READY);
        MemberAssignment part = new MemberAssignment(
                Set.of(TASKS.get(0)),
                Set.of(TASKS.get(1)),
                Map.of("host:1", Set.of(TASKS.get(0)), "host:2", Set.of()),
                Map.of("host:2", Set.of(TASKS.get(0))),
                Duration.ofSeconds(3),
                "why",
                Set.of("orders-1", "orders-2"),
                "a different topology");

        assertThat(GroupFormat.readState(GroupFormat.write(state))).isEqualTo(state);
        assertThat(GroupFormat.readPart(GroupFormat.write(part, "mine"), "mine"))
                .contains(part);
    }

    private static MemberState running(String fingerprint, int generation, Set<TaskId> held) {
        return new MemberState(
                new Instance(new UUID(1, 2), 1, "", "", Map.of(), fingerprint, ""),
                generation,
                held,
                Map.of(),
                "",
                Readiness.READY);
    }

    @Example
    void newcomerWithAnotherTopology_isRefused_andTheOthersShareTheTasks() {
        GroupLeader leader =
                new GroupLeader(() -> Set.copyOf(TASKS), new EvenPlacement(TASKS), Set::of, Clock.system(), "mine");

        Map<String, MemberAssignment> parts = leader.lead(Map.of(
                "running", running("mine", 7, Set.copyOf(TASKS)),
                "newcomer", running("other", -1, Set.of())));

        assertThat(parts.get("newcomer").refusal()).contains("Topology.describe()");
        assertThat(parts.get("newcomer").active()).isEmpty();
        assertThat(parts.get("running").refusal()).isEmpty();
        assertThat(parts.get("running").active()).isNotEmpty();
    }

    @Example
    void leaderWithAnotherTopology_refusesItselfAndLeavesTheTasksWhereTheyAre() {
        GroupLeader leader = new GroupLeader(
                () -> Set.copyOf(TASKS), new EvenPlacement(TASKS.subList(0, 1)), Set::of, Clock.system(), "mine");

        Map<String, MemberAssignment> parts = leader.lead(
                Map.of("running", running("other", 7, Set.copyOf(TASKS)), "leader", running("mine", -1, Set.of())));

        assertThat(parts.get("leader").refusal()).isNotEmpty();
        assertThat(parts.get("running").refusal()).isEmpty();
        assertThat(parts.get("running").active()).containsExactlyInAnyOrderElementsOf(TASKS);
    }

    @Example
    void versionIsTooOld_isRefusedWithAdvice() {
        byte[] old = GroupFormat.write(state(Set.of(TASKS.get(3))));
        old[1] = 4;

        assertThatThrownBy(() -> GroupFormat.readState(old))
                .isInstanceOf(SerializationException.class)
                .hasMessageContainingAll("version 4", "start when the group is empty");
    }

    @Example
    void laterVersions_addFieldsAtTheEnd() {
        byte[] written = GroupFormat.write(state(Set.of(TASKS.get(3))));
        byte[] later = Arrays.copyOf(written, written.length + 5);
        later[1] = 9;

        assertThat(GroupFormat.readState(later)).isEqualTo(state(Set.of(TASKS.get(3))));
    }

    @Example
    void anotherLanguage_isRefused() {
        assertThatThrownBy(() -> GroupFormat.readState(new byte[] {0, 6, 2}))
                .isInstanceOf(SerializationException.class)
                .hasMessageContaining("application.id");
        assertThatThrownBy(() -> GroupFormat.readState(new byte[] {0, 0, 0, 0}))
                .isInstanceOf(SerializationException.class);
    }
}
