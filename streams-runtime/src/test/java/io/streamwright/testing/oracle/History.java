package io.streamwright.testing.oracle;

import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.streamwright.StreamsConfig;
import io.streamwright.change.command.Question;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogTopics;
import io.streamwright.log.simulated.RestrictedLog;
import io.streamwright.replay.DeadLetterQueue;
import io.streamwright.replay.SimulatedReplay;
import io.streamwright.reset.ApplicationReset;
import io.streamwright.reset.DisturbedReset;
import io.streamwright.reset.StartingPoint;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.SimulatedInstance;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.testing.TestRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Runs, savepoints, edits, restores, resets, rescales and replays in a random order, over the old disks and snapshots.
 *
 * <p>The reader of the output goes back with each restore and reset, so what it has at the end must be the batch results.
 */
final class History {
    static final String RESULTS = "after any history of commands, results equal the batch computation";

    private static final List<String> INPUTS = List.of(Accounts.INPUT, Accounts.MID, Catalog.PRICES, Catalog.ORDERS);
    private static final SavedStore<String, Long> EDITED =
            new SavedStore<>(Accounts.EDITED, Serdes.String(), Serdes.Long());

    private final Choices choices;
    private final RandomTopology generated;
    private final SimulatedRun run;
    private final SimulatedApp app;
    private final Path directory;
    private final Rescales rescales;
    private final Operators operators;
    private final Catalog catalog = new Catalog();
    private final Neighbour neighbour;
    private final List<Saved> savepoints = new ArrayList<>();

    /** Whether the application may use its deployment topic and ledger. Otherwise no record fails, since no replay could be exact. */
    private final boolean keepsBooks;

    private List<TestRecord<String, Long>> output = new ArrayList<>();
    private Map<String, Long> edits = Map.of();
    private int outputRead;
    private int partitions;

    /** A savepoint, with what the results were then, and whether its user saw all topics. */
    private record Saved(
            Path directory, List<TestRecord<String, Long>> output, Map<String, Long> edits, boolean isWhole) {}

    private enum Step {
        RUN,
        SAVE,
        EDIT,
        RESTORE,
        RESET,
        RESCALE,
        REPLAY
    }

    History(Choices choices, RandomTopology generated, SimulatedRun run, Path directory) {
        this.choices = choices;
        this.generated = generated;
        this.run = run;
        this.app = run.app();
        this.directory = directory;
        this.rescales = new Rescales(app, generated, directory);
        this.operators = new Operators(app, choices);
        this.partitions = generated.workload().partitions();
        Dice dice = choices.dice("application");
        this.keepsBooks = !dice.oneIn(6);
        RestrictedLog user = dice.oneIn(3) ? new RestrictedLog() : RestrictedLog.withUsualAcls("app");
        user.without(topic -> !keepsBooks && topic.contains("-streamwright-"));
        app.runAs(operators.onCluster(dice.oneIn(3) ? user.without(any -> true, DELETE) : user));
        INPUTS.forEach(topic -> app.createTopic(topic, partitions));
        this.neighbour = new Neighbour(app);
    }

    void check() {
        app.write(generated.rows(generated.workload().withPartitions(grown())).stream()
                .filter(row -> !generated.rows().contains(row))
                .map(Workload.Input::toRecord)
                .toList());
        long endMs = run.scheduleInput(generated.workload());
        take(Step.RUN, "first");
        take(Step.SAVE, "second");
        for (int index = choices.dice("history").between(4, 10); index > 0; index--) {
            String name = "h" + index;
            Dice dice = choices.dice("kind of " + name);
            if (choices.takes(name)) {
                take(
                        dice.oneIn(3) ? dice.pick(List.of(Step.RUN, Step.RESTORE)) : dice.pick(List.of(Step.values())),
                        name);
            }
        }
        generated.accounts().setFixed(true);
        rescales.deploy();
        app.runFor(endMs - app.elapsedMs());
        run.awaitCommit();
        app.deadLetters().replay(any -> true);
        neighbour.produce(catalog.change(choices.dice("during the replay")));
        app.awaitReplays();
        neighbour.produce(generated.accounts().pay(() -> 5));
        run.stopProducers();
        rescales.stopAtLagZero(false);
        run.startProducers(partitions);

        app.cluster().expire("app-");
        app.instances().forEach(SimulatedInstance::loseDisk);
        neighbour.produce(generated.accounts().pay(() -> 7));
        neighbour.produce(catalog.orderAll());
        rescales.deploy();
        run.closeWindows(false);
        readOutput();
        neighbour.check(generated.accounts(), catalog);
        catalog.check(output);
        generated.accounts().check(output, edits);
        generated.compare(output, any -> true);
    }

    private int grown() {
        Workload first = generated.workload();
        return first.isSkewed() ? 2 * first.partitions() : first.partitions() + 1;
    }

    private void take(Step step, String name) {
        Dice dice = choices.dice(name);
        app.cluster().timeline().note(name + ": " + step);
        switch (step) {
            case RUN -> runAWhile(dice);
            case SAVE -> save(dice, directory.resolve(name));
            case EDIT -> pickSavepoint(dice).ifPresent(saved -> edit(dice, saved, directory.resolve(name)));
            case RESTORE -> pickSavepoint(dice).ifPresent(saved -> restore(dice, saved));
            case RESET -> reset(dice);
            case RESCALE -> rescale(dice, directory.resolve(name));
            case REPLAY -> replay(dice);
        }
        awaitTransactions();
    }

    private void awaitTransactions() {
        app.runUntil(
                "no transaction is open",
                () -> app.cluster().partitions().stream()
                        .allMatch(partition -> partition.stableOffset() == partition.endOffset()));
        readOutput();
    }

    private void readOutput() {
        List<TestRecord<String, Long>> all = run.output();
        output.addAll(all.subList(outputRead, all.size()));
        outputRead = all.size();
    }

    private void runAWhile(Dice dice) {
        generated.accounts().setFixed(!keepsBooks || dice.oneIn(3));
        neighbour.produce(generated.accounts().pay(() -> dice.between(2, 20)));
        neighbour.produce(catalog.change(dice));
        rescales.deploy();
        int before = run.output().size();
        app.runUntil("the first output", () -> run.output().size() > before);
        app.runFor(dice.pick(List.of(0, 300, 2_500)));
        neighbour.produce(generated.accounts().pay(() -> dice.between(1, 20)));
        neighbour.produce(catalog.change(dice));
        app.runFor(dice.pick(List.of(0, 100, 300)));
        app.stop(dice.oneIn(3));
    }

    private Optional<Saved> pickSavepoint(Dice dice) {
        return savepoints.isEmpty()
                ? Optional.empty()
                : Optional.of(dice.pickRecent(
                        savepoints, saved -> saved.directory.getFileName().toString()));
    }

    private void save(Dice dice, Path target) {
        RestrictedLog user = operators.draw(dice);
        try {
            Savepoints.of(app.settingsOfTools(), user.around(app.logOfTools())).create(target);
            savepoints.add(new Saved(target, List.copyOf(output), edits, operators.seesAll(user)));
        } catch (AuthorizationException refused) {
            assertThat(target).as("after %s", refused).doesNotExist();
        }
    }

    private void edit(Dice dice, Saved saved, Path target) {
        Savepoint savepoint = Savepoint.open(saved.directory);
        if (savepoint.storeNames().contains(EDITED.name())) {
            Map<String, Long> added = new HashMap<>(saved.edits);
            try (SavepointEdit edit = savepoint.edit(target)) {
                savepoint.forEach(EDITED, row -> added.merge(row.key(), 1_000L, Long::sum));
                edit.transform(EDITED, Serdes.Long(), row -> row.value() + 1_000);
                edit.commit();
            }
            savepoints.add(new Saved(target, saved.output, added, saved.isWhole));
            restore(dice, Iterables.getLast(savepoints));
        }
    }

    private void restore(Dice dice, Saved saved) {
        app.cluster().timeline().note("  of " + saved.directory.getFileName());
        if (operators.run(
                operators.draw(dice),
                killAfter(dice),
                restoring(saved.directory, saved.isWhole),
                this::refusesToStart)) {
            output = new ArrayList<>(saved.output);
            edits = saved.edits;
        }
    }

    private Operators.Command restoring(Path savepoint, boolean isWhole) {
        return (log, answers, isDryRun) -> {
            RestoreOptions options =
                    RestoreOptions.defaults().overwriting().withIntermediateTopics(answers.intermediate());
            for (String name : answers.accepted()) {
                options = isWhole || !name.equals(Question.HIDDEN_TOPICS.answer()) ? options.accepting(name) : options;
            }
            Savepoints.of(app.settingsOfTools(), log)
                    .restore(Savepoint.open(savepoint), isDryRun ? options.dryRun() : options);
        };
    }

    private void reset(Dice dice) {
        Operators.Command command = (log, answers, isDryRun) -> {
            ApplicationReset reset = ApplicationReset.of(app.settingsOfTools())
                    .readingAllInputs(StartingPoint.earliest())
                    .withIntermediateTopics(answers.intermediate());
            for (String name : answers.accepted()) {
                reset = reset.accepting(name);
            }
            DisturbedReset.run(reset, app.settingsOfTools(), log, isDryRun);
        };
        if (operators.run(operators.draw(dice), killAfter(dice), command, this::refusesToStart)) {
            output = new ArrayList<>();
            edits = Map.of();
        }
    }

    private void rescale(Dice dice, Path target) {
        rescales.deploy();
        run.stopProducers();
        rescales.stopAtLagZero(dice.oneIn(3));
        awaitTransactions();
        Operators.Command command = (log, answers, isDryRun) -> {
            Rescaling rescaling = rescales.rescaling(grown(), any -> true);
            for (String name : answers.accepted()) {
                rescaling = rescaling.accepting(name);
            }
            Savepoints tool = Savepoints.of(app.settingsOfTools(), log);
            app.cluster()
                    .timeline()
                    .note(isDryRun ? tool.planRescale(rescaling, target) : tool.rescale(rescaling, target));
        };
        RestrictedLog user = operators.draw(dice);
        if (operators.run(
                user, killAfter(dice), command, () -> refusesToStart() && !(dice.oneIn(2) && goesBack(user, target)))) {
            partitions = grown();
            rescales.follow(partitions);
        }
        run.startProducers(partitions);
    }

    private boolean goesBack(RestrictedLog user, Path target) {
        LogTopics topics = app.cluster().topics();
        if (topics.partitionCounts(INPUTS).containsValue(grown())) {
            return false; // these grow first
        }
        operators.finish(
                user,
                new Operators.Answers(new TreeSet<>(), new TreeSet<>()),
                restoring(target.resolve("app-before-rescale-1"), true));
        return true;
    }

    private void replay(Dice dice) {
        Operators.Command command = (log, answers, isDryRun) -> {
            DeadLetterQueue queue = SimulatedReplay.of(
                    new StreamsConfig(app.settingsOfTools()), log, app.cluster().timeline()::note);
            app.cluster().timeline().note(isDryRun ? queue.countReplayable(any -> true) : queue.replay(any -> true));
        };
        RestrictedLog user = operators.draw(dice);
        user.oldestTimestampMs = 0; // a replay writes each record whole or not at all, and tries none beforehand
        operators.run(user, killAfter(dice) / 8, command, () -> true);
    }

    private static int killAfter(Dice dice) {
        return dice.oneIn(2) ? dice.between(0, dice.pick(List.of(12, 30))) : Integer.MAX_VALUE;
    }

    /** A start checks the partitions of the internal topics before the mark, so either may be the reason. */
    private boolean refusesToStart() {
        assertThatThrownBy(rescales::deploy, "a start after an unfinished command")
                .isInstanceOf(StreamsException.class);
        return true;
    }
}
