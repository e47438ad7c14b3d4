package io.streamwright.testing.oracle;

import com.google.common.collect.Iterables;
import io.streamwright.log.LogProvider;
import io.streamwright.log.simulated.RestrictedLog;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the commands that replace the state of a stopped {@link TableApplication}. Some are killed, and then repeated. */
final class Repairs {
    static final String NOT_REFUSED = "no restore or reset on whole inputs is refused";

    private static final String FROM_EARLIEST = "--to-earliest";
    private static final Pattern QUESTION = Pattern.compile("(?<=--accept )[\\w:-]+|" + FROM_EARLIEST);
    private static final Pattern BY_KEY = Pattern.compile("(?<=--by-key )[\\w-]+");
    private static final Pattern EXPIRED = Pattern.compile("input topic \\S+ no longer has the saved offsets");

    private final Choices choices;
    private final TableApplication tables;
    private final SimulatedApp app;
    private final Path directory;
    private final Runnable toEmptyState;
    private final List<Saved> savepoints = new ArrayList<>();

    /** A savepoint, with the action that takes the model back to it. */
    private record Saved(String step, Savepoint savepoint, Runnable model) {}

    private interface Command {
        /** Returns the lines of its report. */
        List<String> run(LogProvider log, Set<String> answers);
    }

    /** Takes an application that has not started. */
    Repairs(Choices choices, TableApplication tables, Path directory) {
        this.choices = choices;
        this.tables = tables;
        this.app = tables.app;
        this.directory = directory;
        this.toEmptyState = tables.backUp();
    }

    boolean hasSavepoint() {
        return !savepoints.isEmpty();
    }

    void keep(String step, Savepoint savepoint, Runnable model) {
        savepoints.add(new Saved(step, savepoint, model));
    }

    Savepoint save(String step) {
        Savepoint saved = app.savepoints().create(directory.resolve(step));
        keep(step, saved, tables.backUp());
        return saved;
    }

    boolean restoreAny(String step, Dice dice) {
        return restore(step, dice.pickByName(savepoints, Saved::step));
    }

    /** The former id is given up first, so it takes a savepoint of the present state. */
    boolean move(String step) {
        save(step);
        app.rename(LiveCommands.OTHER_ID);
        if (!restore(step, Iterables.getLast(savepoints))) {
            throw new Violation(NOT_REFUSED, "a new savepoint is refused under another id");
        }
        return true;
    }

    boolean edit(String step) {
        Savepoint saved = save(step);
        Runnable unedited = tables.bases.backUp();
        try (SavepointEdit edit =
                saved.edit(directory.resolve(step + "-edited")).forwarding(true)) {
            for (View view : tables.code().views()) {
                String name = step + "-edit-" + view.name();
                if (view.inputs().isEmpty() && choices.takes(name)) {
                    tables.bases.edit(view, saved, edit, choices.dice(name));
                }
            }
            keep(step + "-edited", edit.commit(), tables.backUp());
        }
        unedited.run();
        return restore(step, Iterables.getLast(savepoints));
    }

    private boolean restore(String step, Saved saved) {
        tables.note("restore of " + saved.step);
        return run(step, saved.model, (log, answers) -> {
            RestoreOptions options = RestoreOptions.defaults().overwriting();
            for (String answer : answers) {
                options = answer.equals(FROM_EARLIEST)
                        ? options.startingAt(StartingPoint.earliest())
                        : options.accepting(answer);
            }
            return Savepoints.of(app.settingsOfTools(), log).restore(saved.savepoint, options);
        });
    }

    boolean reset(String step) {
        return run(step, toEmptyState, (log, answers) -> {
            ApplicationReset reset =
                    ApplicationReset.of(app.settingsOfTools()).readingAllInputs(StartingPoint.earliest());
            for (String answer : answers) {
                reset = reset.accepting(answer);
            }
            return DisturbedReset.run(reset, app.settingsOfTools(), log, false).keptLines();
        });
    }

    /** Adds a partition to the inputs of an application that has read them all. */
    boolean rescale(String step) {
        int count = tables.bases.partitions() + 1;
        List<String> topics = new ArrayList<>(tables.bases.topics());
        Lookups.tablesOf(tables.code(), choices).forEach(view -> topics.add(Lookups.inputOf(view)));
        return run(step, () -> tables.bases.grownTo(count), (log, answers) -> {
            Rescaling rescaling = Rescaling.to(count).onlyTopics(topics);
            for (String answer : answers) {
                rescaling = app.blueprint().stores().containsKey(answer)
                        ? rescaling.byKey(answer)
                        : rescaling.accepting(answer);
            }
            return Savepoints.of(app.settingsOfTools(), log).rescale(rescaling, directory.resolve(step));
        });
    }

    /** Returns whether a command was done. Most users give up at a question, and their results must stay right. */
    private boolean run(String step, Runnable onSuccess, Command command) {
        Dice dice = choices.dice("user of " + step);
        boolean accepts = dice.oneIn(3);
        var user = new RestrictedLog();
        if (dice.oneIn(3) && choices.takes(step + "-killed")) {
            var changesLeft = new AtomicInteger(dice.between(0, 30));
            user.beforeEachChange = () -> {
                if (changesLeft.getAndDecrement() <= 0) {
                    throw new CommandProcess.KilledException();
                }
            };
        }
        Set<String> answers = new TreeSet<>();
        List<String> questions = new ArrayList<>();
        while (true) {
            try {
                command.run(user.around(app.logOfTools()), answers).forEach(tables.judge::hear);
                questions.forEach(question -> tables.judge.hear("the user accepts: " + question));
                onSuccess.run();
                return true;
            } catch (CommandProcess.KilledException killed) {
                tables.note("the command is killed");
                user = new RestrictedLog();
            } catch (SavepointException | IllegalArgumentException refusal) {
                tables.note(refusal);
                if (answers.addAll(matches(BY_KEY, refusal))) {
                    continue; // true of each store, so it excuses nothing
                }
                if (tables.bases.isWhole()) {
                    throw new Violation(NOT_REFUSED, refusal.getMessage(), refusal);
                }
                List<String> asked = matches(QUESTION, refusal);
                if (!accepts || !answers.addAll(asked)) {
                    return false;
                }
                questions.addAll(asked);
                questions.addAll(matches(EXPIRED, refusal));
            }
        }
    }

    private static List<String> matches(Pattern pattern, RuntimeException refusal) {
        return pattern.matcher(refusal.getMessage())
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
