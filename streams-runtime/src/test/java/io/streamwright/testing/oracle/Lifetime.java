package io.streamwright.testing.oracle;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.change.deploy.SimulatedFill;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import io.streamwright.testing.Warnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Takes an {@link Application} through a random sequence of {@link Action}s, with {@link Disturbances}. Its outputs never go back. */
final class Lifetime implements AutoCloseable {
    static final String RESULTS =
            "after any actions, all input is processed and the results equal the batch computation";

    /** Lets a fill outlast the start of a command. */
    private static final long SLOW_COMMIT_MS = 900;

    private static final Set<Action> READING_AGAIN = Set.of(Action.RESET, Action.RESTORE, Action.SHADOW);

    private final Choices choices;
    private final Path savepoints;
    private final Tally tally;
    private final Application application;
    private final SimulatedApp app;
    private final Operators operators;
    private final Repairs repairs;
    private final LiveCommands commands;
    private final Switches switches;

    private int commits;
    private int lastSlowCommit;

    Lifetime(Choices all, Path directory, List<Object> history, Tally tally) throws IOException {
        this.savepoints = Files.createDirectories(directory.resolve("savepoints"));
        this.tally = tally;
        if (all.has(Feature.STREAMS)) {
            choices = StreamApplication.supported(Switches.supported(all));
            application = new StreamApplication(choices, directory, history, tally);
        } else {
            choices = TableApplication.supported(Switches.supported(all));
            application = new TableApplication(choices, directory, history, tally);
        }
        app = application.app();
        operators = new Operators(choices, application, tally);
        repairs = new Repairs(choices, application, operators, savepoints);
        commands = new LiveCommands(
                choices, app, application.disturbances(), application.bystanders(), savepoints, tally::meet);
        switches = new Switches(choices, application, repairs, commands, tally);
        app.cluster().beforeEachCommit(transaction -> {
            if (++commits <= lastSlowCommit) {
                app.instanceOf(transaction.client()).ifPresent(sender -> sender.stallWorker(SLOW_COMMIT_MS));
            }
        });
    }

    SimulatedApp app() {
        return app;
    }

    void check() {
        tally.begin(choices.seed());
        Warnings.ofAll(
                warning -> {
                    if (switches.isOfShadow(warning)) {
                        application.note("unheeded: " + warning);
                    } else {
                        operators.hear(warning);
                    }
                },
                this::liveUnlessStopped);
    }

    private void liveUnlessStopped() {
        try {
            live();
        } catch (Violation stop) {
            if (!application.hasToStopFor(String.valueOf(stop.getMessage()))) {
                throw stop;
            }
            tally.stopped("a joined table has another partitioner");
        }
    }

    private void live() {
        application.begin();
        int steps = choices.dice("deployments").between(2, 5)
                + (Feature.hasOnlyDeployments(choices) ? 0 : 2)
                + (choices.has(Feature.ACCOUNTS) ? 2 : 0);
        for (int number = 1; number <= steps; number++) {
            Step step = Step.of(number, choices);
            if (choices.takes(step.name())) {
                act(Action.draw(choices, step.name(), this::isPossible), step);
            }
        }
        if (choices.has(Feature.SWITCHES)) {
            endWithASwitch(Step.of(++steps, choices));
        }
        application.checkEnd(repairs::replay);
        if (choices.has(Feature.GOING_BACK) && isPossible(Action.RESTORE)) {
            goBackOnceMore(Step.of(steps + 1, choices));
        }
    }

    private void act(Action action, Step step) {
        application.note(step + ": " + action);
        if (action == Action.MOVE || action == Action.RESCALE) {
            switches.giveUp(); // a shadow follows neither
        } else if (action == Action.RESET || action == Action.RESTORE) {
            switches.originalGoesBack();
        }
        if (take(action, step)) {
            tally.took(action);
        } else {
            tally.stopped(action + " is refused");
        }
        if (choices.has(Feature.EARLY_MENDS) && application.isRunning() && choices.takes(step + "-mend")) {
            application.mendUnderLoad(step);
        }
    }

    private void endWithASwitch(Step step) {
        if (!switches.hasShadow() && !tally.hasTaken(Action.SWITCH)) {
            act(Action.SHADOW, step);
        }
        if (switches.hasShadow()) {
            act(Action.SWITCH, step);
        }
        if (switches.hasLeftovers() && step.dice().oneIn(2)) {
            act(Action.CLEAR_UP, step);
        }
    }

    private boolean isPossible(Action action) {
        return application.allows(action)
                && switch (action) {
                    case DEPLOY, SKIP, REPLAY, BACK_UP, DRAIN, CLEAN, RESET, RESCALE -> true;
                    case SAVE, EDIT -> application.hasState();
                    case RESTORE -> repairs.hasSavepoint();
                    case SHADOW -> true;
                    case COMPARE, SWITCH -> switches.hasShadow();
                    case CLEAR_UP -> switches.hasLeftovers();
                    // A user who lacks an ACL could not finish it, and the former id is given up first.
                    case MOVE -> application.hasState() && !choices.has(Feature.ACLS);
                };
    }

    /** Returns false if the action was refused. */
    private boolean take(Action action, Step step) {
        if (tally.hasTaken(Action.RESCALE) && READING_AGAIN.contains(action)) {
            acceptMisplacedRows();
        }
        return switch (action) {
            case DEPLOY -> deploy(step);
            case SKIP -> skip(step);
            case REPLAY -> application.replay(() -> replay(step));
            case SAVE -> save(step);
            case BACK_UP -> backUp(step);
            case RESTORE -> repair(step, () -> restore(step));
            case EDIT -> repair(step, () -> repairs.edit(step));
            case MOVE -> repair(step, () -> repairs.move(step));
            case RESET -> repair(step, () -> repairs.reset(step));
            case RESCALE -> application.rescale(step, rescaling -> repairs.rescale(step, rescaling));
            case DRAIN -> drain(step);
            case CLEAN -> clean(step);
            case SHADOW -> shadow(step);
            case COMPARE -> switches.compare(step);
            case SWITCH -> switches.switchOver(step);
            case CLEAR_UP -> switches.clearUp();
        };
    }

    /** Input from before a rescale has rows in their former partitions. The user leaves that risk to the questions of the commands. */
    private void acceptMisplacedRows() {
        app.accept(app.cluster().topics().names().stream()
                .filter(topic -> !topic.startsWith(app.id() + "-"))
                .sorted()
                .map(topic -> "misplaced:" + topic)
                .toList());
    }

    private boolean deploy(Step step) {
        var durationMs = new AtomicLong();
        boolean isDone = application.deploy(step, () -> durationMs.set(disturb(step)));
        produce(step, durationMs.get());
        return isDone;
    }

    private boolean shadow(Step step) {
        switches.startShadow(step);
        run(step);
        return true;
    }

    private boolean replay(Step step) {
        switches.replay(step);
        return repairs.replay(step);
    }

    private boolean skip(Step step) {
        application.breakRecords(step);
        run(step);
        return true;
    }

    private boolean save(Step step) {
        stopForCommand(step);
        boolean isDone = repairs.save(step);
        run(step);
        return isDone;
    }

    private boolean backUp(Step step) {
        prepareLiveCommand(step);
        repairs.keep(step, commands.save(step.dice(), application::backUp));
        return true;
    }

    private boolean drain(Step step) {
        prepareLiveCommand(step);
        commands.drain(step.dice(), application::backUp).ifPresent(backup -> repairs.keep(step, backup));
        return true;
    }

    private void prepareLiveCommand(Step step) {
        application.startIfStopped();
        if (SimulatedFill.isUnfinished(app.cluster(), app.id())) {
            application.slowDown(40);
            lastSlowCommit = commits + 12;
        }
        application.disturbances().scheduleSome(step.name(), 2_000);
        application.produce(step, 2_000);
        if (choices.has(Feature.BACKLOGS)) {
            commands.buildUpBacklog(step.dice().between(0, 1_500));
        }
    }

    /** Leaves the application stopped in some seeds, so that the next action meets state that has not run yet. */
    private boolean repair(Step step, BooleanSupplier command) {
        stopForCommand(step);
        boolean isDone = command.getAsBoolean();
        if (!step.dice().oneIn(3) && choices.takes(step + "-run")) {
            run(step);
        }
        return isDone;
    }

    private boolean restore(Step step) {
        boolean isDone = repairs.restoreAny(step);
        if (isDone && !step.dice().oneIn(3)) {
            application.goBack();
        }
        return isDone;
    }

    private void goBackOnceMore(Step step) {
        application.note(step + ": " + Action.RESTORE);
        if (take(Action.RESTORE, step)) {
            application.checkEnd(repairs::replay);
        }
    }

    private boolean clean(Step step) {
        application.changeInput(step.name());
        application.clean(step);
        return true;
    }

    private void stopForCommand(Step step) {
        application.stop(step.dice().oneIn(3) && choices.takes(step + "-crash"));
        application.changeInput(step + "-stopped");
        app.runUntil("all partitions are available", app.cluster()::isAvailable);
        app.cluster().writeSkippedMarkers();
    }

    private void run(Step step) {
        application.startIfStopped();
        produce(step, disturb(step));
    }

    /** Returns the time over which the faults are spread. */
    private long disturb(Step step) {
        long durationMs = step.dice().pick(List.of(300, 600, 2_000));
        application.disturbances().scheduleSome(step.name(), durationMs);
        return durationMs;
    }

    /** Runs with live input. Half of the runs end after a few commits, and their producers go on during the next action. */
    private void produce(Step step, long durationMs) {
        Dice dice = step.dice();
        application.produce(step, durationMs);
        if (dice.oneIn(2) && choices.takes(step + "-cut")) {
            int enough = commits + dice.between(0, 4);
            long endMs = app.elapsedMs() + TableApplication.QUIET_MS;
            app.interruptWhen(() -> commits >= enough || app.elapsedMs() > endMs);
        } else {
            app.runFor(durationMs + dice.pick(List.of(0, 500, 5_000)));
        }
    }

    @Override
    public void close() throws IOException {
        try (application;
                switches) {
            MoreFiles.deleteRecursively(savepoints, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
