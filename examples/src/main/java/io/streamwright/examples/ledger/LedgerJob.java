package io.streamwright.examples.ledger;

import io.streamwright.examples.Arguments;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Job;
import io.streamwright.examples.Option;
import io.streamwright.examples.Progress;
import io.streamwright.examples.StopSignal;
import io.streamwright.examples.Topics;
import io.streamwright.examples.UsageException;
import io.streamwright.examples.WatchedApp;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.runtime.AppProgress;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Processes random payments and audits the results. */
public final class LedgerJob implements Job {
    public static final Option PAYMENTS = Option.value("--payments", "N", "payments in all (default: 100000)");

    public static final Option ACCOUNTS = Option.value("--accounts", "N", "accounts (default: 1000)");

    public static final Option SEED = Option.value("--seed", "S", "chooses the payments (default: 1)");

    public static final Option RATE =
            Option.value("--rate", "N", "payments written in a second (default: as many as possible)");

    public static final Option JOIN = Option.flag(
            "--join", "write nothing: share the work of a ledger that runs on the same brokers, until Ctrl-C");

    public static final List<String> AUDITED_TOPICS = Stream.concat(
                    LedgerTopology.TOPICS.stream(), Stream.of(LedgerTopology.BALANCES_CHANGELOG))
            .toList();

    /** The last line printed after a clean shutdown on a stop signal. */
    public static final String STOPPED = "stopped; run it again and it goes on where it was";

    private static final long DEFAULT_PAYMENTS = 100_000;
    private static final long MAX_PAYMENTS = 1_000_000_000;
    private static final long DEFAULT_ACCOUNTS = 1000;
    private static final long MAX_ACCOUNTS = 10_000_000;
    private static final long MAX_RATE = 100_000_000;

    @Override
    public String name() {
        return "ledger";
    }

    @Override
    public String summary() {
        return "books random payments between accounts and audits the books at the end";
    }

    @Override
    public String description() {
        return """
                Payments on the topic 'payments' are accepted or, if the payer lacks the money, rejected, to topics of
                these names. The payer is debited together with that decision; the payee is credited by another task,
                from the topic 'credits'. Account 0 issues all money and goes as far below zero as the others are above.
                It may be killed at any time: run again with the same data directory it goes on where it was.
                On Apache Kafka others may share the work, each with --join and a data directory of its own.
                At the end the committed records are audited: exit code 1 if a payment was lost or doubled.""";
    }

    @Override
    public List<Option> options() {
        return List.of(
                PAYMENTS,
                ACCOUNTS,
                SEED,
                RATE,
                Option.DATA,
                Option.BOOTSTRAP_SERVER,
                JOIN,
                Option.PARTITIONS,
                Option.WORKERS,
                Option.PROGRESS);
    }

    @Override
    public boolean run(Arguments arguments, Console console) throws IOException, InterruptedException {
        long total = arguments.number(PAYMENTS, 1, MAX_PAYMENTS).orElse(DEFAULT_PAYMENTS);
        Payments payments = new Payments(
                arguments.number(SEED, Long.MIN_VALUE, Long.MAX_VALUE).orElse(1), (int) arguments
                        .number(ACCOUNTS, Payments.MIN_ACCOUNTS, MAX_ACCOUNTS)
                        .orElse(DEFAULT_ACCOUNTS));
        long rate = arguments.number(RATE, 1, MAX_RATE).orElse(Pace.UNLIMITED);
        long workers = Option.workers(arguments);
        Progress progress = Progress.of(arguments, console);
        if (arguments.has(JOIN) && !arguments.has(Option.BOOTSTRAP_SERVER)) {
            throw new UsageException(JOIN.name() + " needs " + Option.BOOTSTRAP_SERVER.name()
                    + ": the log in a data directory belongs to one process");
        }
        DataDirectory data = DataDirectory.of(arguments, console, name());
        try (StopSignal stop = StopSignal.ofProcess();
                LogClient log = Logs.open(data.logAddress(), Map.of())) {
            if (arguments.has(JOIN)) {
                share(log, data, workers, progress, stop);
                console.say(STOPPED);
                return true;
            }
            int partitions = Topics.create(log, LedgerTopology.TOPICS, arguments);
            try (PaymentWriter writer = PaymentWriter.open(log, payments, rate)) {
                console.say(
                        "booking payments between %,d accounts, %,d of %,d written before, with %d workers",
                        payments.accounts(), Math.max(0, writer.written() - payments.openings()), total, workers);
                long start = System.nanoTime();
                AppProgress last = book(writer, payments.openings() + total, data, workers, progress, stop);
                if (stop.isGiven()) {
                    console.say(STOPPED);
                    return true;
                }
                double seconds = (System.nanoTime() - start) / 1e9;
                console.say(
                        "%,d records in %.1f s: %,.0f records/s, %,d transactions, %,d aborted",
                        last.records(), seconds, last.records() / seconds, last.transactions(), last.aborts());
            }
            console.say(
                    "topics: %s (%d partitions each) in %s",
                    String.join(", ", LedgerTopology.TOPICS), partitions, data.logAddress());
            return audit(log, CommittedRecords.on(log), console);
        }
    }

    /** Processes payments produced by another instance until the stop signal fires. */
    private static void share(LogClient log, DataDirectory data, long workers, Progress progress, StopSignal stop)
            throws InterruptedException {
        if (!log.topics().names().containsAll(LedgerTopology.TOPICS)) {
            throw new UsageException(
                    "there is no ledger on " + data.logAddress() + " yet: start one without " + JOIN.name() + " first");
        }
        try (WatchedApp app = start(data, workers, progress)) {
            while (!stop.await(progress.interval())) {
                app.look("sharing");
            }
        }
    }

    private static WatchedApp start(DataDirectory data, long workers, Progress progress) {
        return WatchedApp.start(
                LedgerTopology.topology(), data.settings(LedgerTopology.APPLICATION_ID, workers), progress);
    }

    /** Produces all payments and waits until they are processed or the stop signal fires. */
    private static AppProgress book(
            PaymentWriter writer, long total, DataDirectory data, long workers, Progress progress, StopSignal stop)
            throws InterruptedException {
        try (WatchedApp app = start(data, workers, progress)) {
            // Accounts are opened before they pay, or their first payments would be rejected.
            if (writer.written() < writer.openings()) {
                write(writer, writer.openings(), "opening accounts", app, stop);
                app.finish("opening accounts", stop::isGiven);
            }
            write(writer, total, "writing", app, stop);
            app.finish(doing("booking", writer.written()), stop::isGiven);
            return app.last();
        }
    }

    private static void write(PaymentWriter writer, long total, String what, WatchedApp app, StopSignal stop)
            throws InterruptedException {
        writer.writeUpTo(total, written -> {
            app.look(doing(what, written));
            return !stop.isGiven();
        });
    }

    private static String doing(String what, long written) {
        return String.format(Locale.ROOT, "%s, %,d payments", what, written);
    }

    /** Audits a stopped ledger, prints the findings and returns whether all checks passed. */
    public static boolean audit(LogClient log, CommittedRecords records, Console console)
            throws IOException, InterruptedException {
        List<Finding> findings = LedgerAudit.of(log, records);
        findings.forEach(finding -> console.say("%s", finding));
        return findings.stream().allMatch(Finding::holds);
    }
}
