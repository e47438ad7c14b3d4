package io.streamwright.transaction.committer;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.processor.TaskId;
import io.streamwright.transaction.committer.SimulatedInstance.Defect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs tasks, committers and rebalances on one thread from a seed, with crashes, zombies, lost responses and partitions
 * without a leader. Every input record must be in the output once, and in order.
 */
class GroupCommitSimulationTest {
    private static final List<TaskId> TASKS = IntStream.range(0, 8)
            .mapToObj(partition -> new TaskId(0, partition))
            .toList();
    private static final int INSTANCES = 3;
    private static final long FAULTS_MS = 15_000;
    private static final long RECOVERY_MS = 120_000;

    @TempDir
    Path directory;

    static LongStream seeds() {
        Long one = Long.getLong("sim.seed");
        long first = Long.getLong("sim.from", 0);
        return one != null ? LongStream.of(one) : LongStream.range(first, first + Long.getLong("sim.seeds", 50));
    }

    @ParameterizedTest(name = "-Dsim.seed={0}")
    @MethodSource("seeds")
    void outputIsExactlyOnce_whateverFails(long seed) {
        Run run = new Run(seed, Defect.NONE);

        assertThat(run.violation()).isEmpty();
        assertThat(run.brokers.largestGroup).isGreaterThan(1);
    }

    @ParameterizedTest
    @EnumSource(value = Defect.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void defect_isFoundAsDuplicates(Defect defect) {
        assertThat(LongStream.range(0, 200)
                        .mapToObj(seed -> new Run(seed, defect).violation())
                        .flatMap(Optional::stream)
                        .anyMatch(violation -> violation.contains("instead of")))
                .isTrue();
    }

    private final class Run {
        final Random random;
        final SimulatedBrokers brokers;
        final Defect defect;
        final List<SimulatedInstance> instances = new ArrayList<>();
        final Map<TaskId, Integer> placement = new HashMap<>();
        int joins;

        Run(long seed, Defect defect) {
            this.random = new Random(seed);
            this.brokers = new SimulatedBrokers(random);
            this.defect = defect;
            for (int number = 0; number < INSTANCES; number++) {
                instances.add(start(number));
            }
            TASKS.forEach(task -> placement.put(task, random.nextInt(INSTANCES)));
        }

        Optional<String> violation() {
            brokers.faultRate = random.nextDouble() / 10;
            while (brokers.nowMs() < FAULTS_MS) {
                injectFault();
                step(true);
            }
            brokers.faultRate = 0;
            while (!isComplete() && brokers.nowMs() < FAULTS_MS + RECOVERY_MS) {
                step(false);
            }
            return TASKS.stream()
                    .map(this::violationOf)
                    .flatMap(Optional::stream)
                    .findFirst();
        }

        private SimulatedInstance start(int number) {
            var instance = new SimulatedInstance(number, brokers, defect, directory);
            instance.joinedAs = "not joined";
            return instance;
        }

        private void injectFault() {
            int number = random.nextInt(INSTANCES);
            SimulatedInstance instance = instances.get(number);
            switch (random.nextInt(1_200)) {
                case 0 -> { // crash and restart
                    brokers.members.remove(instance.joinedAs);
                    instances.set(number, start(number));
                }
                case 1, 2 -> { // a pause beyond the session timeout
                    brokers.members.remove(instance.joinedAs);
                    instance.pausedUntilMs = brokers.nowMs() + random.nextInt(1_500);
                }
                case 3 -> instance.pausedUntilMs = brokers.nowMs() + random.nextInt(300);
                case 4 -> {
                    TopicPartition partition = SimulatedTask.OUTPUTS.get(random.nextInt(SimulatedTask.OUTPUTS.size()));
                    brokers.offline.add(partition);
                    brokers.after(random.nextInt(3_000), () -> brokers.offline.remove(partition));
                }
                case 5, 6, 7, 8, 9, 10, 11, 12 -> placement.put(TASKS.get(random.nextInt(TASKS.size())), number);
                case 13, 14 -> rebalance();
                default -> {}
            }
        }

        private void step(boolean mayThrow) {
            brokers.advance(3);
            for (SimulatedInstance instance : instances) {
                if (brokers.nowMs() >= instance.pausedUntilMs) {
                    instance.step(mayThrow);
                    if (!brokers.members.contains(instance.joinedAs) && random.nextInt(10) == 0) {
                        instance.joinedAs = "instance" + instances.indexOf(instance) + "/" + ++joins;
                        brokers.members.add(instance.joinedAs);
                    }
                }
            }
            if (random.nextInt(10) == 0 && !isBalanced()) {
                rebalance();
            }
        }

        private List<SimulatedInstance> members() {
            return instances.stream()
                    .filter(instance -> brokers.members.contains(instance.joinedAs))
                    .toList();
        }

        private SimulatedInstance targetOf(TaskId task, List<SimulatedInstance> members) {
            SimulatedInstance placed = instances.get(placement.get(task));
            return members.contains(placed) ? placed : members.get(0);
        }

        private boolean isBalanced() {
            List<SimulatedInstance> members = members();
            return members.isEmpty()
                    || TASKS.stream()
                            .allMatch(task -> targetOf(task, members).claims().contains(task));
        }

        /** As in the real protocol, a task stays unassigned while a member other than its target still holds it. */
        private void rebalance() {
            List<SimulatedInstance> members = members();
            if (members.isEmpty() || members.stream().anyMatch(SimulatedInstance::hasPendingAssignment)) {
                return;
            }
            brokers.generation++;
            for (SimulatedInstance member : members) {
                member.assign(
                        brokers.generation,
                        TASKS.stream()
                                .filter(task -> targetOf(task, members) == member)
                                .filter(task -> members.stream()
                                        .noneMatch(other -> other != member
                                                && other.claims().contains(task)))
                                .collect(Collectors.toSet()));
            }
        }

        private boolean isComplete() {
            return TASKS.stream()
                    .allMatch(task -> brokers.committedOffset(SimulatedTask.inputOf(task)) == SimulatedTask.RECORDS);
        }

        private Optional<String> violationOf(TaskId task) {
            long committed = brokers.committedOffset(SimulatedTask.inputOf(task));
            if (committed < SimulatedTask.RECORDS) {
                return Optional.of("task " + task + " is stuck at offset " + committed);
            }
            for (TopicPartition output : SimulatedTask.OUTPUTS) {
                List<String> expected = LongStream.range(0, committed)
                        .filter(offset -> SimulatedTask.outputOf(task, offset).equals(output))
                        .mapToObj(offset -> SimulatedTask.valueOf(task, offset))
                        .toList();
                List<String> actual = brokers.committedValues(output).stream()
                        .filter(value -> value.startsWith(task + "@"))
                        .toList();
                if (!actual.equals(expected)) {
                    return Optional.of(output + " has " + actual + " instead of " + expected);
                }
            }
            return Optional.empty();
        }
    }
}
