package io.streamwright.harness.chaos;

import io.streamwright.harness.database.LocalPostgres;
import io.streamwright.harness.database.LossyProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The PostgreSQL server of a chaos run, and the ways in which it fails. Confined to the job's thread. */
final class DatabaseFaults implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String WRITTEN = "SELECT coalesce(sum(postings), 0) FROM ledger_accounts";

    private final LocalPostgres server;
    private final LossyProxy proxy;

    DatabaseFaults(Path programs) throws IOException, InterruptedException {
        server = LocalPostgres.start(programs);
        proxy = new LossyProxy(server.port());
    }

    String url() {
        return server.url(proxy.port(), "postgres");
    }

    /** Injects the kinds of fault in turn, each while the ledger writes, and describes it. */
    String inject(long number) throws IOException, InterruptedException {
        awaitWrites();
        String what;
        if (number % 3 == 1) {
            proxy.loseNextCommitAnswer()
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            what = "the answer to a COMMIT was lost";
        } else if (number % 3 == 2) {
            what = count("SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity"
                            + " WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()")
                    + " sessions ended by pg_terminate_backend";
        } else {
            server.kill();
            server.restart();
            what = "killed with SIGKILL, and restarted";
        }
        awaitWrites();
        return what;
    }

    private void awaitWrites() throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (long before = count(WRITTEN); count(WRITTEN) == before; ) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        "nothing was written to the database for " + TIMEOUT.toSeconds() + " s");
            }
            TimeUnit.MILLISECONDS.sleep(100); // a database has no event for this
        }
    }

    private long count(String sql) {
        return Long.parseLong(server.execute(sql).get(0));
    }

    @Override
    public void close() throws IOException {
        try (server) {
            proxy.close();
        }
    }
}
