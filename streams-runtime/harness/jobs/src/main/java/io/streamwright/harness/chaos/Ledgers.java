package io.streamwright.harness.chaos;

import io.streamwright.examples.Console;
import io.streamwright.examples.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The ledger processes of a chaos run. Confined to the job's thread. */
final class Ledgers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration FINISH = Duration.ofMinutes(15);
    /** A payment count large enough that no ledger finishes before it is killed. */
    private static final String ENDLESS = "1000000000";

    private final Console console;
    private final LedgerLog ledgerLog;
    private final Commands commands;
    private final LedgerInspectors inspectors;
    private final Path directory;
    private final Map<Integer, LedgerProcess> running = new TreeMap<>();
    /** The ledgers that use the other build. */
    private final BitSet onOtherBuild = new BitSet();

    private int lastStarted;

    /**
     * Creates the set without starting any process. All start on the other build, if there is one.
     *
     * @param directory the directory for the processes' output files
     */
    Ledgers(Console console, LedgerLog ledgerLog, Commands commands, LedgerInspectors inspectors, Path directory) {
        this.console = console;
        this.ledgerLog = ledgerLog;
        this.commands = commands;
        this.inspectors = inspectors;
        this.directory = directory;
        onOtherBuild.set(0, ledgerLog.ledgers(), commands.other.isPresent());
    }

    /** Starts the processes that are not running. */
    void startMissing() throws IOException, InterruptedException {
        boolean first = running.isEmpty();
        for (int number = 0; number < ledgerLog.ledgers(); number++) {
            if (!running.containsKey(number)) {
                List<String> more =
                        new ArrayList<>(List.of("--payments", ENDLESS, "--rate", String.valueOf(commands.rate)));
                more.addAll(inspectors.optionsOf(number));
                start(number, more);
            }
            if (first && ledgerLog.ledgers() > 1) {
                awaitWork(number); // it creates the topics that the others need
                first = false;
            }
        }
    }

    private LedgerProcess start(int number, List<String> more) throws IOException {
        List<String> all = new ArrayList<>(List.of(Main.class.getName(), "ledger"));
        all.addAll(ledgerLog.optionsOf(number));
        all.addAll(commands.options);
        all.addAll(more);
        LedgerProcess started = LedgerProcess.start(
                console.home(), buildOf(number), all, commands.databaseUrl, directory, "ledger-" + (number + 1));
        running.put(number, started);
        lastStarted = number;
        return started;
    }

    private LedgerBuild buildOf(int number) {
        return onOtherBuild.get(number) ? commands.other.orElseThrow() : commands.current;
    }

    /** Ends a ledger, starts it with the same state on the current build, and returns that build. */
    LedgerBuild upgrade(int number, boolean kill) throws IOException, InterruptedException {
        if (kill) {
            kill(number);
        } else {
            stop(number);
        }
        onOtherBuild.clear(number);
        startMissing();
        return buildOf(number);
    }

    void kill(int number) throws InterruptedException {
        process(number).kill();
        remove(number);
    }

    long pidOf(int number) {
        return process(number).pid();
    }

    private void remove(int number) {
        process(number).close();
        running.remove(number);
    }

    /** Kills either the newest process during its startup, or a random one while it is processing. */
    void killOne(SplittableRandom random, String which) throws InterruptedException {
        KillMoment moment = KillMoment.draw(random);
        int victim = moment.duringStart() ? lastStarted : random.nextInt(ledgerLog.ledgers());
        LedgerProcess ledger = process(victim);
        requireAlive(ledger.await(moment, TIMEOUT), victim, "kill " + which);
        requireAllAlive("kill " + which);
        double age = ledger.ageSeconds();
        ledger.kill();
        running.remove(victim);
        console.printLine(
                "kill %s: %s%.2f s after its start; %s",
                which,
                ledgerLog.ledgers() == 1 ? "" : "ledger " + (victim + 1) + ", ",
                age,
                ledger.lastReport().map(String::strip).orElse("it had not started processing"));
        ledger.close();
    }

    private LedgerProcess process(int number) {
        LedgerProcess process = running.get(number);
        if (process == null) {
            throw new IllegalStateException("ledger " + (number + 1) + " is not running");
        }
        return process;
    }

    private void requireAllAlive(String before) {
        running.forEach((number, ledger) -> requireAlive(ledger.isAlive(), number, before));
    }

    private void requireAlive(boolean alive, int number, String before) {
        if (!alive) {
            throw new IllegalStateException("ledger " + (number + 1) + " ended before " + before + ": "
                    + process(number).lastOutput());
        }
    }

    /** Waits until every process has reported progress, and checks that none has ended since. */
    void awaitWork() throws InterruptedException {
        for (int number : running.keySet()) {
            awaitWork(number);
        }
        requireAllAlive("the next fault");
    }

    private void awaitWork(int number) throws InterruptedException {
        requireAlive(process(number).awaitWork(TIMEOUT), number, "it started processing");
    }

    /** Shuts each process down cleanly once it has reported progress. */
    void stopAll() throws InterruptedException {
        for (int number : List.copyOf(running.keySet())) {
            stop(number);
        }
    }

    private void stop(int number) throws InterruptedException {
        awaitWork(number);
        LedgerProcess ledger = process(number);
        if (!ledger.stop()) {
            throw new IllegalStateException("ledger " + (number + 1) + " did not stop cleanly: " + ledger.lastOutput());
        }
        remove(number);
    }

    /** Returns how often the ledgers have logged that they removed one of them from the group. */
    long removals() throws IOException {
        long count = 0;
        for (int number = 1; number <= ledgerLog.ledgers(); number++) {
            try (Stream<String> lines = Files.lines(directory.resolve("ledger-" + number + ".log"))) {
                count += lines.filter(line -> line.contains("was removed from group"))
                        .count();
            }
        }
        return count;
    }

    /** Runs one ledger on the remaining payments, and returns whether it exited with code 0. */
    boolean finish() throws IOException, InterruptedException {
        LedgerProcess ledger = start(0, List.of("--payments", "1"));
        int exitCode = ledger.awaitEnd(FINISH);
        console.printLine(
                "the ledger finished with exit code %d, %.1f s after its start", exitCode, ledger.ageSeconds());
        if (exitCode != 0) {
            console.printLine("its last output:%n%s", ledger.lastOutput());
        }
        return exitCode == 0;
    }

    @Override
    public void close() {
        running.values().forEach(LedgerProcess::close);
        running.clear();
    }

    /**
     * How the ledgers are started.
     *
     * @param options options for every process, in addition to {@link LedgerLog#optionsOf}
     * @param rate payments produced per second
     * @param other the build from which a rolling upgrade starts
     */
    record Commands(
            List<String> options,
            long rate,
            LedgerBuild current,
            Optional<LedgerBuild> other,
            Optional<String> databaseUrl) {}
}
