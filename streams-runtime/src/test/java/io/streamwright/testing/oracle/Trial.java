package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.streamwright.log.client.EngineLog;
import io.streamwright.runtime.Violation;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.oracle.Lineage.Trait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** One seed: generates a topology, runs it in simulated instances and in the test driver, and checks all properties. */
final class Trial {
    static final String BATCH_RESULTS = "results equal the batch computation";

    private final Choices choices;
    private final Path directory;
    private final UnaryOperator<EngineLog> defect;
    private final List<Object> history = new ArrayList<>();

    private final Tally tally;
    private RandomTopology generated;
    private String property = "the topology can be built";

    /** A violated property, with the steps that lead to it. */
    record Failure(String property, Throwable cause, Choices choices, String description) {
        @Override
        public String toString() {
            return "violated: " + property + "\n" + cause + "\n" + description + "\nrepeat with -Dseed="
                    + choices.seed() + " -Doracle.steps=" + String.join(",", choices.steps());
        }
    }

    private Trial(Choices choices, Path directory, UnaryOperator<EngineLog> defect, Tally tally) {
        this.tally = tally;
        this.defect = defect;
        this.choices = choices;
        this.directory = directory;
    }

    static Optional<Failure> run(Choices choices, Path directory) throws IOException {
        return run(choices, directory, UnaryOperator.identity());
    }

    /** Runs a trial whose simulated instances reach the cluster through a wrapper. */
    static Optional<Failure> run(Choices choices, Path directory, UnaryOperator<EngineLog> defect) throws IOException {
        return run(choices, directory, defect, new Tally());
    }

    /** Also counts its situations, actions and excuses. */
    static Optional<Failure> run(Choices choices, Path directory, UnaryOperator<EngineLog> defect, Tally tally)
            throws IOException {
        var trial = new Trial(choices, directory, defect, tally);
        try {
            trial.check();
            return Optional.empty();
        } catch (AssertionError | RuntimeException e) {
            String property = e instanceof Violation violation ? violation.property() : trial.property;
            return Optional.of(new Failure(
                    property,
                    e,
                    choices,
                    Objects.toString(trial.generated, "") + "\n"
                            + Joiner.on('\n').join(trial.history)));
        }
    }

    /** Omits steps for as long as the same property stays violated. */
    static Failure shrink(Failure failure, Path directory) throws IOException {
        Failure smallest = failure;
        for (int before = Integer.MAX_VALUE; smallest.choices.steps().size() < before; ) {
            List<String> steps = smallest.choices.steps();
            before = steps.size();
            for (List<String> group : groups(steps)) {
                List<String> rest = new ArrayList<>(smallest.choices.steps());
                if (rest.removeAll(group)) {
                    smallest = run(smallest.choices.only(rest), directory)
                            .filter(again -> again.property.equals(failure.property))
                            .orElse(smallest);
                }
            }
        }
        return smallest;
    }

    /** Returns what to omit, in the order that saves most time: features, operators from the last, runs of records. */
    private static List<List<String>> groups(List<String> steps) {
        List<String> features =
                steps.stream().filter(step -> step.matches("[A-Z_]+")).toList();
        List<String> records =
                steps.stream().filter(step -> step.matches("r\\d+")).toList();
        List<String> others = new ArrayList<>(Lists.reverse(steps));
        others.removeAll(features);
        others.removeAll(records);
        List<List<String>> groups = new ArrayList<>(Lists.partition(Lists.reverse(features), 1));
        groups.addAll(Lists.partition(others, 1));
        for (int length = 16; length > 0; length /= 4) {
            groups.addAll(Lists.partition(records, length));
        }
        return groups;
    }

    private void check() throws IOException {

        if (choices.has(Feature.LIFETIME)) {
            checkLifetime();
            return;
        }
        generated = new RandomTopology(choices);
        Optional<List<String>> emitted = checkRuntime();
        if (emitted.isPresent() && choices.has(Feature.PROCESSORS) && choices.has(Feature.SAME_WITHOUT_PROCESSORS)) {
            compareWithoutProcessors(emitted.get());
        }
        if (choices.has(Feature.SAME_IN_DRIVER)) {
            checkDriver(DriverRun.Mode.AS_IN_PRODUCTION, emitted);
        }
        if (choices.has(Feature.PLAIN_DRIVER)) {
            boolean hasWatermarks = generated.workload().partitions() > 1 || generated.delaysRecords();
            if (!hasWatermarks && !generated.needsWatermarks()) {
                checkDriver(DriverRun.Mode.WITHOUT_WATERMARKS, Optional.empty());
            } else if (hasWatermarks && !generated.needsIdleTime()) {
                checkDriver(DriverRun.Mode.WITHOUT_IDLE_TIME, emitted);
            }
        }
    }

    /** Returns what was emitted before the ticks, if the sources could be left idle until then. */
    private Optional<List<String>> checkRuntime() {
        property = "all input is processed";
        try (var run = new SimulatedRun(choices, generated, directory.resolve("runtime"), history)) {
            run.audit();
            run.plant(defect);
            run.writeInput();
            Optional<List<String>> emitted = Optional.empty();
            if (!generated.needsLiveSources()) {
                run.settle();
                emitted = Optional.of(generated.emitted(run.output()));
            }
            List<TestRecord<String, Long>> withIdlePartitions = null;
            if (emitted.isPresent() && choices.has(Feature.IDLE_PARTITIONS)) {
                run.closeWindows(true);
                withIdlePartitions = run.output();
            }
            run.closeWindows(false);
            run.auditEnd();
            property = "no record is late";
            assertThat(run.lateDrops()).isEmpty();
            property = BATCH_RESULTS;
            generated.compare(run.output(), any -> true);
            generated.service().checkEnd();
            property = FailingRecords.DEAD_LETTERS;
            generated.failures().checkDeadLetters(run.deadLetters());
            property = Database.EXACT;
            run.auditSinks();
            if (withIdlePartitions != null) {
                property = "idle partitions hold no window open behind a repartition";
                generated.compare(withIdlePartitions, this::closesWithoutOwnRecords);
            }
            checkReplay(run);
            return emitted;
        }
    }

    private void checkLifetime() throws IOException {
        property = Lifetime.RESULTS;
        try (var lifetime = new Lifetime(choices, directory, history, tally)) {
            lifetime.app().wrapInstances(defect);
            lifetime.app().wrapTools(defect);
            lifetime.check();
        }
    }

    private void checkReplay(SimulatedRun run) {
        if (choices.has(Feature.FAILING_RECORDS)) {
            property = FailingRecords.REPLAYED;
            run.fixAndReplay();
        }
    }

    private boolean closesWithoutOwnRecords(Lineage node) {
        return !node.is(Trait.HELD_AT_THE_SOURCE)
                && (!node.is(Trait.PROCESSED) || choices.has(Feature.IDLE_PARTITIONS_BEHIND_PROCESSORS));
    }

    private void compareWithoutProcessors(List<String> withProcessors) {
        property = "a processor that changes nothing changes no result";
        Choices others = choices.without(Sets.union(Feature.disturbances(), Set.of(Feature.PROCESSORS)));
        var plain = new RandomTopology(others);
        try (var run = new SimulatedRun(others, plain, directory.resolve("runtime"), new ArrayList<>())) {
            run.audit();
            run.writeInput();
            run.settle();
            RandomTopology.assertSame(
                    "the output before the ticks",
                    generated.comparableWith(plain, withProcessors),
                    generated.comparableWith(plain, plain.emitted(run.output())));
        }
    }

    private void checkDriver(DriverRun.Mode mode, Optional<List<String>> ofRuntime) throws IOException {
        property = "the test driver's results equal the batch computation, " + mode;
        history.add("in the test driver:");
        try (var run = new DriverRun(mode, choices, generated, directory.resolve("driver"), history)) {
            run.writeInput();
            if (ofRuntime.isPresent()) {
                run.settle();
            }
            List<String> emitted = generated.emitted(run.output());
            run.closeWindows();
            generated.compare(run.output(), any -> true);
            generated.service().checkEnd();
            generated.database().checkEnd();
            property = "the test driver agrees with the runtime, " + mode;
            ofRuntime.ifPresent(
                    expected -> RandomTopology.assertSame("the driver's output before the ticks", emitted, expected));
        }
    }
}
