package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsConfig;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.log.LogClient;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.oracle.SwitchAttempts.Stage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Runs a generated topology beside its shadow, switches to the shadow, and checks the real outputs. */
final class SwitchedRun implements AutoCloseable {
    static final String RESULTS = "across a switch, the real outputs equal the batch computation";
    static final String SHADOW_ID = "shadow";

    /** The time over which the shadow's faults are spread. */
    private static final long FAULTS_MS = 4_000;

    private final Choices choices;
    private final SimulatedRun run;
    private final SimulatedApp original;
    private final SimulatedApp shadow;
    private final RandomTopology first;
    private final RandomTopology next;
    private final Disturbances ofShadow;
    private final Consumer<Situation> met;

    SwitchedRun(Choices choices, RandomTopology first, SimulatedRun run, Consumer<Situation> met) {
        this.choices = choices;
        this.run = run;
        this.first = first;
        this.met = met;
        original = run.app();
        next = first.mended();
        shadow = original.addApplication(
                SHADOW_ID,
                next.topology(),
                Map.of(StreamsConfig.SHADOW_OF_CONFIG, original.id(), StreamsConfig.SHADOW_CALLS_ENABLED_CONFIG, true));
        ofShadow = run.disturbancesOf(shadow);
        next.service().begin(choices.dice("shadow's service"), shadow.cluster().timeline(), shadow::steppingProcess);
        shadow.afterEachStep(next.service()::check);
        next.sums().ifPresent(sums -> sums.createOutputs(original));
    }

    /** A savepoint would pass the original's wrong sums on to the shadow. */
    static boolean startsFromSavepoint(Choices choices) {
        return choices.dice("from-savepoint").oneIn(3) && choices.takes("from-savepoint");
    }

    /** Puts a wrapper between the command and the cluster. */
    void plant(UnaryOperator<LogClient> defect) {
        shadow.wrapTools(defect);
    }

    void check(Path savepoints) {
        var audit = new SwitchAudit(original, shadow);
        Dice dice = choices.dice("switch");
        boolean closesWindowsFirst = !first.needsLiveSources() && dice.oneIn(4) && choices.takes("ticks-first");
        if (!closesWindowsFirst && choices.takes("reserve")) {
            run.reserveInput(first.workload().records().size() * dice.between(20, 80) / 100);
        }
        TransactionAudit transactions = TransactionAudit.ofGroup(original);
        long endMs = run.scheduleInput(first.workload());
        original.deploy(first.topology());
        run.disturbServers(endMs);
        original.runFor(endMs * dice.between(0, 40) / 100);
        startShadow(savepoints);
        original.runFor(endMs * dice.between(0, 40) / 100);
        if (closesWindowsFirst) {
            original.runFor(endMs - original.elapsedMs());
            run.awaitCommit();
            run.writeTicks(true);
        }
        holdWatermarks(choices.dice("slow-clock"));
        var attempts = new SwitchAttempts(
                original, shadow, audit, next.sums().map(MendedSums::outputs).orElse(Set.of()), met);
        switchOver(attempts);
        original.runFor(dice.between(0, 1_000));
        restartOriginal(dice);
        restartSuccessor(choices.dice("restart-successor"));
        run.releaseInput(Integer.MAX_VALUE);
        original.runFor(endMs - original.elapsedMs());
        run.awaitCommit(shadow);
        run.closeWindows(false);
        transactions.checkEnd();
        checkResults();
        checkPunctuations(attempts.hasAskedAboutWallClock() ? audit.resultsOfOriginal() : 0);
    }

    private void startShadow(Path savepoints) {
        if (startsFromSavepoint(choices)) {
            run.bystanders().writeOnce();
            original.runUntil(
                    "the first commit", () -> !original.committedOffsets().isEmpty());
            Savepoint savepoint = run.liveCommands(savepoints, any -> {})
                    .save(choices.dice("save"), () -> () -> {})
                    .savepoint();
            run.repeatDuringOutages(() -> shadow.savepoints()
                    .restore(savepoint, RestoreOptions.defaults().overwriting()));
        }
        TransactionAudit.ofGroup(shadow);
        note("the shadow starts");
        run.repeatDuringOutages(() -> shadow.deploy(next.topology()));
    }

    /** Keeps one side from seeing its upstream tasks advance and its partitions fall silent, so that its clocks are behind at the cut. */
    private void holdWatermarks(Dice dice) {
        if (dice.oneIn(2) && choices.takes("slow-clock")) {
            SimulatedApp side = dice.pick(List.of(original, shadow));
            int durationMs = dice.between(2_000, 8_000);
            note("background requests of " + side.id() + " fail for " + durationMs + " ms");
            side.instances().forEach(instance -> instance.background().fail(durationMs));
        }
    }

    private void switchOver(SwitchAttempts attempts) {
        original.instances()
                .forEach(instance -> instance.expectRefusal(refusal -> attempts.hasReached(Stage.RETIRED)
                        && refusal.getMessage().contains("is retired")));
        scheduleFaults(attempts);
        for (String step : List.of("interrupt0", "interrupt1")) {
            Dice dice = choices.dice(step);
            if (dice.oneIn(2) && choices.takes(step)) {
                attempts.interrupt(dice);
                if (dice.oneIn(2)) {
                    dice.pick(List.of(run.disturbances(), ofShadow)).reopenTasks(dice);
                }
                original.runFor(dice.between(0, 1_500));
                if (dice.oneIn(2) && choices.takes(step + "-cancel")) {
                    attempts.cancel(dice);
                    original.runFor(dice.between(0, 1_500));
                }
            }
        }
        attempts.finish(choices.dice("finish"));
    }

    /** Ties faults and further input to the stages of the switch, which are too short for a random moment. */
    private void scheduleFaults(SwitchAttempts attempts) {
        Dice dice = choices.dice("stages");
        List<Stage> stages = List.of(Stage.values());
        at(attempts, dice.pick(stages), "reopen", run.disturbances()::reopenTasks);
        at(attempts, dice.pick(stages), "faults-of-shadow", any -> ofShadow.scheduleSome("shadow", FAULTS_MS));
        attempts.beforeEachStep(() -> original.at(original.elapsedMs(), () -> run.releaseInput(dice.between(0, 4))));
        at(attempts, dice.pick(stages), "late-original", own -> delayRequests(original, own));
        at(
                attempts,
                dice.pick(List.of(Stage.BOTH_CUT, Stage.RETIRED, Stage.LIVE)),
                "late-shadow",
                own -> delayRequests(shadow, own));
        at(attempts, Stage.RETIRED, "clocks", any -> attempts.noteRaisedClocks());
    }

    private void at(SwitchAttempts attempts, Stage stage, String step, Consumer<Dice> action) {
        var isPending = new AtomicBoolean(choices.takes(step));
        original.afterEachStep(() -> {
            if (isPending.get() && attempts.hasReached(stage)) {
                isPending.set(false);
                action.accept(choices.dice(step));
            }
        });
    }

    private void delayRequests(SimulatedApp app, Dice dice) {
        SimulatedInstance instance = dice.pick(app.instances());
        int durationMs = dice.between(200, 2_000);
        note(instance + " reads no requests for " + durationMs + " ms");
        instance.stallRequests(durationMs);
    }

    private void restartOriginal(Dice dice) {
        assertThat(run.lateDrops()).as("late records of the original").isEmpty();
        note("the original stops");
        run.disturbances().cancel();
        original.stop(dice.oneIn(2));
        assertThatThrownBy(() -> run.repeatDuringOutages(() -> original.deploy(first.topology())))
                .isInstanceOf(IncompatibleDeploymentException.class)
                .hasMessageContaining("retired");
        original.close();
    }

    private void restartSuccessor(Dice dice) {
        if (dice.oneIn(2) && choices.takes("restart-successor")) {
            assertThat(SimulatedRun.lateDrops(shadow)).as("late records").isEmpty();
            ofShadow.cancel();
            shadow.stop(dice.oneIn(2));
            if (dice.oneIn(2)) {
                shadow.removeSetting(StreamsConfig.SHADOW_OF_CONFIG);
            }
            note("the successor starts with shadow.of=" + shadow.setting(StreamsConfig.SHADOW_OF_CONFIG));
            run.repeatDuringOutages(() -> shadow.deploy(next.topology()));
        }
    }

    private void checkResults() {
        assertThat(SimulatedRun.lateDrops(shadow)).as("late records").isEmpty();

        next.compareResults(run.output(), any -> true);
        next.failures().checkDeadLetters(run.deadLetters());
        next.sums().ifPresent(sums -> sums.checkEnd(shadow));
        next.globals().ifPresent(globals -> globals.checkEnd(shadow));
        run.bystanders().checkEnd();
        if (!startsFromSavepoint(choices)) {
            next.service().checkEnd();
        }
    }

    /** Punctuations may repeat at one place in the output, if the command has asked about that. */
    private void checkPunctuations(int seam) {
        List<TestRecord<String, Long>> output = run.output();
        next.checkProbes(output.subList(0, seam));
        next.checkProbes(output.subList(seam, output.size()));
    }

    private void note(String event) {
        original.cluster().timeline().note(event);
    }

    @Override
    public void close() {
        shadow.close();
    }
}
