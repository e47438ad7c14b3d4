package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.change.deploy.SimulatedFill;
import io.streamwright.drain.ApplicationDrain;
import io.streamwright.drain.DrainException;
import io.streamwright.drain.SimulatedDrain;
import io.streamwright.log.client.EngineLog;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.runtime.Violation;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.savepoint.SimulatedSavepoint;
import io.streamwright.testing.oracle.CommandProcess.Fate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;

/** Saves and drains a running application. */
final class LiveCommands {
    static final String SUCCEEDS = "once faults stop, a savepoint succeeds and a drain ends";

    /** Outlasts all disturbances. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(3);

    private final Choices choices;
    private final SimulatedApp app;
    private final Disturbances disturbances;
    private final Bystanders bystanders;
    private final Path directory;
    private final Consumer<Situation> met;
    private final DrainAudit drains;
    private final UnaryOperator<EngineLog> lookups;

    private int savepoints;
    private boolean isBusy;
    private long slowUntilMs;

    /** A savepoint, with the action that takes the model back to the moment of the command's last reading. */
    record Backup(Savepoint savepoint, Runnable model) {}

    private record Cut(Runnable model, Set<Situation> situations) {}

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
        if ((dice.oneIn(6) && choices.takes("rare-lookups")) || choices.has(Feature.ACLS)) {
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

    /** Runs for a while with slow commits, which last into the next command. */
    void buildUpBacklog(long durationMs) {
        slowUntilMs = app.elapsedMs() + durationMs + 4_000;
        app.runFor(durationMs);
    }

    Backup save(Dice dice, Supplier<Runnable> model) {
        return save(dice, model, bystanders::awaitResult);
    }

    private Backup save(Dice dice, Supplier<Runnable> model, Runnable afterFailure) {
        Path target = directory.resolve("savepoint" + savepoints++);
        var cut = new AtomicReference<Cut>();
        boolean needsPause = dice.oneIn(2);
        repeat(
                "savepoint",
                dice,
                process -> {
                    process.onStableOffsets(() -> cut.set(new Cut(model.get(), Situation.in(app))));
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
        cut.get().situations.forEach(met);
        return new Backup(Savepoint.open(target), cut.get().model);
    }

    /** Drains and resumes. Some users take a savepoint in between. */
    Optional<Backup> drain(Dice dice, Supplier<Runnable> model) {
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
        Optional<Backup> backup = Optional.empty();
        if (dice.oneIn(8) && choices.takes("save-drained")) {
            backup = Optional.of(save(dice, model, () -> {}));
            met.accept(Situation.SAVED_WHILE_DRAINED);
        }
        resume(dice);
        return backup;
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

    private void note(String event) {
        app.cluster().timeline().note(event);
    }
}
