package io.streamwright.harness.chaos;

import static java.util.Objects.requireNonNull;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.StreamsConfig;
import io.streamwright.cli.launch.Between;
import io.streamwright.cli.launch.Launcher;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.examples.AppOptions;
import io.streamwright.examples.Console;
import io.streamwright.examples.DataDirectory;
import io.streamwright.examples.InspectOptions;
import io.streamwright.examples.Job;
import io.streamwright.examples.ledger.CommittedRecords;
import io.streamwright.examples.ledger.LedgerJob;
import io.streamwright.harness.broker.KafkaLauncher;
import io.streamwright.harness.database.LocalDatabase;
import io.streamwright.harness.database.LocalPostgres;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Kills ledger processes with SIGKILL at random times, then lets one finish and audits the results.
 *
 * <p>{@code --shop --database postgres} runs a shop with HTTP calls and related tables instead, and also kills the
 * database. {@code --failing-percent 1} fails payments halfway, and kills the replay of their dead letters once. The
 * audit then checks every balance in the changelog against the payments.
 *
 * <p>{@code --switch} switches a ledger under load to its shadow, with two instances on each side. It kills one of each
 * at steps that the seed chooses, checks that the retired ledger refuses to start, and audits the outputs against the
 * balances of the new one. It prints the longest silence of any output partition. Measure that with {@code --kills 0},
 * and with {@code --rows 10000000} for a large state. {@code --kills 6} is enough to hit each side at each step.
 */
@Command(name = "chaos", header = "Kills the ledger repeatedly and audits its results.", description = """
                Runs the ledger in a child process and kills it with SIGKILL, a quarter of the times during startup.
                The seed fixes the delays, but not what a kill interrupts. On Kafka, three ledgers share the work, and
                the audit reads with Kafka's console consumer. Restarts, pauses and replacements are spread between the
                kills. The exit code is 1 if a payment is lost or duplicated, or if output does not resume.
                """)
public final class ChaosJob extends Job {

    private static final long MAX_KILLS = 100_000;

    private static final long DEFAULT_RESTARTS = 3;

    private static final long DEFAULT_DATABASE_FAULTS = 6;
    private static final long DEFAULT_RATE = 10_000;
    private static final long DEFAULT_RATE_OF_KAFKA = 2_000;
    private static final int MAX_BROKERS = 5;
    private static final int SHOP_PARTITIONS = 32;
    private static final long SHOP_RATE = 50;
    private static final Set<String> SHOP_OPTIONS = Set.of(
            "--shop",
            "--kafka",
            "--database",
            "--database-faults",
            "--kills",
            "--seed",
            "--rate",
            "--partitions",
            "--set",
            "--data",
            "--brokers",
            "--broker-version",
            "--broker-set",
            "--verbose");
    private static final int SWITCH_KILLS = 2;
    private static final long SWITCH_RATE = 500;
    private static final Set<String> SWITCH_OPTIONS = Set.of(
            "--switch",
            "--kafka",
            "--rows",
            "--kills",
            "--seed",
            "--rate",
            "--set",
            "--data",
            "--brokers",
            "--broker-version",
            "--broker-set",
            "--verbose");
    private static final Set<String> TWIN_OPTIONS = Set.of(
            "--twin",
            "--seed",
            "--seeds",
            "--incidents",
            "--set",
            "--data",
            "--broker-version",
            "--broker-set",
            "--verbose");

    @Spec
    @Nullable
    CommandSpec command;

    @Option(
            names = "--shop",
            description =
                    "Instead of the ledger, run a shop that splits orders, prices and charges each item, and writes"
                            + " two related tables (default: 50 orders per second, 32 partitions). Needs --kafka, and 'postgres' or"
                            + " 'mariadb' for --database, whose faults are then crashes that lose commits.")
    boolean shop;

    @Option(
            names = "--twin",
            description =
                    "Instead of the ledger, run one application on Streamwright and on Kafka Streams, through three"
                            + " incidents on three brokers. Fails if Streamwright is not exact, stops alone, or leaves a partition"
                            + " silent for more than 5 s longer. --set applies only to Streamwright.")
    boolean twin;

    @Option(
            names = "--switch",
            description =
                    "Switch a ledger to its shadow, with two instances each. The kills hit the two sides in turn, at"
                            + " steps of the switch (default: 2 kills, 500 payments per second). Needs --kafka.")
    boolean switches;

    @Option(names = "--rows", paramLabel = "N", description = "The rows of state for --switch (default: 100000).")
    @Between(min = SwitchChaos.ACCOUNTS, max = 1_000_000_000)
    Optional<Integer> rows = Optional.empty();

    @Option(names = "--seeds", paramLabel = "N", description = "Run --twin with N seeds, from --seed on (default: 1).")
    @Between(max = 10_000)
    Optional<Integer> seeds = Optional.empty();

    @Option(
            names = "--incidents",
            paramLabel = "NAME",
            split = ",",
            description = "The incidents of --twin, in place of the seed's: ${COMPLETION-CANDIDATES}.")
    List<Incident> incidents = new ArrayList<>();

    @Option(names = "--kills", paramLabel = "N", description = "The number of kills (default: 20).")
    @Between(min = 0, max = MAX_KILLS)
    int kills = 20;

    @Option(names = "--seed", paramLabel = "S", description = "The random seed of payments and kills (default: 1).")
    long seed = 1;

    @Option(names = "--rate", paramLabel = "N", description = "Payments per second (default: 10000, on Kafka 2000).")
    @Between(max = 1_000_000)
    Optional<Long> rate = Optional.empty();

    @Option(names = "--kafka", description = "Start Kafka brokers, and restart them between kills.")
    boolean kafka;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            description = "The number of brokers (default: 1). From 3, topics have 3 replicas, and need 2 in sync.")
    @Between(max = MAX_BROKERS)
    Optional<Integer> brokers = Optional.empty();

    @Option(
            names = "--broker-version",
            paramLabel = "V",
            description = "The brokers' release, such as 3.9.2, which Maven fetches (default: that of the clients).")
    Optional<String> brokerVersion = Optional.empty();

    @Option(names = "--broker-set", paramLabel = "NAME=VALUE", description = "A setting of the brokers; repeatable.")
    Map<String, String> brokerSettings = new LinkedHashMap<>();

    @Option(
            names = "--restarts",
            paramLabel = "N",
            description = "Restarts of a broker, every other one by SIGKILL (default: 3).")
    @Between(min = 0, max = MAX_KILLS)
    Optional<Long> restarts = Optional.empty();

    @Option(names = "--broker-pauses", paramLabel = "N", description = "Pauses of a broker by SIGSTOP (default: 0).")
    @Between(min = 0, max = MAX_KILLS)
    long brokerPauses;

    @Option(names = "--pauses", paramLabel = "N", description = "Pauses of a ledger by SIGSTOP (default: 0).")
    @Between(min = 0, max = MAX_KILLS)
    long pauses;

    @Option(
            names = "--failovers",
            paramLabel = "N",
            description = "Kills of a ledger that stays down until the others have taken its tasks (default: 0).")
    @Between(min = 0, max = MAX_KILLS)
    long failovers;

    @Option(
            names = "--failing-percent",
            paramLabel = "N",
            description =
                    "Let this share of the payments fail after their debit. After the faults, audit, fix the ledgers,"
                            + " and replay into them while they run; the replay is killed once (default: 0).")
    @Between(min = 0, max = 100)
    int failingPercent;

    @Option(names = "--calm-seconds", paramLabel = "N", description = "The time before each fault (default: 0).")
    @Between(min = 0, max = 86_400)
    long calmSeconds;

    @Option(
            names = "--pause-seconds",
            paramLabel = "N",
            description = "The length of a pause (default: 15, which outlasts the sessions of ledgers and brokers).")
    @Between(max = 3_600)
    long pauseSeconds = 15;

    @Option(names = "--standbys", paramLabel = "N", description = "Standby replicas of each task (default: 0).")
    @Between(min = 0, max = KafkaLedgerLog.LEDGERS - 1)
    Optional<Integer> standbys = Optional.empty();

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "A setting of the ledgers; repeatable.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--upgrade-from",
            paramLabel = "CLASSPATH",
            description = "Start the ledgers on another build of the examples, and replace them one by one with this"
                    + " build. --set and --standbys apply only to this build.")
    Optional<String> otherBuild = Optional.empty();

    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            description = "Use this broker, which is not restarted.")
    Optional<String> server = Optional.empty();

    @Option(
            names = "--database",
            paramLabel = "URL",
            description = "Also keep and audit the balances in this empty database, such as jdbc:sqlite:chaos.db. With"
                    + " 'postgres' for the URL, start a PostgreSQL server and make it fail too.")
    Optional<String> database = Optional.empty();

    @Option(
            names = "--database-faults",
            paramLabel = "N",
            description = "Lost answers to COMMIT, ended sessions and kills of that server, in turn (default: 6).")
    @Between(min = 0, max = MAX_KILLS)
    Optional<Long> databaseFaults = Optional.empty();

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
        if (twin) {
            allowOnly(TWIN_OPTIONS, "--twin");
        } else if (switches) {
            checkSwitchOptions();
        } else if (shop) {
            checkShopOptions();
        } else {
            checkOptions();
        }
        DataDirectory data = emptyDirectory();
        boolean passed = twin ? runTwin(data) : shop ? runShop(data) : switches ? runSwitch(data) : runLedger(data);
        if (passed && keptDirectory.isEmpty()) {
            MoreFiles.deleteRecursively(data.path(), RecursiveDeleteOption.ALLOW_INSECURE);
        }
        return passed;
    }

    private void checkSwitchOptions() {
        if (!kafka || rows.orElse(0) % SwitchChaos.ACCOUNTS != 0) {
            throw new UsageException(
                    "--switch needs --kafka, and --rows must be a multiple of " + SwitchChaos.ACCOUNTS);
        }
        allowOnly(SWITCH_OPTIONS, "--switch");
    }

    private void checkShopOptions() {
        if (!kafka || !Set.of("postgres", "mariadb").contains(database.orElse(""))) {
            throw new UsageException("--shop needs --kafka, and --database postgres or --database mariadb");
        }
        allowOnly(SHOP_OPTIONS, "--shop");
    }

    private void allowOnly(Set<String> options, String mode) {
        requireNonNull(command).commandLine().getParseResult().matchedOptions().forEach(option -> {
            if (!options.contains(option.longestName())) {
                throw new UsageException(option.longestName() + " does not apply to " + mode);
            }
        });
    }

    private boolean runTwin(DataDirectory data) throws IOException, InterruptedException {
        List<Incident> chosen = incidents.stream().distinct().toList();
        List<TwinScenario> scenarios = LongStream.iterate(seed, previous -> previous + 1)
                .limit(seeds.orElse(1))
                .mapToObj(next -> chosen.isEmpty() ? TwinScenario.draw(next) : new TwinScenario(next, chosen))
                .toList();
        var options = new TwinChaos.Options(
                data.path(), keptDirectory.isPresent(), brokerClassPath(), brokerSettings, settings);
        return new TwinChaos(console, options).run(scenarios);
    }

    private String brokerClassPath() throws IOException, InterruptedException {
        return brokerVersion.isPresent()
                ? KafkaReleases.classPath(brokerVersion.get(), console.home())
                : KafkaLauncher.classPath();
    }

    private boolean runShop(DataDirectory data) throws IOException, InterruptedException {
        long crashes = databaseFaults.orElse(DEFAULT_DATABASE_FAULTS);
        console.printLine("killing the shop %d times, seed %d, in %s", kills, seed, data.path());
        try (LocalDatabase sql = ShopChaos.startDatabase(database.orElseThrow());
                LedgerLog log = open(data);
                var chaos = new ShopChaos(
                        console,
                        sql,
                        new ShopChaos.Options(
                                log.bootstrapServers().orElseThrow(),
                                data.path(),
                                partitions.orElse(SHOP_PARTITIONS),
                                rate.orElse(SHOP_RATE),
                                seed,
                                settings))) {
            boolean passed = chaos.run(kills, crashes);
            console.printLine(
                    "%s after %d kills and %d crash(es) of the database",
                    passed ? "all checks passed" : "A CHECK FAILED", kills, crashes);
            return passed;
        }
    }

    private boolean runSwitch(DataDirectory data) throws IOException, InterruptedException {
        int count = requireNonNull(command).commandLine().getParseResult().matchedOptionValue("--kills", SWITCH_KILLS);
        console.printLine("switching the ledger with %d kills, seed %d, in %s", count, seed, data.path());
        try (LedgerLog log = open(data);
                var chaos = new SwitchChaos(
                        console,
                        new SwitchChaos.Options(
                                log.bootstrapServers().orElseThrow(),
                                data.path(),
                                rows.orElse(SwitchChaos.ACCOUNTS),
                                rate.orElse(SWITCH_RATE),
                                count,
                                seed,
                                settings))) {
            boolean passed = chaos.run();
            console.printLine(
                    "%s after a switch with %d kills", passed ? "all checks passed" : "A CHECK FAILED", count);
            return passed;
        }
    }

    private boolean runLedger(DataDirectory data) throws IOException, InterruptedException {
        boolean passed;
        try (DatabaseFaults postgres = startPostgres();
                LedgerLog ledgerLog = open(data)) {
            Optional<String> databaseUrl = postgres != null ? Optional.of(postgres.url()) : database;
            console.printLine("killing the ledger %d times, seed %d, in %s", kills, seed, data.path());
            if (server.isPresent()) {
                console.printLine("the broker at %s is not restarted: only ledgers are killed", ledgerLog.place());
            }
            LedgerInspectors inspectors = LedgerInspectors.of(inspect, ledgerLog.ledgers());
            inspectors.printUrls(console);
            long start = System.nanoTime();
            try (Ledgers ledgers = new Ledgers(
                    console, ledgerLog, commands(ledgerLog, databaseUrl, failingPercent), inspectors, data.path())) {
                ledgers.startMissing();
                injectFaults(ledgerLog, ledgers, postgres);
                ledgers.stopAll();
                passed = ledgers.finish();
                passed &= !usesKafka() || checkRemovals(ledgers.removals());
            }
            if (passed && failingPercent > 0) {
                passed = fixAndReplay(ledgerLog, databaseUrl, inspectors, data.path());
            }
            passed &= ledgerLog.audit(databaseUrl, console);
            console.printLine(
                    "%s after %s in %.0f s",
                    passed ? "all checks passed" : "A CHECK FAILED", faultSummary(), (System.nanoTime() - start) / 1e9);
            if (!passed || keptDirectory.isPresent() || server.isPresent()) {
                console.printLine("topics in %s", ledgerLog.place());
            }
        }
        return passed;
    }

    private boolean fixAndReplay(
            LedgerLog ledgerLog, Optional<String> databaseUrl, LedgerInspectors inspectors, Path directory)
            throws IOException, InterruptedException {
        String address = ledgerLog.bootstrapServers().orElseThrow();
        try (LogClient log = Logs.open(address, Map.of());
                var fixed =
                        new Ledgers(console, ledgerLog, commands(ledgerLog, databaseUrl, 0), inspectors, directory)) {
            console.printLine("before the fix:");
            boolean passed = LedgerJob.audit(log, address, CommittedRecords.on(log), databaseUrl, console);
            fixed.startMissing();
            fixed.awaitWork();
            passed &= new KilledReplay(console, address, directory).run();
            fixed.stopAll();
            return fixed.finish() && passed;
        }
    }

    /** Neither load nor a fault of the brokers may make a ledger look dead. */
    private boolean checkRemovals(long removals) {
        boolean passed = removals == 0 || kills + failovers + pauses > 0 || otherBuild.isPresent();
        console.printLine(
                "%d removal(s) of a ledger by its peers%s",
                removals, passed ? "" : ": FAILED, since no ledger had a fault");
        return passed;
    }

    private void checkOptions() {
        if (seeds.isPresent() || !incidents.isEmpty()) {
            throw new UsageException("--seeds and --incidents need --twin");
        }
        if (rows.isPresent()) {
            throw new UsageException("--rows needs --switch");
        }
        if (kafka && server.isPresent()) {
            throw new UsageException("specify only one of --kafka and --bootstrap-server");
        }
        if (databaseFaults.isPresent() && !startsPostgres()) {
            throw new UsageException(
                    "--database-faults needs --database postgres: no other database can be made to fail");
        }
        if (database.isPresent() && otherBuild.isPresent()) {
            throw new UsageException("specify only one of --database and --upgrade-from");
        }
        if (failingPercent > 0 && (!usesKafka() || otherBuild.isPresent())) {
            throw new UsageException("--failing-percent needs --kafka or --bootstrap-server, and no --upgrade-from");
        }
        if (restarts.isPresent() && !kafka) {
            throw new UsageException("--restarts needs --kafka: no other broker can be restarted");
        }
        if (!kafka
                && (brokers.isPresent()
                        || brokerVersion.isPresent()
                        || !brokerSettings.isEmpty()
                        || brokerPauses > 0)) {
            throw new UsageException("--brokers and the --broker-* options need --kafka");
        }
        if (!usesKafka() && (pauses > 0 || failovers > 0 || standbys.isPresent() || otherBuild.isPresent())) {
            throw new UsageException("--failovers, --pauses, --standbys and --upgrade-from need --kafka or"
                    + " --bootstrap-server: an embedded log supports one instance");
        }
    }

    private boolean startsPostgres() {
        return database.equals(Optional.of("postgres"));
    }

    private @Nullable DatabaseFaults startPostgres() throws IOException, InterruptedException {
        return startsPostgres()
                ? new DatabaseFaults(
                        LocalPostgres.programs().orElseThrow(() -> new UsageException(LocalPostgres.HOW_TO_INSTALL)))
                : null;
    }

    private long databaseFaultCount() {
        return startsPostgres() ? databaseFaults.orElse(DEFAULT_DATABASE_FAULTS) : 0;
    }

    private boolean usesKafka() {
        return kafka || server.isPresent();
    }

    private LedgerLog open(DataDirectory data) throws IOException, InterruptedException {
        if (kafka) {
            return KafkaLedgerLog.onLocalBrokers(data.path(), brokers.orElse(1), brokerClassPath(), brokerSettings);
        }
        return server.<LedgerLog>map(address -> KafkaLedgerLog.on(address, data.path()))
                .orElseGet(() -> new EmbeddedLedgerLog(data));
    }

    private void injectFaults(LedgerLog ledgerLog, Ledgers ledgers, @Nullable DatabaseFaults postgres)
            throws IOException, InterruptedException {
        List<Fault> schedule = Fault.schedule(Map.of(
                Fault.Kind.KILL,
                (long) kills,
                Fault.Kind.BROKER_RESTART,
                brokerRestarts(),
                Fault.Kind.PAUSE,
                pauses,
                Fault.Kind.BROKER_PAUSE,
                brokerPauses,
                Fault.Kind.DATABASE,
                databaseFaultCount(),
                Fault.Kind.FAILOVER,
                failovers,
                Fault.Kind.REPLACEMENT,
                otherBuild.isPresent() ? (long) ledgerLog.ledgers() : 0));
        try (var injector =
                new FaultInjector(console, ledgerLog, ledgers, postgres, Duration.ofSeconds(pauseSeconds), seed)) {
            for (Fault fault : schedule) {
                TimeUnit.SECONDS.sleep(calmSeconds);
                injector.inject(fault);
            }
        }
    }

    private long brokerRestarts() {
        return kafka ? restarts.orElse(DEFAULT_RESTARTS) : 0;
    }

    private String faultSummary() {
        return (kills + failovers) + " kills"
                + (kafka ? " and " + brokerRestarts() + " restart(s) of the broker" : "")
                + (startsPostgres() ? " and " + databaseFaultCount() + " fault(s) of the database" : "")
                + (pauses + brokerPauses > 0 ? ", with " + (pauses + brokerPauses) + " pause(s)," : "")
                + (otherBuild.isPresent() ? " during an upgrade" : "");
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

    private Ledgers.Commands commands(LedgerLog ledgerLog, Optional<String> databaseUrl, int failing) {
        List<String> options = new ArrayList<>(
                List.of("--seed=" + seed, "--accounts=" + accounts, "--workers=" + workers, "--progress-ms=100"));
        partitions
                .map(Object::toString)
                .or(ledgerLog::partitionsOfNewTopics)
                .ifPresent(count -> options.add("--partitions=" + count));
        if (failing > 0) {
            options.add("--failing-percent=" + failing);
        }
        if (Launcher.isVerbose()) {
            options.add("--verbose");
        }
        Map<String, String> all = new LinkedHashMap<>(settings);
        standbys.ifPresent(count -> all.put(StreamsConfig.NUM_STANDBY_REPLICAS_CONFIG, count.toString()));
        return new Ledgers.Commands(
                options,
                rate.orElse(usesKafka() ? DEFAULT_RATE_OF_KAFKA : DEFAULT_RATE),
                LedgerBuild.current(all),
                otherBuild.map(LedgerBuild::other),
                databaseUrl);
    }
}
