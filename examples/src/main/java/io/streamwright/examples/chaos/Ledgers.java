package io.streamwright.examples.chaos;

import io.streamwright.examples.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The ledger processes of a chaos run. Confined to the job's thread. */
final class Ledgers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration FINISH = Duration.ofMinutes(15);

    private final Console console;
    private final LedgerLog ledgerLog;
    private final List<String> options;
    private final LedgerInspectors inspectors;
    private final Path directory;
    private final Map<Integer, LedgerProcess> running = new TreeMap<>();
    private int lastStarted;

    /**
     * Creates the set without starting any process.
     *
     * @param options options for every process, in addition to {@link LedgerLog#optionsOf}
     * @param directory the directory for the processes' output files
     */
    Ledgers(Console console, LedgerLog ledgerLog, List<String> options, LedgerInspectors inspectors, Path directory) {
        this.console = console;
        this.ledgerLog = ledgerLog;
        this.options = List.copyOf(options);
        this.inspectors = inspectors;
        this.directory = directory;
    }

    /**
     * Starts the processes that are not running.
     *
     * @param pace the options that set the number and rate of payments
     */
    void startMissing(List<String> pace) throws IOException, InterruptedException {
        boolean first = running.isEmpty();
        for (int number = 0; number < ledgerLog.ledgers(); number++) {
            if (!running.containsKey(number)) {
                start(
                        number,
                        Stream.concat(pace.stream(), inspectors.optionsOf(number).stream())
                                .toList());
            }
            if (first && ledgerLog.ledgers() > 1) {
                awaitWork(number); // it creates the topics that the others need
                first = false;
            }
        }
    }

    private LedgerProcess start(int number, List<String> more) throws IOException {
        List<String> all = new ArrayList<>(ledgerLog.optionsOf(number));
        all.addAll(options);
        all.addAll(more);
        LedgerProcess started = LedgerProcess.start(console.home(), all, directory, "ledger-" + (number + 1));
        running.put(number, started);
        lastStarted = number;
        return started;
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

    private void awaitWork(int number) throws InterruptedException {
        requireAlive(process(number).awaitWork(TIMEOUT), number, "it started processing");
    }

    /** Shuts each process down cleanly once it has reported progress. */
    void stopAll() throws InterruptedException {
        for (int number : List.copyOf(running.keySet())) {
            awaitWork(number);
            LedgerProcess ledger = process(number);
            if (!ledger.stop()) {
                throw new IllegalStateException(
                        "ledger " + (number + 1) + " did not stop cleanly: " + ledger.lastOutput());
            }
            running.remove(number);
            ledger.close();
        }
    }

    /** Runs one ledger on the remaining payments, and returns whether it exited with code 0. */
    boolean finish(List<String> pace) throws IOException, InterruptedException {
        LedgerProcess ledger = start(0, pace);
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
}
