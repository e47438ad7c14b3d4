package io.streamwright.testing.oracle;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.change.deploy.SimulatedFill;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.testing.Warnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Takes an application through a random sequence of {@link Action}s, with {@link Disturbances}. Its outputs never go back, and the
 * {@link Judge} reads them whenever it has settled.
 */
final class Lifetime implements AutoCloseable {
    /** Lets a fill outlast the start of a command. */
    private static final long SLOW_COMMIT_MS = 900;

    private final Choices choices;
    private final Path savepoints;
    private final List<Object> history;
    private final Tally tally;
    private final RandomVersions versions;
    private final List<Version> deployed = new ArrayList<>();
    private final TableApplication tables;
    private final SimulatedApp app;
    private final Repairs repairs;
    private final LiveCommands commands;

    private int commits;
    private int lastSlowCommit;

    Lifetime(Choices all, Path directory, List<Object> history, Tally tally) throws IOException {
        this.choices = all.without(Set.of(Feature.DELETED_TOPIC, Feature.FAILING_RECORDS))
                .without(
                        all.has(Feature.FORWARDED_EDITS) || all.has(Feature.RESCALES)
                                ? Set.of(Feature.SCHEMA_IDS)
                                : Set.of());
        this.savepoints = Files.createDirectories(directory.resolve("savepoints"));
        this.history = history;
        this.tally = tally;
        versions = new RandomVersions(choices);
        tables = new TableApplication(choices, directory, history, tally);
        app = tables.app;
        repairs = new Repairs(choices, tables, savepoints);
        commands = new LiveCommands(choices, app, tables.disturbances, tables.bystanders, savepoints, tally::meet);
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
        Warnings.ofAll(tables.judge::hear, this::live);
    }

    private void live() {
        tables.begin(versions.first());
        deployed.add(tables.code());
        int steps = choices.dice("deployments").between(2, 5) + (hasOnlyDeployments() ? 0 : 2);
        for (int number = 1; number <= steps; number++) {
            String step = "d" + number;
            if (choices.takes(step)) {
                Action action = Action.draw(choices, step, this::isPossible);
                tables.note(step + ": " + action);
                if (take(action, step, number)) {
                    tally.took(action);
                }
            }
        }
        tables.bugs.fix();
        tables.startIfStopped();
        if (!hasOnlyDeployments() && choices.dice("last").oneIn(2) && choices.takes("last")) {
            tables.settle();
            changeRows("last"); // reveals wrong state that no output shows yet
        }
        if (tables.bugs.needReplay()) {
            tables.settle();
            replay();
        }
        tables.checkEnd();
    }

    private boolean hasOnlyDeployments() {
        return EnumSet.range(Feature.LENIENT, Feature.CLEANING).stream().noneMatch(choices::has);
    }

    private boolean isPossible(Action action) {
        return switch (action) {
            case DEPLOY, SKIP, BACK_UP, DRAIN, CLEAN, RESET -> true;
            case REPLAY -> tables.bugs.haveStruck();
            case SAVE, EDIT -> tables.hasState();
            case RESTORE -> repairs.hasSavepoint();
            // The dead letters of the former id are those of another application.
            case MOVE ->
                tables.hasState() && !tables.bugs.needReplay() && !app.id().equals(LiveCommands.OTHER_ID);
            case RESCALE -> readsAllInputs();
        };
    }

    private boolean readsAllInputs() {
        return tables.bases.topics().stream()
                .allMatch(topic -> topic.equals(BaseTables.STREAM)
                        || tables.code().find(topic).isPresent());
    }

    /** Returns false if the action was refused. */
    private boolean take(Action action, String step, int number) {
        Dice dice = choices.dice(step);
        return switch (action) {
            case DEPLOY -> deploy(step, number, dice);
            case SKIP -> skip(step, number, dice);
            case REPLAY -> replay();
            case SAVE -> save(step, number, dice);
            case BACK_UP -> backUp(step, number, dice);
            case RESTORE -> repair(step, number, dice, () -> restore(step, dice));
            case EDIT ->
                repair(step, number, dice, () -> {
                    tables.goBack();
                    return repairs.edit(step);
                });
            case MOVE -> repair(step, number, dice, () -> repairs.move(step));
            case RESET -> repair(step, number, dice, () -> repairs.reset(step));
            case RESCALE -> rescale(step, dice);
            case DRAIN -> drain(step, number, dice);
            case CLEAN -> clean(step, dice);
        };
    }

    /** Around some deployments the input pauses, so that each record that is written must be due to the deployment. */
    private boolean deploy(String step, int number, Dice dice) {
        boolean pausesInput = dice.oneIn(choices.has(Feature.LOOKUPS) ? 2 : 3) && choices.takes(step + "-paused");
        if (pausesInput) {
            tables.settle();
        }
        Map<String, Integer> before = tables.views.countRecords();
        Version former = tables.code();
        boolean crashes = dice.oneIn(2) && choices.takes(step + "-crash");
        boolean losesLeader = dice.oneIn(2) && choices.takes(step + "-outage");
        tables.stop(crashes);
        if (dice.oneIn(2) && !pausesInput && !hasOnlyDeployments()) {
            changeRows(step + "-stopped");
        }
        if (losesLeader) {
            tables.disturbances.interruptAPartition(choices.dice(step + "-outage"));
        }
        Dice fix = choices.dice(step + "-fix");
        if (!fix.oneIn(3)) {
            tables.bugs.fix();
        }
        Version next = tables.bugs.needReplay() && fix.oneIn(2)
                ? versions.rebuildOne(former, fix)
                : versions.next(deployed, step);
        tables.deployOrGoBack(next);
        deployed.add(tables.code());
        tables.slowDown(!dice.oneIn(3) && choices.takes(step + "-slow") ? 20 : 0);
        long durationMs = disturb(step, dice);
        if (pausesInput) {
            settleWithLookups(former);
            tables.views.checkNoExtraRecords(before, tables.judge::wasWarnedOf);
        }
        produce(step, number, dice, durationMs);
        return tables.code().equals(next);
    }

    /** Asks the tables whose sources were all read before the deployment. */
    private void settleWithLookups(Version former) {
        List<View> asked = Lookups.tablesOf(tables.code(), choices).stream()
                .filter(view -> !tables.code()
                        .dependsOn(
                                view,
                                base -> base.inputs().isEmpty()
                                        && !former.views().contains(base)))
                .toList();
        tables.lookups.ask(
                asked, tables.bases.timeMs() - choices.dice("lookups").pick(List.of(0, 3, 30)));
        tables.settle();
        if (!tables.bugs.needReplay()) {
            asked.forEach(view -> tables.judge.compareLookups(tables.lookups, view));
        }
    }

    private boolean skip(String step, int number, Dice dice) {
        tables.bugs.breakSome(step);
        tables.bases.change(step, Bugs::drawUnusual);
        run(step, number, dice);
        return true;
    }

    private boolean replay() {
        tables.bugs.fix();
        app.cluster().network().dropFaults();
        tables.awaitTransactions();
        tables.note("replayed: "
                + app.deadLetters().withWarnings(tables.judge::hear).replay(any -> true));
        tables.bugs.replayed();
        return true;
    }

    private boolean save(String step, int number, Dice dice) {
        stopForCommand(step, dice);
        repairs.save(step);
        run(step, number, dice);
        return true;
    }

    private boolean backUp(String step, int number, Dice dice) {
        prepareLiveCommand(step, number);
        var atTheCut = new AtomicReference<Runnable>();
        Savepoint saved = commands.save(dice, () -> atTheCut.updateAndGet(earlier -> tables.backUp()));
        repairs.keep(step, saved, atTheCut.get());
        return true;
    }

    private boolean drain(String step, int number, Dice dice) {
        prepareLiveCommand(step, number);
        commands.drain(dice, tables::backUp);
        return true;
    }

    private void prepareLiveCommand(String step, int number) {
        tables.startIfStopped();
        if (SimulatedFill.isUnfinished(app.cluster(), app.id())) {
            tables.slowDown(40);
            lastSlowCommit = commits + 12;
        }
        tables.disturbances.scheduleSome(step, 2_000);
        tables.bases.schedule(number, 2_000);
    }

    /** Leaves the application stopped in some seeds, so that the next action meets state that has not run yet. */
    private boolean repair(String step, int number, Dice dice, BooleanSupplier command) {
        stopForCommand(step, dice);
        boolean isDone = command.getAsBoolean();
        if (!dice.oneIn(3) && choices.takes(step + "-run")) {
            run(step, number, dice);
        }
        return isDone;
    }

    private boolean restore(String step, Dice dice) {
        boolean isDone = repairs.restoreAny(step, dice);
        if (isDone && !dice.oneIn(3)) {
            tables.goBack();
            deployed.add(tables.code());
        }
        return isDone;
    }

    /** The manual has the producers stop for this command. */
    private boolean rescale(String step, Dice dice) {
        tables.settle();
        tables.stop(dice.oneIn(3));
        tables.awaitTransactions();
        return readsAllInputs() && repairs.rescale(step);
    }

    private boolean clean(String step, Dice dice) {
        changeRows(step);
        tables.cleanInputs(dice);
        return true;
    }

    private void stopForCommand(String step, Dice dice) {
        tables.stop(dice.oneIn(3) && choices.takes(step + "-crash"));
        changeRows(step + "-stopped");
        app.runUntil("all partitions are available", app.cluster()::isAvailable);
        app.cluster().writeSkippedMarkers();
    }

    private void changeRows(String step) {
        tables.bases.change(step, dice -> dice.between(1, 9));
    }

    private void run(String step, int number, Dice dice) {
        tables.startIfStopped();
        produce(step, number, dice, disturb(step, dice));
    }

    /** Returns the time over which the faults are spread. */
    private long disturb(String step, Dice dice) {
        long durationMs = dice.pick(List.of(300, 600, 2_000));
        tables.disturbances.scheduleSome(step, durationMs);
        return durationMs;
    }

    /** Runs with live input. Half of the runs end after a few commits, and their producers go on during the next action. */
    private void produce(String step, int number, Dice dice, long durationMs) {
        tables.bases.schedule(number, durationMs);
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
        history.addAll(app.cluster().timeline().events());
        try (tables) {
            MoreFiles.deleteRecursively(savepoints, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
