package io.streamwright.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Sets;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Strikes a running application's database with faults that a seed draws. After each one, the tables must have every committed result
 * once, only bad records may be dead letters, and the application must still run.
 *
 * <p>The seed also draws the pool, the sinks and the driver's options. It does not decide the order of threads, so a failure may need
 * several runs. {@code -Ddatabases=SQLITE,MARIADB} chooses among the products.
 */
@Tag("process")
@Timeout(300)
final class SeededSinkFaultsTest {
    private static final int FAULTS_PER_SEED = 3;

    /** Outnumbers the errors of one attempt in each task. */
    private static final int ERRORS_PER_OUTAGE = 8;

    private static final String IMMEDIATE = "&transaction_mode=immediate";

    @TempDir
    private Path directory;

    private SplittableRandom random;
    private FaultyDatabase database;
    private FaultyDriver driver;
    private SinkTrial trial;

    /** Whether the pool's connections hold the lock of the SQLite file even while they are idle. */
    private boolean poolLocksFile;

    private enum Fault {
        /** The database commits, and the sink gets an error. */
        LOST_COMMIT_REPLY,
        /** A batch or its commit fails, and then the rollback, which leaves the transaction open. */
        FAILED_ROLLBACK,
        /** The connection cannot be set up or reset. */
        FAILED_RESET,
        FULL_DISK,
        /** All writes fail for a while, with a code that a bad record can cause too. */
        REFUSED_WRITES,
        /** The same for the rows of one table, while the positions can be written. */
        REFUSED_ROWS,
        /** A server is read-only for a while, or an SQLite file is locked. */
        FORBIDDEN_WRITES,
        /** A replica that lacks the last commits takes over; on a server, in the middle of a transaction. */
        FAILOVER,
        /** The application restarts in the middle of its work. */
        RESTART,
        /** Connections break three times in short succession, at any request. Only for servers, as is the next. */
        CUTS,
        /** The server is killed. */
        CRASH
    }

    private static Stream<Arguments> seeds() {
        return Stream.of(System.getProperty("databases", "SQLITE,POSTGRES,MARIADB")
                        .split(","))
                .map(Product::valueOf)
                .flatMap(product -> LongRuns.seedsOr(LongStream.of(1)).mapToObj(seed -> Arguments.of(product, seed)));
    }

    @ParameterizedTest(name = "-Ddatabases={0} -Dseed={1}")
    @MethodSource("seeds")
    void anyFaults_eachRowIsWrittenOnce_andNoGoodRecordIsSkipped(Product product, long seed) throws Exception {
        random = new SplittableRandom(seed);
        Duration timeout = Duration.ofSeconds(product == Product.SQLITE ? 1 : 30); // SQLite waits that long for a lock
        var setup = new SinkTrial.Setup(
                timeout, pick(0, 1, 4), random.nextInt(4) > 0, random.nextBoolean(), random.nextInt(4) == 0);
        List<Object> events = new ArrayList<>(List.of(setup));
        database = new FaultyDatabase(product, directory);
        try (FaultyDatabase _ = database) {
            String url = url(product);
            events.add(url.replaceFirst("user=.*password=[^&]*", ""));
            driver = new FaultyDriver(url);
            poolLocksFile = url.endsWith(IMMEDIATE) && setup.poolSize() > 0 && !setup.poolAutoCommits();
            trial = new SinkTrial(driver.dataSource(), setup, random.split(), directory);
            try (SinkTrial _ = trial) {
                if (poolLocksFile && setup.poolSize() > 1) {
                    followRefusal();
                }
                trial.start();
                trial.catchUp();
                for (int count = 0; count < FAULTS_PER_SEED; count++) {
                    Fault fault = draw(product);
                    events.add(fault);
                    strike(product, fault);
                    trial.judge(database.sql());
                }
            }
        } catch (AssertionError | Exception e) {
            throw new AssertionError("-Ddatabases=" + product + " -Dseed=" + seed + " failed after " + events, e);
        }
    }

    private String url(Product product) {
        return switch (product) {
            case SQLITE -> database.url() + pick("", "&journal_mode=wal", IMMEDIATE);
            case POSTGRES -> database.url() + pick("", "&reWriteBatchedInserts=true", "&autosave=always");
            case MARIADB ->
                pick(
                                database.url(),
                                database.reconnectingUrl(false),
                                database.reconnectingUrl(true),
                                database.reconnectingUrl(true))
                        + pick("", "&useServerPrepStmts=true", "&useBulkStmtsForInserts=false");
        };
    }

    /** No program can use such a pool, as {@link SqlitePoolTest} shows. The records of the refused start must arrive later. */
    private void followRefusal() {
        trial.write();
        assertThatThrownBy(trial::start).hasMessageContaining("Turn the pool's auto-commit on");
        trial.stop();
        trial.turnAutoCommitOn();
        poolLocksFile = false;
    }

    /** A crash takes seconds, so it is rare. */
    private Fault draw(Product product) {
        boolean isServer = product != Product.SQLITE;
        if (isServer && random.nextInt(30) == 0) {
            return Fault.CRASH;
        }
        Set<Fault> excluded = isServer ? EnumSet.of(Fault.CRASH) : EnumSet.of(Fault.CRASH, Fault.CUTS);
        return pick(Sets.complementOf(excluded).toArray(Fault[]::new));
    }

    private void strike(Product product, Fault fault) throws Exception {
        boolean isServer = product != Product.SQLITE;
        switch (fault) {
            case LOST_COMMIT_REPLY ->
                await(isServer ? database.proxy().loseNextCommitAnswer() : driver.failAfter("commit"));
            case FAILED_ROLLBACK -> {
                CompletableFuture<Boolean> rollback = driver.failInsteadOf("rollback");
                await(random.nextBoolean() ? driver.failAfter("executeBatch") : driver.failInsteadOf("commit"));
                await(rollback);
            }
            case FAILED_RESET -> {
                String method = pick("setAutoCommit", "setNetworkTimeout");
                await(random.nextBoolean() ? driver.failInsteadOf(method) : driver.failAfter(method));
            }
            case FULL_DISK -> outlast(outage(database::fill), ERRORS_PER_OUTAGE);
            case REFUSED_WRITES -> {
                trial.write(); // so that it can begin within a transaction
                outlast(outage(database::refuseWrites), ERRORS_PER_OUTAGE);
            }
            case REFUSED_ROWS -> {
                trial.write();
                outlast(outage(database::refuseRows), 10 * ERRORS_PER_OUTAGE); // an attempt tries many records
            }
            case FORBIDDEN_WRITES -> outlast(administer(database::forbidWrites), isServer ? ERRORS_PER_OUTAGE : 1);
            case FAILOVER -> {
                Runnable promotion = database.replica();
                trial.write();
                trial.catchUp();
                if (isServer) {
                    String request = pick(FaultyDatabase.PAD, FaultyDatabase.PAD, "");
                    await(database.proxy().failOverAt(request, random.nextInt(1, 10), promotion));
                } else {
                    trial.write();
                    administer(Executors.callable(promotion));
                }
            }
            case RESTART -> {
                trial.write();
                trial.restart();
            }
            case CUTS -> {
                var _ = database.proxy().cutAt(pick(FaultyDatabase.PAD, ""), random.nextInt(1, 10));
                var _ = database.proxy().cutAt("", random.nextInt(1, 20));
                await(database.proxy().cutAt("", random.nextInt(1, 20)));
            }
            case CRASH -> database.crash(trial::write);
        }
    }

    /** Begins an outage whose end changes the database too. */
    private AutoCloseable outage(Callable<AutoCloseable> beginning) throws Exception {
        AutoCloseable outage = administer(beginning);
        return () -> administer(() -> {
            outage.close();
            return true;
        });
    }

    /** Changes the database from outside the application. */
    private <T> T administer(Callable<T> change) throws Exception {
        return poolLocksFile ? trial.whilePoolIsUnlocked(change) : change.call();
    }

    private void await(CompletableFuture<Boolean> fault) {
        trial.writeUntil("the fault strikes", fault::isDone);
        assertThat(fault.join()).isTrue();
    }

    private void outlast(AutoCloseable outage, int errors) throws Exception {
        try (outage) {
            int total = driver.errors() + errors;
            trial.writeUntil("the sink meets the outage", () -> driver.errors() >= total);
        }
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
