package io.streamwright.examples.chaos;

import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.Launcher;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.examples.AppOptions;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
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

    public ChaosJob(Console console) {
        super(console);
    }

    @Override
    protected boolean run() throws IOException, InterruptedException {
        Plan plan = schedule();
        DataDirectory data = emptyDirectory();
        boolean holds;
        try (Books books = open(data)) {
            console.say("killing the ledger %d times, seed %d, in %s", plan.kills, plan.seed, data.path());
            if (server.isPresent()) {
                console.say("the broker at %s is not ours to restart: only ledgers are killed", books.place());
            }
            long start = System.nanoTime();
            try (Ledgers ledgers = new Ledgers(console, books, ledgerOptions(books), data.path())) {
                plan.carryOut(ledgers, books, console);
                ledgers.stopAll();
                holds = ledgers.finish(List.of("--payments", "1"));
            }
            holds &= books.audit(console);
            console.say(
                    "%s after %d kills%s in %.0f s",
                    holds ? "every check holds" : "A CHECK FAILED",
                    plan.kills,
                    books.mayRestart() ? " and " + plan.restarts + " restart(s) of the broker" : "",
                    (System.nanoTime() - start) / 1e9);
            if (!holds || keptDirectory.isPresent() || server.isPresent()) {
                console.say("topics in %s", books.place());
            }
        }
        if (holds && keptDirectory.isEmpty()) {
            delete(data.path());
        }
        return holds;
    }

    private Plan schedule() {
        if (kafka && server.isPresent()) {
            throw new UsageException("specify only one of --kafka and --bootstrap-server");
        }
        if (restarts.isPresent() && !kafka) {
            throw new UsageException("--restarts needs --kafka: no other broker can be restarted");
        }
        return new Plan(
                kills,
                restarts.orElse(DEFAULT_RESTARTS),
                seed,
                rate.orElse(kafka || server.isPresent() ? DEFAULT_RATE_OF_KAFKA : DEFAULT_RATE));
    }

    private Books open(DataDirectory data) throws IOException, InterruptedException {
        if (kafka) {
            return KafkaBooks.onBrokerOfOurs(data.path());
        }
        return server.<Books>map(address -> KafkaBooks.on(address, data.path()))
                .orElseGet(() -> new EmbeddedBooks(data));
    }

    /** Returns an empty directory, since data from an earlier run could mask lost records. */
    private DataDirectory emptyDirectory() throws IOException {
        DataDirectory data = DataDirectory.create(keptDirectory, console, "chaos");
        if (keptDirectory.isEmpty()) {
            return new DataDirectory(Files.createTempDirectory(data.path(), "seed-" + seed + "-"));
        }
        try (Stream<Path> files = Files.list(data.path())) {
            if (files.findAny().isPresent()) {
                throw new UsageException(
                        "data directory " + data.path() + " is not empty; chaos begins with an empty one");
            }
        }
        return data;
    }

    private List<String> ledgerOptions(Books books) {
        List<String> options = new ArrayList<>(
                List.of("--seed=" + seed, "--accounts=" + accounts, "--workers=" + workers, "--progress-ms=100"));
        partitions
                .map(Object::toString)
                .or(books::partitionsOfNewTopics)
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
    private record Plan(long kills, long restarts, long seed, long rate) {

        void carryOut(Ledgers ledgers, Books books, Console console) throws IOException, InterruptedException {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> pace = List.of("--payments", ENDLESS, "--rate", String.valueOf(rate));
            ledgers.startMissing(pace);
            long restarted = 0;
            for (long number = 1; number <= kills; number++) {
                ledgers.killOne(random, number + " of " + kills);
                ledgers.startMissing(pace);
                // Spread the restarts evenly between the kills.
                while (books.mayRestart() && restarted < (restarts + 1) * number / (kills + 1)) {
                    restarted++;
                    restart(books, restarted % 2 == 1, restarted + " of " + restarts, console);
                }
            }
        }

        private static void restart(Books books, boolean byForce, String which, Console console)
                throws IOException, InterruptedException {
            long start = System.nanoTime();
            books.restart(byForce);
            console.say(
                    "broker restart %s: %s, back after %.1f s",
                    which, byForce ? "killed with SIGKILL" : "shut down in order", (System.nanoTime() - start) / 1e9);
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
