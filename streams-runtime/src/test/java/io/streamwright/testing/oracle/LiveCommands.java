package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.streamwright.change.deploy.SimulatedFill;
import io.streamwright.drain.ApplicationDrain;
import io.streamwright.drain.DrainException;
import io.streamwright.drain.SimulatedDrain;
import io.streamwright.log.LogClient;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.savepoint.SimulatedSavepoint;
import io.streamwright.testing.oracle.CommandProcess.Fate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;

/**
 * Saves and drains a running application at random moments, and later restores each savepoint.
 *
 * <p>With a restore, the readers of the outputs go back to the moment of the command's last reading. They then end with the batch
 * results only if the savepoint has exactly the state of that moment.
 */
final class LiveCommands {
    static final String RESTORED = "a savepoint of a running application continues with the batch results";
    static final String SUCCEEDS = "once faults stop, a savepoint succeeds and a drain ends";
    static final String OTHER_ID = "moved";

    /** Outlasts all disturbances. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(3);

    private final Choices choices;
    private final SimulatedApp app;
    private final Disturbances disturbances;
    private final Bystanders bystanders;
    private final Path directory;
    private final Consumer<Situation> met;
    private final DrainAudit drains;
    private final UnaryOperator<LogClient> lookups;
    private final Map<Path, Cut> savepoints = new LinkedHashMap<>();

    private boolean isBusy;
    private long slowUntilMs;

    /** The world around the application. */
    interface Surroundings {
        /** Returns an action that brings back its present state. */
        Runnable backUp();
    }

    private record Cut(long timeMs, List<Runnable> backups, Set<Situation> situations) {}

    /** Prepares an application that has not started. */
    LiveCommands(
            Choices choices,
            SimulatedApp app,
            Disturbances disturbances,
            Bystanders bystanders,
            Path directory,
            Consumer<Situation> met) {
        this.choices = choices;
        this.app = app;
        this.disturbances = disturbances;
        this.bystanders = bystanders;
        this.directory = directory;
        this.met = met;
        drains = new DrainAudit(app);
        Dice dice = choices.dice("load");
        if (dice.oneIn(6) && choices.takes("rare-lookups")) {
            app.instances().forEach(SimulatedInstance::lookUpRarely);
            lookups = UnaryOperator.identity();
        } else {
            lookups = SimulatedInstance::withFrequentLookups;
        }
        app.afterEachStep(() -> {
            if (isBusy) {
                bystanders.writeOnce();
            }
        });
        // Otherwise most records would pass all tasks between two requests of a command.
        app.cluster()
                .beforeEachCommit(transaction -> app.instanceOf(transaction.client())
                        .filter(sender -> app.elapsedMs() < slowUntilMs && sender.isSteady())
                        .ifPresent(sender -> sender.stallWorker(dice.between(50, 400))));
    }

    /** Runs a savepoint and a drain in either order, each after a random part of a time. */
    void run(long maxDelayMs, Surroundings surroundings) {
        for (String step : choices.dice("commands")
                .pick(List.of(List.of("save", "drain"), List.of("save", "drain"), List.of("drain", "save")))) {
            Dice dice = choices.dice(step);
            if (choices.takes(step)) {
                long delayMs = maxDelayMs * dice.between(0, 99) / 100;
                slowUntilMs = dice.oneIn(3) ? 0 : app.elapsedMs() + delayMs + 4_000;
                app.runFor(delayMs);
                if (step.equals("save")) {
                    save(dice, surroundings);
                } else {
                    drain(dice, surroundings);
                }
            }
        }
    }

    Savepoint save(Dice dice, Surroundings surroundings) {
        save(dice, surroundings, bystanders::awaitResult);
        return Savepoint.open(Iterables.getLast(savepoints.keySet()));
    }

    private void save(Dice dice, Surroundings surroundings, Runnable afterFailure) {
        Path target = directory.resolve("savepoint" + savepoints.size());
        boolean needsPause = dice.oneIn(2);
        repeat(
                "savepoint",
                dice,
                process -> {
                    process.onStableOffsets(() -> savepoints.put(target, cut(surroundings)));
                    isBusy = needsPause;
                    Savepoints command = Savepoints.of(app.settingsOfTools(), process.log(lookups))
                            .withProgress(this::note);
                    Situation.in(SimulatedSavepoint.create(command, target, process.time()))
                            .forEach(met);
                },
                () -> {
                    assertThat(target).doesNotExist();
                    afterFailure.run();
                });
        savepoints.get(target).situations.forEach(met);
    }

    /** The dead letters stay, since a replay must tell by itself which of them a restore has made void. */
    private Cut cut(Surroundings surroundings) {
        Set<String> outputs = app.tasks().stream()
                .flatMap(task -> app.sinksOf(task).stream())
                .filter(topic -> !topic.startsWith(app.id() + "-") && !topic.equals(FailingRecords.TOPIC))
                .collect(Collectors.toSet());
        List<Runnable> backups = new ArrayList<>(List.of(surroundings.backUp()));
        app.cluster().partitions().stream()
                .filter(partition -> outputs.contains(partition.name().topic()))
                .forEach(output -> backups.add(output.backUp()));
        return new Cut(app.elapsedMs(), backups, Situation.in(app));
    }

    void drain(Dice dice, Surroundings surroundings) {
        repeat(
                "drain",
                dice,
                process -> {
                    process.onStableOffsets(this::noteReadingOfDrain);
                    SimulatedDrain.run(drainOf(process), DRAIN_TIMEOUT, process.time());
                },
                () -> {
                    if (dice.oneIn(2)) {
                        resume(dice);
                    }
                });
        met.accept(Situation.DRAINED);
        drains.drained();
        for (int rounds = dice.between(1, 2); rounds > 0; rounds--) {
            bystanders.writeOnce();
            disturbances.reopenTasks(dice);
            app.runFor(dice.pick(List.of(300, 300, 1_500, 5_000)));
        }
        if (dice.oneIn(8) && choices.takes("save-drained")) {
            save(dice, surroundings, () -> {});
            met.accept(Situation.SAVED_WHILE_DRAINED);
        }
        resume(dice);
    }

    private void noteReadingOfDrain() {
        drains.read();
        drains.unread(app.committedOffsets()).findAny().ifPresent(any -> met.accept(Situation.DRAINED_REPARTITION));
        drains.pendingCalls().findAny().ifPresent(any -> met.accept(Situation.DRAINED_CALLS));
        if (SimulatedFill.isUnfinished(app.cluster(), app.id())) {
            met.accept(Situation.DRAINED_FILL);
        }
    }

    private void resume(Dice dice) {
        drains.resuming();
        repeat("resume", dice, process -> drainOf(process).resume(), () -> {});
    }

    private ApplicationDrain drainOf(CommandProcess process) {
        return ApplicationDrain.of(app.settingsOfTools(), process.log(lookups)).withProgress(line -> {
            note(line);
            if (line.startsWith("records wait for earlier input")) {
                met.accept(Situation.DRAINED_UP_TO_ENDS);
            }
        });
    }

    /** Tries a command with faults of its own, then with those of the cluster, and then without any. */
    private void repeat(String name, Dice dice, Consumer<CommandProcess> command, Runnable afterFailure) {
        Fate drawn = dice.pick(List.of(Fate.values()));
        for (int attempt = 1; ; attempt++) {
            Fate fate = attempt == 1 && choices.takes(name + "-fault") ? drawn : Fate.UNHARMED;
            note(name + " begins, " + fate);
            try {
                command.accept(new CommandProcess(app, dice, fate, met));
                note(name + " has ended");
                return;
            } catch (CommandProcess.KilledException killed) {
                note(name + " is killed");
            } catch (KafkaException failure) {
                if (attempt == 3 || failure instanceof DrainException) {
                    throw new Violation(SUCCEEDS, failure.toString(), failure);
                }
                note(name + " fails: " + failure);
                met.accept(Situation.COMMAND_FAILED);
            } finally {
                isBusy = false;
            }
            afterFailure.run();
            if (attempt == 2) {
                app.runFor(30_000);
                app.cluster().network().dropFaults();
                app.runFor(30_000);
            }
        }
    }

    /** Restores each savepoint under the same id and then under another. {@code check} runs the application to its end. */
    void restoreEach(Runnable check) {
        bystanders.checkEnd();
        disturbances.cancel();
        for (String id : List.of(app.id(), OTHER_ID)) {
            savepoints.forEach((path, cut) -> {
                String step = path.getFileName() + "-as-" + id;
                if (choices.takes(step)) {
                    try {
                        note(step + ", cut at " + cut.timeMs);
                        restore(Savepoint.open(path), cut, id);
                        check.run();
                        bystanders.checkEnd();
                    } catch (AssertionError wrong) {
                        throw new Violation(RESTORED, step + ": " + wrong.getMessage(), wrong);
                    }
                }
            });
        }
    }

    private void restore(Savepoint savepoint, Cut cut, String id) {
        app.stop(false);
        app.cluster().writeSkippedMarkers();
        if (!id.equals(app.id())) {
            app.rename(id);
        }
        app.savepoints().restore(savepoint, RestoreOptions.defaults().overwriting());
        cut.backups.forEach(Runnable::run);
        bystanders.writeOnce();
        app.deploy(app.blueprint());
    }

    private void note(String event) {
        app.cluster().timeline().note(event);
    }
}
