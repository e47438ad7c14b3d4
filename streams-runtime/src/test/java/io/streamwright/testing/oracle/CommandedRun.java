package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.LogRecord;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** Checks the results, calls, sinks and dead letters of a generated topology that meets {@link LiveCommands}. */
final class CommandedRun {
    private final RandomTopology generated;
    private final SimulatedRun run;
    private final SimulatedApp app;
    private final LiveCommands commands;
    private final Consumer<Situation> met;

    /** The dead letters before the restored cut. */
    private List<LogRecord> earlierDeadLetters = List.of();

    /** The number of dead letters at the last restore. */
    private int deadLettersAtRestore;

    /** After a replay, only the totals have a batch result. */
    private boolean hasReplayed;

    CommandedRun(RandomTopology generated, SimulatedRun run, LiveCommands commands, Consumer<Situation> met) {
        this.generated = generated;
        this.run = run;
        this.app = run.app();
        this.commands = commands;
        this.met = met;
    }

    void check(Dice dice) {
        var transactions = new TransactionAudit(app);
        long endMs = run.scheduleInput(generated.workload());
        app.deploy(generated.topology());
        run.disturbServers(endMs);
        commands.run(endMs / 2, this::backUp);
        app.runFor(endMs - app.elapsedMs());
        run.awaitCommit();
        run.closeWindows(false);
        checkResults();
        if (generated.failures().areOn() && dice.oneIn(2)) {
            saveDuringAReplay(dice);
        }
        transactions.end();
        commands.restoreEach(this::checkRestored);
    }

    private void saveDuringAReplay(Dice dice) {
        app.cluster().network().dropFaults();
        hasReplayed = true;
        generated.failures().setFixed(true);
        dice.pick(app.instances()).stallWorker(dice.between(0, 3_000));
        app.deadLetters().accepting("unordered-rows").replay(any -> true);
        commands.save(dice, this::backUp);
        checkTotals();
    }

    private Runnable backUp() {
        Runnable database = generated.database().backUp(app);
        Runnable service = generated.service().backUp();
        Partition topic = app.cluster().partition(new TopicPartition(FailingRecords.TOPIC, 0));
        List<LogRecord> deadLetters = topic.committed(0, topic.endOffset());
        boolean hadReplayed = hasReplayed;
        return () -> {
            database.run();
            service.run();
            earlierDeadLetters = deadLetters;
            deadLettersAtRestore = run.deadLetters().size();
            hasReplayed = hadReplayed;
            generated.failures().setFixed(hadReplayed);
        };
    }

    private void checkRestored() {
        if (hasReplayed) {
            checkTotals();
            return;
        }
        run.settle();
        checkResults();
        if (generated.failures().areOn() && hasFirstId()) {
            run.fixAndReplay();
        }
    }

    /** Under another id, calls get other keys, and the earlier dead letters are those of another application. */
    private boolean hasFirstId() {
        return !app.id().equals(LiveCommands.OTHER_ID);
    }

    private void checkResults() {
        assertThat(run.lateDrops()).as("late records").isEmpty();
        generated.compare(run.output(), any -> true);
        run.auditSinks();
        if (hasFirstId()) {
            generated.service().checkEnd();
        }
        List<LogRecord> later =
                run.deadLetters().stream().skip(deadLettersAtRestore).toList();
        generated
                .failures()
                .checkDeadLetters(Stream.concat(earlierDeadLetters.stream(), later.stream())
                        .toList());
        if (!earlierDeadLetters.isEmpty() && !later.isEmpty()) {
            met.accept(Situation.SAVED_BETWEEN_DEAD_LETTERS);
        }
    }

    private void checkTotals() {
        app.awaitReplays();
        run.settle();
        generated.failures().checkTotals(run.output());
    }
}
