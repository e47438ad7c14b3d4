package io.streamwright.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.assign.GroupFormat;
import io.streamwright.assign.GroupLeader;
import io.streamwright.assign.Instance;
import io.streamwright.assign.MemberAssignment;
import io.streamwright.assign.MemberAssignment.GroupTasks;
import io.streamwright.assign.Placement;
import io.streamwright.assign.Readiness;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.reading.Supervisor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** The subscription that an instance sends after each assignment. */
final class RebalanceParticipantTest {
    private static final Set<TaskId> TASKS = Set.of(new TaskId(0, 0), new TaskId(0, 1));
    private static final Duration RESERVATION = Duration.ofMinutes(1);

    private final List<RuntimeException> ends = new ArrayList<>();
    private final List<Set<TaskId>> runs = new ArrayList<>();
    private final List<RuntimeException> asked = new ArrayList<>();
    private final List<Set<TaskId>> untouchable = new ArrayList<>();
    private final Set<String> awaited = new HashSet<>();
    private Duration skipped = Duration.ZERO;
    private final RebalanceParticipant participant = participant("mine");

    private RebalanceParticipant participant(String fingerprint) {
        RebalanceParticipant made = withoutWorkers(fingerprint);
        made.begin(new Holder());
        made.introduce();
        untouchable.clear();
        return made;
    }

    private RebalanceParticipant withoutWorkers(String fingerprint) {
        Instance instance = new Instance(new UUID(1, 2), 1, "", "", Map.of(), fingerprint, "");
        return new RebalanceParticipant(
                "app",
                instance,
                new Holder(),
                new GroupLeader(
                        () -> TASKS,
                        members -> new Placement(
                                Map.of(members.keySet().iterator().next(), TASKS), Map.of(), Optional.empty()),
                        Set::of,
                        Clock.system(),
                        fingerprint),
                new Holder(),
                new Clock() {
                    @Override
                    public long nowMs() {
                        return Clock.system().nowMs();
                    }

                    @Override
                    public long nanoTime() {
                        return Clock.system().nanoTime() + skipped.toNanos();
                    }
                },
                RESERVATION);
    }

    private static MemberAssignment part(Set<TaskId> active, String refusal) {
        return new MemberAssignment(active, Set.of(), Map.of(), Map.of(), Duration.ZERO, "", Set.of(), refusal);
    }

    private int generation() {
        return GroupFormat.readState(participant.introduce()).generation();
    }

    /** Inspecting a task's state while a worker opens it would stop the application. */
    @Test
    void tasksThatWorkersHave_areLeftAlone_alsoWhenTheGroupHasGivenThemToOthers() {
        assertThat(GroupFormat.readState(participant.introduce()).held()).isEmpty();
        assertThat(untouchable).containsExactly(TASKS);
    }

    @Test
    void assignmentForAStartingInstance_neverRuns_andAnotherRebalanceIsWanted() {
        RebalanceParticipant starting = withoutWorkers("mine");
        assertThat(readinessOf(starting)).isEqualTo(Readiness.STARTING);

        starting.begin(new Holder());
        starting.assigned(7, GroupFormat.write(part(TASKS, ""), "mine"));

        assertThat(starting.isAdmitted()).isTrue();
        assertThat(runs).isEmpty();
        assertThat(starting.wantsRound()).isTrue();
        assertThat(readinessOf(starting)).isEqualTo(Readiness.READY);
        assertThat(starting.wantsRound()).isFalse();
    }

    @Test
    void longStart_isOverdueOnlyOnceReservedTasksHaveWaited() {
        RebalanceParticipant starting = withoutWorkers("mine");
        starting.assigned(7, GroupFormat.write(part(Set.of(), ""), "mine"));
        skipped = RESERVATION;
        starting.assigned(8, GroupFormat.write(part(TASKS, ""), "mine"));
        assertThat(starting.wantsRound()).isFalse();

        skipped = RESERVATION.multipliedBy(2);

        assertThat(starting.wantsRound()).isTrue();
        assertThat(readinessOf(starting)).isEqualTo(Readiness.OVERDUE);
    }

    @Test
    void startingInstanceAsksForAShutdown_othersAreNotTold() {
        RebalanceParticipant starting = withoutWorkers("mine");

        starting.requestShutdown("cannot load a global store");

        assertThat(GroupFormat.readState(starting.introduce()).stop()).isEmpty();
    }

    private static Readiness readinessOf(RebalanceParticipant member) {
        return GroupFormat.readState(member.introduce()).readiness();
    }

    @Test
    void instanceThatWasToldWhatToRun_isRunningSinceThen() {
        participant.assigned(7, GroupFormat.write(part(TASKS, ""), "mine"));
        assertThat(runs).containsExactly(TASKS);
        assertThat(generation()).isEqualTo(7);
    }

    /**
     * Otherwise it could lead the next rebalance, take its topology for the group's, and refuse the running instances.
     */
    @Test
    void instanceThatWasRefused_isNotRunning() {
        participant.assigned(7, GroupFormat.write(part(Set.of(), "another topology"), "mine"));
        assertThat(ends).hasSize(1);
        assertThat(generation()).isNegative();
    }

    @Test
    void whatTheFormerSelfWasToldWithAnotherTopology_isNotTakenUp_andAnotherRebalanceIsWanted() {
        participant.assigned(7, GroupFormat.write(part(TASKS, ""), "the previous topology"));
        assertThat(runs).isEmpty();
        assertThat(participant.wantsRound()).isTrue();
        assertThat(generation()).isNegative();
    }

    @Test
    void assignmentWithAPartitionThatIsNotVisibleYet_isSkippedAndAnotherRebalanceFollows() {
        participant.assigned(7, GroupFormat.write(part(Set.of(new TaskId(0, 2)), ""), "mine"));

        assertThat(runs).isEmpty();
        assertThat(ends).isEmpty();
        await().until(participant::wantsRound);
    }

    @Test
    void taskMoves_rebalancingUntilTheNextAssignment() {
        participant.assigned(7, withMovingTasks());
        participant.limitWaitForMovingTasks();
        assertThat(awaited).containsExactly(RebalanceParticipant.MOVING_TASKS);

        participant.assigned(8, GroupFormat.write(part(TASKS, ""), "mine"));

        assertThat(awaited).isEmpty();
    }

    @Test
    void taskKeepsMoving_rebalancingEndsAtTheLimit() {
        participant.assigned(7, withMovingTasks());
        assertThat(awaited).isNotEmpty();

        skipped = Duration.ofSeconds(10);
        participant.limitWaitForMovingTasks();
        participant.assigned(8, withMovingTasks());

        assertThat(awaited).isEmpty();
    }

    private static byte[] withMovingTasks() {
        return GroupFormat.write(
                new MemberAssignment(
                        Set.of(),
                        Set.of(),
                        Map.of(),
                        Map.of(),
                        Duration.ZERO,
                        "",
                        Set.of(),
                        "",
                        new GroupTasks(Map.of(), Map.of(), TASKS)),
                "mine");
    }

    @Test
    void failedMembership_reachesTheHandlerAndEndsWhateverItReturns() {
        participant.failed(new IllegalStateException("fenced"));

        assertThat(asked).isEqualTo(ends);
        assertThat(ends).singleElement().asString().contains("fenced");
    }

    @Test
    void partThatIsDecidedHere_isForTheTopologyOfItsMember() {
        Map<String, byte[]> parts = participant.lead(Map.of("member", participant.introduce()));
        assertThat(GroupFormat.readPart(parts.get("member"), "mine")).isPresent();
        assertThat(GroupFormat.readPart(parts.get("member"), "another")).isEmpty();
    }

    @Test
    void deniedAccess_isRetriedIfTheHandlerSaysSo() {
        assertThat(participant.refused(new IllegalStateException("no ACL"))).isTrue();

        assertThat(asked).singleElement().asString().contains("no ACL");
        assertThat(ends).isEmpty();
    }

    /** Records the participant's calls. */
    private final class Holder implements TaskHolder, RebalanceParticipant.Member, Supervisor {
        @Override
        public void admitted(MemberAssignment assignment) {}

        @Override
        public Map<TaskId, Long> positions(Set<TaskId> inUse) {
            untouchable.add(inUse);
            return Map.of();
        }

        @Override
        public Set<TopicPartition> inputs(TaskId task) {
            return Set.of(new TopicPartition("in", task.partition()));
        }

        @Override
        public boolean prepare(MemberAssignment assignment) {
            return TASKS.containsAll(assignment.active());
        }

        @Override
        public boolean shouldRetry(RuntimeException failure) {
            return asked.add(failure);
        }

        @Override
        public void rebalanceUntilReady(Set<String> names) {
            awaited.addAll(names);
        }

        @Override
        public void ready(String name) {
            awaited.remove(name);
        }

        @Override
        public void shutDown(RuntimeException failure) {
            ends.add(failure);
        }

        @Override
        public boolean isUnableToWork() {
            return false;
        }

        @Override
        public int targetWorkers() {
            return 1;
        }

        @Override
        public Set<TaskId> held() {
            return Set.of();
        }

        @Override
        public void rebalanceBegins() {}

        @Override
        public boolean isReleaseDue() {
            return false;
        }

        @Override
        public Set<TaskId> present() {
            return TASKS;
        }

        @Override
        public void run(Set<TaskId> active, Set<TaskId> standby) {
            runs.add(active);
        }

        @Override
        public void drop() {
            runs.add(Set.of());
        }
    }
}
