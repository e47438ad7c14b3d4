package io.streamwright.harness.database;

import static java.util.Objects.requireNonNull;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.harness.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A database server in a child process, on loopback, with temporary data. It ends with this JVM at the latest. */
public abstract class LocalDatabase implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);

    final Path directory;
    final int port = FreePorts.next();
    final String password = UUID.randomUUID().toString();
    private final Thread atExit = new Thread(this::discard, "stop-database-at-exit");
    private @Nullable Process server;

    LocalDatabase(String product) throws IOException {
        this.directory = Files.createTempDirectory("streamwright-" + product + "-");
    }

    /** Runs the program that creates the server's data. */
    void install(ProcessBuilder installer) throws IOException, InterruptedException {
        if (launch(installer).waitFor() != 0) {
            throw new IllegalStateException(installer.command() + " failed: " + log());
        }
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    Process launch(ProcessBuilder command) throws IOException {
        return command.redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    /** Starts the server, which must not be running, and waits for its recovery. */
    public void restart() throws IOException, InterruptedException {
        server = launch(serverCommand());
        long deadline = System.nanoTime() + START_LIMIT.toNanos();
        while (true) {
            try {
                DriverManager.getConnection(url()).close();
                return;
            } catch (SQLException notYet) {
                if (server.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
                    throw new IllegalStateException("the database did not start: " + log(), notYet);
                }
            }
        }
    }

    abstract ProcessBuilder serverCommand();

    public int port() {
        return port;
    }

    /** Returns the URL of an empty database, with an administrator's credentials. */
    public abstract String url();

    /** Runs a statement, and returns the first column of its rows, if any. */
    public List<String> execute(String sql) {
        try (Connection connection = DriverManager.getConnection(url());
                Statement statement = connection.createStatement()) {
            List<String> values = new ArrayList<>();
            if (statement.execute(sql)) {
                for (ResultSet rows = statement.getResultSet(); rows.next(); ) {
                    values.add(rows.getString(1));
                }
            }
            return values;
        } catch (SQLException e) {
            throw new IllegalStateException("cannot run " + sql, e);
        }
    }

    /** Kills the server and all of its processes with SIGKILL. */
    public void kill() {
        List<ProcessHandle> backends = requireNonNull(server).descendants().toList();
        server.destroyForcibly().onExit().join();
        backends.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(atExit);
        discard();
    }

    private void discard() {
        try {
            if (server != null && server.isAlive()) {
                stop();
            }
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ends a running server whose data is no longer needed. */
    void stop() throws IOException {
        kill();
    }
}
