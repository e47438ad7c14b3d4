package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.Question;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.LogProvider;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.replay.SimulatedReplay;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.SavepointException;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.topology.ShadowTopics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.AuthorizationException;

/** Has the {@link Operators} run the commands that save, replace or repair the state of an {@link Application}. */
final class Repairs {
    private static final int CHANGES_OF_A_RESTORE = 30;
    private static final int CHANGES_OF_A_REPLAY = 3;

    private final Choices choices;
    private final Application application;
    private final SimulatedApp app;
    private final Operators operators;
    private final Path directory;
    private final Runnable toEmptyState;
    private final List<Saved> savepoints = new ArrayList<>();

    /** A savepoint, with the action that takes the model back to it, and whether its user saw all topics. */
    private record Saved(String step, Savepoint savepoint, Runnable model, boolean isWhole) {}

    /** Takes an application that has not started. */
    Repairs(Choices choices, Application application, Operators operators, Path directory) {
        this.choices = choices;
        this.application = application;
        this.app = application.app();
        this.operators = operators;
        this.directory = directory;
        this.toEmptyState = application.backUp();
    }

    boolean hasSavepoint() {
        return !savepoints.isEmpty();
    }

    /** Those of a retired application lack its successor's history. */
    void forgetSavepoints() {
        savepoints.clear();
    }

    void keep(Step step, LiveCommands.Backup backup) {
        savepoints.add(new Saved(step.name(), backup.savepoint(), backup.model(), true));
    }

    boolean save(Step step) {
        RestrictedLog user = Users.draw(choices, app, step);
        Path target = directory.resolve(step.name());
        try {
            Savepoint saved = tool(user.around(app.logOfTools())).create(target);
            savepoints.add(new Saved(step.name(), saved, application.backUp(), Users.seesAll(app, user)));
            return true;
        } catch (AuthorizationException refusal) {
            assertThat(choices.has(Feature.ACLS))
                    .as("the user lacks an ACL: %s", refusal)
                    .isTrue();
            assertThat(target).as("after %s", refusal).doesNotExist();
            return false;
        }
    }

    boolean restoreAny(Step step) {
        return restore(step, step.dice().pickByName(savepoints, Saved::step));
    }

    /** The former id is given up first, so it takes a savepoint of the present state. */
    boolean move(Step step) {
        save(step);
        app.removeSetting(StreamsConfig.SHADOW_OF_CONFIG);
        app.rename(ApplicationIds.afterMove(step));
        BooleanSupplier restore = () -> restore(step, Iterables.getLast(savepoints));
        if (!(application.hasLostUnreadInput() ? operators.acceptingLosses(restore) : restore.getAsBoolean())) {
            throw new Violation(Operators.NOT_REFUSED, "a new savepoint is refused under another id");
        }
        return true;
    }

    boolean edit(Step step) {
        if (!save(step)) {
            return false;
        }
        Saved saved = Iterables.getLast(savepoints);
        try (SavepointEdit edit = saved.savepoint.edit(directory.resolve(step + "-edited"))) {
            application.edit(step, saved.savepoint, edit);
            savepoints.add(new Saved(step + "-edited", edit.commit(), application.backUp(), saved.isWhole));
        } catch (SavepointException refusal) {
            boolean isHidden = !saved.isWhole && refusal.getMessage().contains("the savepoint has no store");
            boolean isMisplaced = refusal.getMessage().contains("is not partitioned by the hash")
                    && operators.haveAccepted(Question.MISPLACED);
            if (!isHidden && !isMisplaced) {
                throw refusal;
            }
            application.note(refusal);
            return false;
        } finally {
            saved.model.run();
        }
        return restore(step, Iterables.getLast(savepoints));
    }

    private boolean restore(Step step, Saved saved) {
        application.note("restore of " + saved.step);
        return replaceState(step, saved.model, restoring(saved.savepoint, saved.isWhole));
    }

    private Operators.Command restoring(Savepoint savepoint, boolean isWhole) {
        return (log, answers, isDryRun) -> {
            RestoreOptions options =
                    RestoreOptions.defaults().overwriting().withIntermediateTopics(answers.intermediate);
            for (String answer : answers.accepted) {
                if (answer.equals(Answers.FROM_EARLIEST)) {
                    options = options.startingAt(StartingPoint.earliest());
                } else if (isWhole || !answer.equals(Question.HIDDEN_TOPICS.answer())) {
                    options = options.accepting(answer);
                }
            }
            return tool(log).restore(savepoint, isDryRun ? options.dryRun() : options);
        };
    }

    boolean reset(Step step) {
        return replaceState(step, toEmptyState, (log, answers, isDryRun) -> {
            ApplicationReset reset = ApplicationReset.of(app.settingsOfTools())
                    .readingAllInputs(StartingPoint.earliest())
                    .withIntermediateTopics(answers.intermediate);
            for (String answer : answers.accepted) {
                reset = reset.accepting(answer);
            }
            return DisturbedReset.run(reset, app.settingsOfTools(), log, isDryRun)
                    .keptLines();
        });
    }

    private boolean replaceState(Step step, Runnable model, Operators.Command command) {
        return operators.run(
                step, Users.draw(choices, app, step), CHANGES_OF_A_RESTORE, command, this::refusesToStart, model);
    }

    /** A start checks the partitions of the internal topics before the mark, so either may be the reason. */
    private boolean refusesToStart() {
        assertThatThrownBy(() -> app.deploy(app.blueprint()), "a start after an unfinished command")
                .isInstanceOf(StreamsException.class);
        return true;
    }

    /** Some users undo a killed rescale, which is possible until an input has grown. */
    boolean rescale(Step step, Rescaling wanted) {
        Path target = directory.resolve(step + "-at-" + app.elapsedMs());
        Operators.Command command = (log, answers, isDryRun) -> {
            Rescaling rescaling = wanted;
            for (String store : answers.byKey) {
                rescaling = choices.has(Feature.SCHEMA_IDS)
                        ? rescaling.byKey(store, Registry::withoutId)
                        : rescaling.byKey(store);
            }
            for (String answer : answers.accepted) {
                rescaling = rescaling.accepting(answer);
            }
            return isDryRun
                    ? tool(log).planRescale(rescaling, target)
                    : tool(log).rescale(rescaling, target);
        };
        RestrictedLog user = Users.draw(choices, app, step);
        long partitions = countOuterPartitions();
        BooleanSupplier whenKilled = () -> {
            boolean undoes = refusesToStart() && step.dice().oneIn(2) && countOuterPartitions() == partitions;
            if (undoes) {
                operators.undo(user, restoring(Savepoint.open(target.resolve(app.id() + "-before-rescale-1")), true));
            }
            return !undoes;
        };
        return operators.run(step, user, CHANGES_OF_A_RESTORE, command, whenKilled, () -> {});
    }

    private long countOuterPartitions() {
        return app.cluster().partitions().stream()
                .filter(partition -> !partition.name().topic().startsWith(app.id() + "-"))
                .count();
    }

    private Savepoints tool(LogProvider log) {
        return Savepoints.of(app.settingsOfTools(), log);
    }

    /** Most careful users stop the application first. */
    boolean replay(Step step) {
        if (!Operators.areCareful(choices) || step.dice().oneIn(3)) {
            return replay();
        }
        application.stop(step.dice().oneIn(3));
        RestrictedLog user = Users.draw(choices, app, step);
        user.oldestTimestampMs = 0; // a replay writes each record whole or not at all, and tries none beforehand
        Operators.Command command = (log, answers, isDryRun) -> {
            DeadLetterQueue queue = deadLetters(log);
            application.note(
                    "replayed: " + (isDryRun ? queue.countReplayable(any -> true) : queue.replay(any -> true)));
            return List.of();
        };
        return operators.run(step, user, CHANGES_OF_A_REPLAY, command, () -> true, () -> {});
    }

    /** Replays all dead letters, with all ACLs and without a fault. */
    boolean replay() {
        app.cluster().network().dropFaults();
        application.awaitTransactions();
        application.note("replayed: " + deadLetters(app.logOfTools()).replay(any -> true));
        String copy = new ShadowTopics(app.id()).copyOf(FailingRecords.TOPIC);
        if (app.cluster().topics().names().contains(copy)) { // it has those from before a switch
            Map<String, Object> settings = app.settingsOfTools();
            settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, copy);
            application.note("replayed from the copy: "
                    + DeadLetterQueue.of(settings, app.logOfTools())
                            .withWarnings(operators::hear)
                            .replay(any -> true));
        }
        return true;
    }

    private DeadLetterQueue deadLetters(LogProvider log) {
        DeadLetterQueue queue = SimulatedReplay.of(new StreamsConfig(app.settingsOfTools()), log, operators::hear);
        // Of failing records only the totals of a stream are compared, to which no table's row matters.
        return choices.has(Feature.FAILING_RECORDS) ? queue.accepting(Question.UNORDERED_ROWS.answer()) : queue;
    }
}
