package io.streamwright.harness.chaos;

import static java.util.Objects.requireNonNull;

import io.streamwright.examples.Console;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.harness.ProcessPause;
import io.streamwright.harness.broker.LocalBroker;
import io.streamwright.harness.broker.LocalCluster;
import io.streamwright.harness.broker.OutputWatch;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Injects faults into the running ledgers and their brokers. Confined to the job's thread. */
final class FaultInjector implements AutoCloseable {
    private final Console console;
    private final LedgerLog ledgerLog;
    private final Ledgers ledgers;
    private final @Nullable DatabaseFaults database;
    private final Duration pauseLength;
    private final long seed;
    private final SplittableRandom random;
    private @Nullable OutputWatch output;

    FaultInjector(
            Console console,
            LedgerLog ledgerLog,
            Ledgers ledgers,
            @Nullable DatabaseFaults database,
            Duration pauseLength,
            long seed) {
        this.console = console;
        this.ledgerLog = ledgerLog;
        this.ledgers = ledgers;
        this.database = database;
        this.pauseLength = pauseLength;
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    /** Injects a fault, and starts or resumes the process that it hit. */
    void inject(Fault fault) throws IOException, InterruptedException {
        switch (fault.kind()) {
            case KILL -> {
                ledgers.killOne(random, fault.which());
                ledgers.startMissing();
            }
            case BROKER_RESTART -> restartBroker(fault);
            case PAUSE -> pauseLedger(fault);
            case BROKER_PAUSE -> pauseBroker(fault);
            case DATABASE -> {
                ledgers.awaitWork();
                console.printLine(
                        "database fault %s: %s",
                        fault.which(), requireNonNull(database).inject(fault.number()));
            }
            case FAILOVER -> failOver(fault);
            case REPLACEMENT -> replaceLedger(fault);
        }
    }

    private void restartBroker(Fault fault) throws IOException, InterruptedException {
        int index = chooseBroker(fault);
        LocalBroker broker = cluster().brokers().get(index);
        boolean kill = fault.number() % 2 == 1;
        long start = System.nanoTime();
        if (kill) {
            broker.kill();
        } else {
            broker.stop();
        }
        broker.restart();
        console.printLine(
                "broker restart %s: %s%s, back after %.1f s",
                fault.which(),
                cluster().brokers().size() == 1 ? "" : "broker " + (index + 1) + " ",
                kill ? "killed with SIGKILL" : "shut down cleanly",
                (System.nanoTime() - start) / 1e9);
    }

    /** Returns the index of a broker, once the others can do without it. Faults of one kind take the brokers in turn. */
    private int chooseBroker(Fault fault) throws InterruptedException {
        int brokers = cluster().brokers().size();
        if (brokers == 1) {
            return 0;
        }
        cluster().awaitReplicas();
        return Math.floorMod(seed + fault.number(), brokers);
    }

    private LocalCluster cluster() {
        return ledgerLog.cluster().orElseThrow();
    }

    /** Spares the first ledger, which writes the payments. */
    private int chooseLedger() {
        return 1 + random.nextInt(ledgerLog.ledgers() - 1);
    }

    private void failOver(Fault fault) throws IOException, InterruptedException {
        int number = chooseLedger();
        awaitWork();
        ledgers.kill(number);
        TimeUnit.MILLISECONDS.sleep(pauseLength.toMillis()); // its last commit must not pass for new output
        report("failover " + fault.which() + ": ledger " + (number + 1) + " killed with SIGKILL, and not restarted");
        ledgers.startMissing();
    }

    private void pauseLedger(Fault fault) throws InterruptedException {
        int number = chooseLedger();
        pause("pause " + fault.which() + ": ledger " + (number + 1), ledgers.pidOf(number));
    }

    private void pauseBroker(Fault fault) throws InterruptedException {
        int index = chooseBroker(fault);
        pause(
                "broker pause " + fault.which() + ": broker " + (index + 1),
                cluster().brokers().get(index).pid());
    }

    private void pause(String what, long pid) throws InterruptedException {
        awaitWork();
        ProcessPause.pause(pid, pauseLength);
        report(what + " stopped for " + pauseLength.toSeconds() + " s");
    }

    /** Alternates between a clean stop and a kill. */
    private void replaceLedger(Fault fault) throws IOException, InterruptedException {
        int number = Math.toIntExact(fault.number() - 1);
        boolean kill = fault.number() % 2 == 0;
        awaitWork();
        LedgerBuild build = ledgers.upgrade(number, kill);
        report("replacement " + fault.which() + ": ledger " + (number + 1) + " "
                + (kill ? "killed with SIGKILL" : "shut down cleanly") + ", and started on " + build.name());
    }

    private void report(String what) throws InterruptedException {
        console.printLine(
                "%s; the longest gap in a partition's output was %.1f s",
                what, awaitWork().toMillis() / 1e3);
    }

    /** Waits until all ledgers run and all partitions get output; returns the longest gap since the last call. */
    private Duration awaitWork() throws InterruptedException {
        ledgers.awaitWork();
        if (output == null) {
            output = new OutputWatch(ledgerLog.bootstrapServers().orElseThrow(), LedgerJob.OUTPUT_TOPIC, records -> {});
        }
        return output.awaitOutput();
    }

    @Override
    public void close() {
        if (output != null) {
            output.close();
        }
    }
}
