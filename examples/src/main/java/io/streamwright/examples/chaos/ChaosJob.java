package io.streamwright.examples.chaos;

import io.streamwright.examples.Arguments;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.Job;
import io.streamwright.examples.Option;
import io.streamwright.examples.UsageException;
import io.streamwright.examples.ledger.LedgerJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Kills ledger processes with SIGKILL at random times, then lets one finish and audits the results. */
public final class ChaosJob implements Job {
    private static final Option KILLS = Option.value("--kills", "N", "how often a ledger is killed (default: 20)");
    private static final Option SEED =
            Option.value("--seed", "S", "chooses the payments and the moments of the kills (default: 1)");
    private static final Option RATE =
            Option.value("--rate", "N", "payments written in a second (default: 10000, on Apache Kafka 2000)");
    private static final Option KAFKA = Option.flag(
            "--kafka", "three ledgers on a broker of Apache Kafka that is started here, and restarted in between");
    private static final Option RESTARTS =
            Option.value("--restarts", "N", "how often that broker is restarted, mostly by force (default: 3)");
    private static final Option SERVER = Option.value(
            Option.BOOTSTRAP_SERVER.name(), "HOST:PORT", "three ledgers on this broker, which is left alone");
    private static final Option DATA = Option.value(
            "--data", "DIR", "an empty directory, which is kept (default: a new one, deleted if all is well)");

    private static final long MAX_KILLS = 100_000;
    private static final long DEFAULT_KILLS = 20;
    private static final long DEFAULT_RESTARTS = 3;
    private static final long MAX_RATE = 1_000_000;
    private static final long DEFAULT_RATE = 10_000;
    private static final long DEFAULT_RATE_OF_KAFKA = 2_000;
    /** A payment count large enough that no ledger finishes before it is killed. */
    private static final String ENDLESS = "1000000000";

    @Override
    public String name() {
        return "chaos";
    }

    @Override
    public String summary() {
        return "kills the ledger at random moments, again and again, and audits its books";
    }

    @Override
    public String description() {
        return """
                The ledger runs in a process of its own and is killed with SIGKILL: a quarter of the times while it starts
                and recovers, otherwise while it writes, books and commits. After the last kill it may finish. Then this
                process opens the log and audits the committed records itself. The moments follow from the seed; what a
                kill hits does not, as it depends on the machine. Exit code 1 if a payment was lost or doubled.
                On Apache Kafka three ledgers share the work, one of them is killed at a time, and the records are read
                with the console consumer that comes with Kafka. Only a broker of its own (--kafka) is restarted.""";
    }

    @Override
    public List<Option> options() {
        return List.of(
                KILLS,
                SEED,
                RATE,
                KAFKA,
                RESTARTS,
                SERVER,
                LedgerJob.ACCOUNTS,
                Option.PARTITIONS,
                Option.WORKERS,
                DATA);
    }

    @Override
    public boolean run(Arguments arguments, Console console) throws IOException, InterruptedException {
        Plan plan = Plan.of(arguments);
        Option.workers(arguments);
        DataDirectory data = emptyDirectory(arguments, console, plan.seed);
        boolean holds;
        try (Books books = open(arguments, data)) {
            console.say("killing the ledger %d times, seed %d, in %s", plan.kills, plan.seed, data.path());
            if (arguments.has(SERVER)) {
                console.say("the broker at %s is not ours to restart: only ledgers are killed", books.place());
            }
            long start = System.nanoTime();
            try (Ledgers ledgers =
                    new Ledgers(console, books, ledgerOptions(arguments, books, plan.seed), data.path())) {
                plan.carryOut(ledgers, books, console);
                ledgers.stopAll();
                holds = ledgers.finish(List.of(LedgerJob.PAYMENTS.name(), "1"));
            }
            holds &= books.audit(console);
            console.say(
                    "%s after %d kills%s in %.0f s",
                    holds ? "every check holds" : "A CHECK FAILED",
                    plan.kills,
                    books.mayRestart() ? " and " + plan.restarts + " restart(s) of the broker" : "",
                    (System.nanoTime() - start) / 1e9);
            if (!holds || arguments.has(DATA) || arguments.has(SERVER)) {
                console.say("topics in %s", books.place());
            }
        }
        if (holds && !arguments.has(DATA)) {
            delete(data.path());
        }
        return holds;
    }

    private static Books open(Arguments arguments, DataDirectory data) throws IOException, InterruptedException {
        if (arguments.has(KAFKA)) {
            return KafkaBooks.onBrokerOfOurs(data.path());
        }
        return arguments
                .text(SERVER)
                .<Books>map(address -> KafkaBooks.on(address, data.path()))
                .orElseGet(() -> new EmbeddedBooks(data));
    }

    /** Returns an empty directory, since data from an earlier run could mask lost records. */
    private static DataDirectory emptyDirectory(Arguments arguments, Console console, long seed) throws IOException {
        if (!arguments.has(DATA)) {
            Path parent = DataDirectory.of(arguments, console, "chaos").path();
            return new DataDirectory(Files.createTempDirectory(parent, "seed-" + seed + "-"));
        }
        DataDirectory data = DataDirectory.of(arguments, console, "chaos");
        try (Stream<Path> files = Files.list(data.path())) {
            if (files.findAny().isPresent()) {
                throw new UsageException(
                        "data directory " + data.path() + " is not empty; chaos begins with an empty one");
            }
        }
        return data;
    }

    private static List<String> ledgerOptions(Arguments arguments, Books books, long seed) {
        List<String> options =
                new ArrayList<>(List.of(SEED.name(), String.valueOf(seed), Option.PROGRESS.name(), "100"));
        for (Option passed : List.of(LedgerJob.ACCOUNTS, Option.PARTITIONS, Option.WORKERS)) {
            arguments.text(passed).ifPresent(value -> options.addAll(List.of(passed.name(), value)));
        }
        if (arguments.has(Option.VERBOSE)) {
            options.add(Option.VERBOSE.name());
        }
        if (!arguments.has(Option.PARTITIONS)) {
            books.partitionsOfNewTopics()
                    .ifPresent(partitions -> options.addAll(List.of(Option.PARTITIONS.name(), partitions)));
        }
        return options;
    }

    /**
     * The schedule of ledger kills and broker restarts.
     *
     * @param rate payments produced per second
     */
    private record Plan(long kills, long restarts, long seed, long rate) {

        static Plan of(Arguments arguments) {
            if (arguments.has(KAFKA) && arguments.has(SERVER)) {
                throw new UsageException(KAFKA.name() + " starts a broker, " + SERVER.name() + " names one: choose");
            }
            if (arguments.has(RESTARTS) && !arguments.has(KAFKA)) {
                throw new UsageException(
                        RESTARTS.name() + " needs " + KAFKA.name() + ": no other broker can be restarted");
            }
            boolean isKafka = arguments.has(KAFKA) || arguments.has(SERVER);
            return new Plan(
                    arguments.number(KILLS, 1, MAX_KILLS).orElse(DEFAULT_KILLS),
                    arguments.number(RESTARTS, 0, MAX_KILLS).orElse(DEFAULT_RESTARTS),
                    arguments.number(SEED, Long.MIN_VALUE, Long.MAX_VALUE).orElse(1),
                    arguments.number(RATE, 1, MAX_RATE).orElse(isKafka ? DEFAULT_RATE_OF_KAFKA : DEFAULT_RATE));
        }

        void carryOut(Ledgers ledgers, Books books, Console console) throws IOException, InterruptedException {
            SplittableRandom random = new SplittableRandom(seed);
            List<String> pace =
                    List.of(LedgerJob.PAYMENTS.name(), ENDLESS, LedgerJob.RATE.name(), String.valueOf(rate));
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
