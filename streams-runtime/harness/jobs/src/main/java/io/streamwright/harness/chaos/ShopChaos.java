package io.streamwright.harness.chaos;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multisets;
import io.streamwright.cli.launch.UsageException;
import io.streamwright.examples.Console;
import io.streamwright.examples.ledger.Finding;
import io.streamwright.harness.ProcessPause;
import io.streamwright.harness.database.LocalDatabase;
import io.streamwright.harness.database.LocalMariaDb;
import io.streamwright.harness.database.LocalPostgres;
import io.streamwright.log.LogClient;
import io.streamwright.log.Logs;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Audits the {@link Shop} after kills of its instances and crashes of its database. Orders are placed whenever the job
 * waits between faults. An instance that stops by itself fails the run. Confined to the job's thread.
 */
final class ShopChaos implements AutoCloseable {
    private static final List<String> ITEMS = List.of("tea", "jam", "pie");
    private static final int MAX_ITEMS = 4;
    private static final int INSTANCES = 2;
    private static final int MAX_CRASHES_WITHOUT_LOSS = 10;
    private static final int POLL_MS = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Console console;
    private final LocalDatabase database;
    private final Options options;
    private final SplittableRandom random;
    private final ShopServices services;
    private final LogClient log;
    private final TopicWriter<String, String> input;
    private final Map<Integer, LedgerProcess> instances = new HashMap<>();
    private final List<String> orders = new ArrayList<>();
    private final List<String> items = new ArrayList<>();

    ShopChaos(Console console, LocalDatabase database, Options options) throws IOException {
        this.console = console;
        this.database = database;
        this.options = options;
        this.random = new SplittableRandom(options.seed());
        this.log = Logs.open(options.address(), Map.of());
        log.topics().create(new TopicSpec(Shop.ORDERS, options.partitions(), Map.of()));
        this.input = TopicWriter.open(log, Shop.ORDERS, new StringSerializer(), new StringSerializer(), "customers");
        this.services = new ShopServices(options.seed());
    }

    /** Starts a server that acknowledges commits before it has flushed them, and has few other reasons to flush. */
    static LocalDatabase startDatabase(String product) throws IOException, InterruptedException {
        return product.equals("postgres")
                ? LocalPostgres.start(
                        LocalPostgres.programs().orElseThrow(() -> new UsageException(LocalPostgres.HOW_TO_INSTALL)),
                        "synchronous_commit=off",
                        "autovacuum=off",
                        "bgwriter_lru_maxpages=0")
                : LocalMariaDb.start(
                        LocalMariaDb.program().orElseThrow(() -> new UsageException(LocalMariaDb.HOW_TO_INSTALL)));
    }

    /** Returns whether all checks have passed. */
    boolean run(long kills, long crashes) throws IOException, InterruptedException {
        Shop.TABLES.forEach(database::execute);
        database.execute(database instanceof LocalPostgres ? "CHECKPOINT" : "FLUSH ENGINE LOGS");
        for (int number = 1; number <= INSTANCES; number++) {
            start(number);
        }
        for (Fault fault : Fault.schedule(Map.of(Fault.Kind.KILL, kills, Fault.Kind.DATABASE, crashes))) {
            if (fault.kind() == Fault.Kind.KILL) {
                kill(fault);
            } else {
                crash(fault);
            }
        }
        awaitLines();
        await("write every line", () -> lineCount() >= items.size());
        for (LedgerProcess instance : instances.values()) {
            instance.stop();
        }
        List<Finding> findings = audit();
        findings.forEach(finding -> console.printLine("%s", finding));
        return findings.stream().allMatch(Finding::passed);
    }

    private void start(int number) throws IOException {
        String name = "shop-" + number;
        List<String> arguments = new ArrayList<>(List.of(
                Shop.class.getName(),
                services.address(),
                "bootstrap.servers=" + options.address(),
                "state.dir=" + options.directory().resolve(name)));
        options.settings().forEach((setting, value) -> arguments.add(setting + "=" + value));
        instances.put(
                number,
                LedgerProcess.start(
                        console.home(),
                        LedgerBuild.current(Map.of()),
                        arguments,
                        Optional.of(database.url()),
                        options.directory(),
                        name));
    }

    private void kill(Fault fault) throws IOException, InterruptedException {
        awaitLines();
        int number = 1 + random.nextInt(INSTANCES);
        try (LedgerProcess instance = requireNonNull(instances.remove(number))) {
            instance.kill();
        }
        console.printLine(
                "kill %s: instance %d, at %,d of %,d lines", fault.which(), number, lineCount(), items.size());
        start(number);
    }

    /** A checkpoint may flush just before the kill, so this repeats until commits are missing. */
    private void crash(Fault fault) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < MAX_CRASHES_WITHOUT_LOSS; attempt++) {
            stallFlushes();
            awaitLines();
            long before = lineCount();
            database.kill();
            database.restart();
            long lost = before - lineCount();
            if (lost > 0) {
                console.printLine("crash %s: the database lost at least %,d committed lines", fault.which(), lost);
                return;
            }
        }
        throw new IllegalStateException("the database lost no commit in " + MAX_CRASHES_WITHOUT_LOSS + " crashes");
    }

    /** Acts like a slow disk until the server is killed, which would otherwise lose only a fraction of a second. */
    private void stallFlushes() {
        if (database instanceof LocalPostgres) {
            database.execute("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'")
                    .forEach(pid -> ProcessPause.signal("STOP", Long.parseLong(pid)));
        } else {
            database.execute("SET GLOBAL innodb_flush_log_at_timeout = 2700");
        }
    }

    /** Places orders until those of the next second have reached the database, so that a fault meets tasks that are running. */
    private void awaitLines() throws InterruptedException {
        placeOrders(options.ordersPerSecond());
        int expected = items.size();
        String written = "SELECT count(*) FROM shop_lines WHERE order_id < '" + orderId(orders.size()) + "'";
        await("resume", () -> {
            placeOrders(Math.max(1, options.ordersPerSecond() * POLL_MS / 1_000));
            return Long.parseLong(database.execute(written).get(0)) >= expected;
        });
    }

    private void placeOrders(long count) {
        for (long placed = 0; placed < count; placed++) {
            String id = orderId(orders.size());
            List<String> chosen = random.ints(1L + random.nextInt(MAX_ITEMS), 0, ITEMS.size())
                    .mapToObj(ITEMS::get)
                    .toList();
            input.write(id, String.join(",", chosen), System.currentTimeMillis());
            orders.add(id + " " + String.join(",", chosen));
            chosen.forEach(item -> items.add(id + " " + ShopServices.priced(item)));
        }
        input.commit();
    }

    private static String orderId(int number) {
        return String.format(Locale.ROOT, "%010d", number);
    }

    private void await(String goal, BooleanSupplier isReached) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!isReached.getAsBoolean()) {
            instances.forEach((number, instance) -> {
                if (!instance.isAlive()) {
                    throw new IllegalStateException("instance " + number + " has stopped: " + instance.lastOutput());
                }
            });
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        "the shop did not " + goal + " within " + TIMEOUT.toSeconds() + " s: " + audit());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS); // a database has no event for this
        }
    }

    private List<Finding> audit() {
        Map<String, String> charges = services.charges();
        return List.of(
                compare(
                        "items charged under one key each, in " + services.chargeRequests() + " requests",
                        items,
                        charges.values()),
                compare(
                        "orders in the database",
                        orders,
                        database.execute("SELECT concat_ws(' ', id, items) FROM shop_orders")),
                compare(
                        "lines in the database, one for each charge",
                        charges.entrySet().stream()
                                .map(charge -> charge.getValue() + " " + charge.getKey())
                                .toList(),
                        database.execute("SELECT concat_ws(' ', order_id, item, charge) FROM shop_lines")));
    }

    private static Finding compare(String what, Collection<String> expected, Collection<String> actual) {
        int matches = Multisets.intersection(HashMultiset.create(expected), HashMultiset.create(actual))
                .size();
        return new Finding(
                matches == expected.size() && matches == actual.size(),
                expected.size() + " " + what + ": " + (expected.size() - matches) + " missing, "
                        + (actual.size() - matches) + " too many");
    }

    private long lineCount() {
        return Long.parseLong(
                database.execute("SELECT count(*) FROM shop_lines").get(0));
    }

    @Override
    public void close() {
        try (services;
                log;
                input) {
            instances.values().forEach(LedgerProcess::close);
        }
    }

    /** The brokers' address, the size of the run, and further settings of the instances. */
    record Options(
            String address,
            Path directory,
            int partitions,
            long ordersPerSecond,
            long seed,
            Map<String, String> settings) {}
}
