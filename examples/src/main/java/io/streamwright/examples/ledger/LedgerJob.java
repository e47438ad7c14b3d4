package io.streamwright.examples.ledger;

import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.examples.AppOptions;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Inspection;
import io.streamwright.examples.Job;
import io.streamwright.examples.Progress;
import io.streamwright.examples.StopSignal;
import io.streamwright.examples.WatchedApp;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicSpec;
import io.streamwright.runtime.AppProgress;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Processes random payments and audits the results. */
@Command(
        name = "ledger",
        header = "Processes random payments between accounts and audits the balances.",
        description = """
                Each record of the topic 'payments' goes to 'accepted', or to 'rejected' if the payer lacks the money.
                The payer is debited in the same transaction, and another task credits the payee from 'credits'.
                Account 0 issues all money, so the balances sum to zero. If the job is killed, run it again to resume.
                The exit code is 1 if the audit finds a lost or duplicated payment.
                """)
public final class LedgerJob extends Job {

    public static final List<String> AUDITED_TOPICS = Stream.concat(
                    LedgerTopology.TOPICS.stream(), Stream.of(LedgerTopology.BALANCES_CHANGELOG))
            .toList();

    /** The topic that receives most of the ledger's results. */
    public static final String OUTPUT_TOPIC = LedgerTopology.ACCEPTED;

    public static final String APPLICATION_ID = LedgerTopology.APPLICATION_ID;

    /** The dead letter topic, which exists only with {@code --failing-percent}. */
    public static final String FAILED_TOPIC = "failed-payments";

    /** The last line printed after a clean shutdown on a stop signal. */
    public static final String STOPPED = "stopped; run it again to resume";

    /** The environment variable with the default of {@code --database}. */
    public static final String DATABASE_VARIABLE = "LEDGER_DATABASE";

    public static final int DEFAULT_ACCOUNTS = 1000;
    public static final int MAX_ACCOUNTS = 10_000_000;

    /** Payments per second, slow enough that the run can be watched in the inspector. */
    private static final long RATE_TO_WATCH = 1000;

    @Option(names = "--payments", paramLabel = "N", description = "The total number of payments (default: 100000).")
    @Between(max = 1_000_000_000)
    long total = 100_000;

    @Option(names = "--accounts", paramLabel = "N", description = "The number of accounts (default: 1000).")
    @Between(min = 2, max = MAX_ACCOUNTS)
    int accounts = DEFAULT_ACCOUNTS;

    @Option(names = "--seed", paramLabel = "S", description = "The random seed of the payments (default: 1).")
    long seed = 1;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Payments per second (default: unlimited; 1000 with --inspect).")
    @Between(max = 100_000_000)
    Optional<Long> rate = Optional.empty();

    @Option(
            names = "--join",
            description = "Only share the work of a ledger on the same brokers, until Ctrl-C. Use a separate --data.")
    boolean join;

    @Option(
            names = "--failing-percent",
            paramLabel = "N",
            description =
                    "Let this share of the payments fail after their debit, and skip them whole to 'failed-payments'.")
    @Between(min = 0, max = 100)
    int failingPercent;

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "A setting of the application; repeatable.")
    Map<String, String> overrides = new LinkedHashMap<>();

    @Option(
            names = "--database",
            paramLabel = "URL",
            defaultValue = "${env:" + DATABASE_VARIABLE + "}",
            description = "Also keep the balances in the table ledger_accounts of this database, such as"
                    + " jdbc:sqlite:ledger.db (default: the variable " + DATABASE_VARIABLE
                    + ", which hides a password).")
    Optional<String> databaseUrl = Optional.empty();

    @Mixin
    AppOptions options = new AppOptions();

    public LedgerJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        Payments payments = new Payments(seed, accounts);
        Progress progress = options.progress(console);
        if (join && !options.usesKafka()) {
            throw new UsageException("--join needs --bootstrap-server: an embedded log supports one instance");
        }
        DataDirectory data = options.dataDirectory(console, "ledger");
        try (StopSignal stop = StopSignal.ofProcess();
                Inspection inspection = options.inspection(console);
                LedgerDatabase database = databaseUrl.map(LedgerDatabase::open).orElse(null);
                LogClient log = data.openLog("ledger")) {
            Properties settings = data.settings(LedgerTopology.APPLICATION_ID, options.workers());
            if (failingPercent > 0) {
                log.topics().createIfMissing(new TopicSpec(FAILED_TOPIC, 1, Map.of()));
                settings.put(StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG, FAILED_TOPIC);
                settings.put(
                        StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                        LogAndContinueProcessingExceptionHandler.class);
            }
            settings.putAll(overrides);
            Supplier<WatchedApp> start = () ->
                    WatchedApp.start(LedgerTopology.topology(database, failingPercent), settings, progress, inspection);
            if (join) {
                share(log, data, start, progress, stop);
                console.printLine(STOPPED);
                return true;
            }
            int partitions = options.createTopics(log, LedgerTopology.TOPICS);
            long pace = rate.orElse(inspection.isOn() ? RATE_TO_WATCH : Pace.UNLIMITED);
            try (PaymentWriter writer = PaymentWriter.open(log, payments, pace)) {
                console.printLine(
                        "processing payments between %,d accounts, %,d of %,d written before, with %d workers",
                        payments.accounts(),
                        Math.max(0, writer.written() - payments.openings()),
                        total,
                        options.workers());
                if (!process(writer, start, stop)) {
                    console.printLine(STOPPED);
                    return true;
                }
            }
            console.printLine(
                    "topics: %s (%d partitions each) in %s",
                    String.join(", ", LedgerTopology.TOPICS), partitions, data.logAddress());
            return report(LedgerAudit.of(log, data.logAddress(), CommittedRecords.on(log), database), console);
        }
    }

    /** Processes payments produced by another instance until the stop signal fires. */
    private static void share(
            LogClient log, DataDirectory data, Supplier<WatchedApp> start, Progress progress, StopSignal stop)
            throws InterruptedException {
        if (!log.topics().names().containsAll(LedgerTopology.TOPICS)) {
            throw new UsageException(
                    "there is no ledger on " + data.logAddress() + " yet: start one without --join first");
        }
        try (WatchedApp app = start.get()) {
            while (!stop.await(progress.interval())) {
                app.updateProgress("sharing");
            }
        }
    }

    /** Produces all payments and waits until they are processed; returns false if the stop signal fires first. */
    private boolean process(PaymentWriter writer, Supplier<WatchedApp> start, StopSignal stop)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        double seconds;
        AppProgress last;
        try (WatchedApp app = start.get()) {
            // Accounts are opened before they pay, or their first payments would be rejected.
            if (writer.written() < writer.openings()) {
                write(writer, writer.openings(), "opening accounts", app, stop);
                app.finish("opening accounts", stop::hasFired);
            }
            write(writer, writer.openings() + total, "writing", app, stop);
            app.finish(activity("processing", writer.written()), stop::hasFired);
            if (stop.hasFired()) {
                return false;
            }
            seconds = (System.nanoTime() - startNanos) / 1e9;
            last = app.last();
            app.stayForInspection();
        }
        console.printLine(
                "%,d records in %.1f s%s, %,d transactions, %,d aborted",
                last.records(),
                seconds,
                Progress.rate(last.records(), "records", seconds),
                last.transactions(),
                last.aborts());
        return true;
    }

    private static void write(PaymentWriter writer, long total, String what, WatchedApp app, StopSignal stop)
            throws InterruptedException {
        writer.writeUpTo(total, written -> {
            app.updateProgress(activity(what, written));
            return !stop.hasFired();
        });
    }

    private static String activity(String what, long written) {
        return String.format(Locale.ROOT, "%s, %,d payments", what, written);
    }

    /** Audits a stopped ledger, prints the findings and returns whether all checks passed. */
    public static boolean audit(
            LogClient log, String address, CommittedRecords records, Optional<String> databaseUrl, Console console)
            throws IOException, InterruptedException {
        try (LedgerDatabase database = databaseUrl.map(LedgerDatabase::open).orElse(null)) {
            return report(LedgerAudit.of(log, address, records, database), console);
        }
    }

    private static boolean report(List<Finding> findings, Console console) {
        findings.forEach(finding -> console.printLine("%s", finding));
        return findings.stream().allMatch(Finding::passed);
    }
}
