package io.streamwright.jdbc;

import io.streamwright.harness.database.LocalMariaDb;
import io.streamwright.harness.database.LocalPostgres;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/** The supported databases. A server starts with its first test and ends with the JVM. */
enum Product {
    SQLITE,
    POSTGRES,
    MARIADB;

    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static @Nullable LocalPostgres postgres;
    private static @Nullable LocalMariaDb mariaDb;

    /** Returns a new, empty database; skips the test if its server is not installed. */
    Sql create(Path directory) throws IOException, InterruptedException {
        String name = "test" + DATABASES.incrementAndGet();
        return switch (this) {
            case SQLITE -> new Sql("jdbc:sqlite:" + directory.resolve(name));
            case POSTGRES -> {
                new Sql(postgres().url()).execute("CREATE DATABASE " + name);
                yield new Sql(postgres().url(postgres().port(), name));
            }
            case MARIADB -> {
                new Sql(mariaDb().url("")).execute("CREATE DATABASE " + name);
                yield new Sql(mariaDb().url(name));
            }
        };
    }

    static synchronized LocalPostgres postgres() throws IOException, InterruptedException {
        if (postgres == null) {
            postgres = LocalPostgres.start(installed("PostgreSQL", LocalPostgres.programs()));
        }
        return postgres;
    }

    static synchronized LocalMariaDb mariaDb() throws IOException, InterruptedException {
        if (mariaDb == null) {
            mariaDb = LocalMariaDb.start(installed("MariaDB", LocalMariaDb.program()));
        }
        return mariaDb;
    }

    private static Path installed(String product, Optional<Path> found) {
        return found.orElseGet(() -> {
            String message = "SKIPPED a test of the JDBC sink: " + product + " is not installed";
            System.err.println(message);
            return Assumptions.abort(message);
        });
    }
}
