package io.streamwright.examples.chaos;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.Launcher;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.examples.AppOptions;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.InspectOptions;
import io.streamwright.examples.Job;
import io.streamwright.examples.ledger.LedgerJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Kills ledger processes with SIGKILL at random times, then lets one finish and audits the results. */
@Command(name = "chaos", header = "Kills the ledger repeatedly and audits its results.", description = """
                Runs the ledger in a child process and kills it with SIGKILL, a quarter of the times during startup.
                The seed fixes the delays, but not what a kill interrupts. On Kafka, three ledgers share the work, and
                the audit reads with Kafka's console consumer. The exit code is 1 if a payment is lost or duplicated.
                """)
public final class ChaosJob extends Job {

    private static final long MAX_KILLS = 100_000;

    private static final long DEFAULT_RESTARTS = 3;

    private static final long DEFAULT_RATE = 10_000;
    private static final long DEFAULT_RATE_OF_KAFKA = 2_000;
    /** A payment count large enough that no ledger finishes before it is killed. */
    private static final String ENDLESS = "1000000000";

    @Option(names = "--kills", paramLabel = "N", description = "The number of kills (default: 20).")
    @Between(max = MAX_KILLS)
    int kills = 20;

    @Option(names = "--seed", paramLabel = "S", description = "The random seed of payments and kills (default: 1).")
    long seed = 1;

    @Option(names = "--rate", paramLabel = "N", description = "Payments per second (default: 10000, on Kafka 2000).")
    @Between(max = 1_000_000)
    Optional<Long> rate = Optional.empty();

    @Option(names = "--kafka", description = "Start a Kafka broker, and restart it between kills.")
    boolean kafka;

    @Option(
            names = "--restarts",
            paramLabel = "N",
            description = "Restarts of that broker, every other one by SIGKILL (default: 3).")
    @Between(min = 0, max = MAX_KILLS)
    Optional<Long> restarts = Optional.empty();

    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            description = "Use this broker, which is not restarted.")
    Optional<String> server = Optional.empty();

    @Option(names = "--accounts", paramLabel = "N", description = "The number of accounts (default: 1000).")
    @Between(min = 2, max = LedgerJob.MAX_ACCOUNTS)
    int accounts = LedgerJob.DEFAULT_ACCOUNTS;

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions of each new topic.")
    @Between(max = AppOptions.MAX_PARTITIONS)
    Optional<Integer> partitions = Optional.empty();

    @Option(names = "--workers", paramLabel = "N", description = "Processing threads per ledger (default: 2).")
    @Between(max = AppOptions.MAX_WORKERS)
    int workers = AppOptions.DEFAULT_WORKERS;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "An empty directory, which is kept (default: a temporary one, deleted on success).")
    Optional<Path> keptDirectory = Optional.empty();

    @Mixin
    InspectOptions inspect = new InspectOptions();

    public ChaosJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        Schedule schedule = schedule();
        DataDirectory data = emptyDirectory();
        boolean passed;
        try (LedgerLog ledgerLog = open(data)) {
            console.printLine(
                    "killing the ledger %d times, seed %d, in %s", schedule.kills, schedule.seed, data.path());
            if (server.isPresent()) {
                console.printLine("the broker at %s is not restarted: only ledgers are killed", ledgerLog.place());
            }
            LedgerInspectors inspectors = LedgerInspectors.of(inspect, ledgerLog.ledgers());
            inspectors.printUrls(console);
            long start = System.nanoTime();
            try (Ledgers ledgers = new Ledgers(console, ledgerLog, ledgerOptions(ledgerLog), inspectors, data.path())) {
                schedule.execute(ledgers, ledgerLog, console);
                ledgers.stopAll();
                passed = ledgers.finish(List.of("--payments", "1"));
            }
            passed &= ledgerLog.audit(console);
            console.printLine(
                    "%s after %d kills%s in %.0f s",
                    passed ? "all checks passed" : "A CHECK FAILED",
                    schedule.kills,
                    ledgerLog.mayRestart() ? " and " + schedule.restarts + " restart(s) of the broker" : "",
                    (System.nanoTime() - start) / 1e9);
            if (!passed || keptDirectory.isPresent() || server.isPresent()) {
                console.printLine("topics in %s", ledgerLog.place());
            }
        }
        if (passed && keptDirectory.isEmpty()) {
            delete(data.path());
        }
        return passed;
    }

    private Schedule schedule() {
        if (kafka && server.isPresent()) {
            throw new UsageException("specify only one of --kafka and --bootstrap-server");
        }
        if (restarts.isPresent() && !kafka) {
            throw new UsageException("--restarts needs --kafka: no other broker can be restarted");
        }
        return new Schedule(
                kills,
                restarts.orElse(DEFAULT_RESTARTS),
                seed,
                rate.orElse(kafka || server.isPresent() ? DEFAULT_RATE_OF_KAFKA : DEFAULT_RATE));
    }

    private LedgerLog open(DataDirectory data) throws IOException, InterruptedException {
        if (kafka) {
            return KafkaLedgerLog.onLocalBroker(data.path());
        }
        return server.<LedgerLog>map(address -> KafkaLedgerLog.on(address, data.path()))
                .orElseGet(() -> new EmbeddedLedgerLog(data));
    }

    /** Returns an empty directory, since data from an earlier run could mask lost records. */
    private DataDirectory emptyDirectory() throws IOException {
        DataDirectory data = DataDirectory.create(keptDirectory, console, "chaos");
        if (keptDirectory.isEmpty()) {
            return new DataDirectory(Files.createTempDirectory(data.path(), "seed-" + seed + "-"));
        }
        try (Stream<Path> files = Files.list(data.path())) {
            if (files.findAny().isPresent()) {
                throw new UsageException("data directory " + data.path() + " is not empty; chaos needs an empty one");
            }
        }
        return data;
    }

    private List<String> ledgerOptions(LedgerLog ledgerLog) {
        List<String> options = new ArrayList<>(
                List.of("--seed=" + seed, "--accounts=" + accounts, "--workers=" + workers, "--progress-ms=100"));
        partitions
                .map(Object::toString)
                .or(ledgerLog::partitionsOfNewTopics)
                .ifPresent(count -> options.add("--partitions=" + count));
        if (Launcher.isVerbose()) {
            options.add("--verbose");
        }
        return options;
    }

    /**
     * The schedule of ledger kills and broker restarts.
     *
     * @param rate payments produced per second
     */
    private record Schedule(long kills, long restarts, long seed, long rate) {

        void execute(Ledgers ledgers, LedgerLog ledgerLog, Console console) throws IOException, InterruptedException {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> pace = List.of("--payments", ENDLESS, "--rate", String.valueOf(rate));
            ledgers.startMissing(pace);
            long restarted = 0;
            for (long number = 1; number <= kills; number++) {
                ledgers.killOne(random, number + " of " + kills);
                ledgers.startMissing(pace);
                // Spread the restarts evenly between the kills.
                while (ledgerLog.mayRestart() && restarted < (restarts + 1) * number / (kills + 1)) {
                    restarted++;
                    restart(ledgerLog, restarted % 2 == 1, restarted + " of " + restarts, console);
                }
            }
        }

        private static void restart(LedgerLog ledgerLog, boolean kill, String which, Console console)
                throws IOException, InterruptedException {
            long start = System.nanoTime();
            ledgerLog.restart(kill);
            console.printLine(
                    "broker restart %s: %s, back after %.1f s",
                    which, kill ? "killed with SIGKILL" : "shut down cleanly", (System.nanoTime() - start) / 1e9);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
