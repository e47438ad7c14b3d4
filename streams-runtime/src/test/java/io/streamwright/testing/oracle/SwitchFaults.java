package io.streamwright.testing.oracle;

import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.testing.oracle.SwitchAttempts.Stage;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Ties faults and further input to the stages of a switch, which are too short for a random moment. */
record SwitchFaults(Choices choices, Step step, Application original, Successor shadow, SwitchAttempts attempts) {
    /** The time over which the faults of a side are spread. */
    private static final long FAULTS_MS = 4_000;

    /** Returns false if the user has declined a question. */
    boolean switchOver() {
        SimulatedApp app = original.app();
        app.instances()
                .forEach(instance -> instance.expectRefusal(refusal -> attempts.hasReached(Stage.RETIRED)
                        && refusal.getMessage().contains("is retired")));
        sometimes("slow-clock", this::holdWatermarks);
        schedule(dice("stages"));
        for (String name : List.of("interrupt0", "interrupt1")) {
            sometimes(name, dice -> {
                attempts.interrupt(dice);
                if (dice.oneIn(2)) {
                    dice.pick(List.of(original.disturbances(), shadow.disturbances()))
                            .reopenTasks(dice);
                }
                app.runFor(dice.between(0, 1_500));
                sometimes(name + "-cancel", own -> {
                    attempts.cancel(own);
                    app.runFor(own.between(0, 1_500));
                });
            });
        }
        return attempts.finish(dice("finish"));
    }

    /** Keeps one side from seeing its upstream tasks advance and its partitions fall silent, so that its clocks are behind at the cut. */
    private void holdWatermarks(Dice dice) {
        SimulatedApp side = dice.pick(List.of(original.app(), shadow.app()));
        int durationMs = dice.between(2_000, 8_000);
        original.note("background requests of " + side.id() + " fail for " + durationMs + " ms");
        side.instances().forEach(instance -> instance.background().fail(durationMs));
    }

    private void schedule(Dice dice) {
        SimulatedApp app = original.app();
        List<Stage> stages = List.of(Stage.values());
        var commits = new AtomicInteger();
        attempts.beforeEachStep(() ->
                app.at(app.elapsedMs(), () -> original.changeInput(step + "-switch" + commits.incrementAndGet())));
        at(dice.pick(stages), "reopen", original.disturbances()::reopenTasks);
        at(dice.pick(stages), "faults", any -> original.disturbances().scheduleSome(step.name(), FAULTS_MS));
        at(
                dice.pick(stages),
                "faults-of-shadow",
                any -> shadow.disturbances().scheduleSome(step + "-shadow", FAULTS_MS));
        at(dice.pick(stages), "late-original", own -> delayRequests(app, own));
        at(
                dice.pick(List.of(Stage.BOTH_CUT, Stage.RETIRED, Stage.LIVE)),
                "late-shadow",
                own -> delayRequests(shadow.app(), own));
        at(Stage.RETIRED, "clocks", any -> attempts.noteRaisedClocks());
    }

    private void at(Stage stage, String name, Consumer<Dice> action) {
        var isPending = new AtomicBoolean(choices.takes(step + "-" + name));
        original.app().afterEachStep(() -> {
            if (isPending.get() && !attempts.areOver() && attempts.hasReached(stage)) {
                isPending.set(false);
                action.accept(dice(name));
            }
        });
    }

    private void delayRequests(SimulatedApp side, Dice dice) {
        SimulatedInstance instance = dice.pick(side.instances());
        int durationMs = dice.between(200, 2_000);
        original.note(instance + " reads no requests for " + durationMs + " ms");
        instance.stallRequests(durationMs);
    }

    private void sometimes(String name, Consumer<Dice> action) {
        Dice dice = dice(name);
        if (!attempts.areOver() && dice.oneIn(2) && choices.takes(step + "-" + name)) {
            action.accept(dice);
        }
    }

    private Dice dice(String name) {
        return choices.dice(step + "-" + name);
    }
}
