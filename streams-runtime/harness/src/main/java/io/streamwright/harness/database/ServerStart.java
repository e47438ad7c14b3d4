package io.streamwright.harness.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Waits until a database server accepts connections, for which it has no event. */
final class ServerStart {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private ServerStart() {}

    static void await(Process server, String url, Path log) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                DriverManager.getConnection(url).close();
                return;
            } catch (SQLException notYet) {
                if (server.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
                    throw new IllegalStateException("the database did not start: " + Files.readString(log), notYet);
                }
            }
        }
    }
}
