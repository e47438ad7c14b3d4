package io.streamwright.harness.database;

import com.google.common.base.Splitter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A MariaDB server. It flushes its commits once a second, and its default is to truncate values. Confined to one thread.
 */
public final class LocalMariaDb extends LocalDatabase {
    /** Says what to do if {@link #program} finds none. */
    public static final String HOW_TO_INSTALL =
            "MariaDB is not installed: put its mariadbd on the PATH, or install Debian's package mariadb-server";

    private final Path program;

    private LocalMariaDb(Path program) throws IOException, InterruptedException {
        super("mariadb");
        this.program = program;
        install(command("mariadb-install-db", "--skip-test-db"));
        Files.write(
                directory.resolve("init.sql"),
                List.of(
                        "CREATE DATABASE IF NOT EXISTS examples;",
                        "GRANT ALL ON *.* TO admin@'127.0.0.1' IDENTIFIED BY '" + password + "' WITH GRANT OPTION;"));
    }

    /** Returns the server's program, if it is installed. */
    public static Optional<Path> program() {
        return Splitter.on(File.pathSeparator)
                .splitToStream(System.getenv("PATH") + File.pathSeparator + "/usr/sbin")
                .map(directory -> Path.of(directory, "mariadbd"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Creates a data directory, and returns when its server accepts connections. */
    public static LocalMariaDb start(Path program) throws IOException, InterruptedException {
        var server = new LocalMariaDb(program);
        server.restart();
        return server;
    }

    @Override
    ProcessBuilder serverCommand() {
        return command(
                program.toString(),
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--socket=" + directory.resolve("socket"),
                "--skip-name-resolve",
                "--sql-mode=",
                "--init-file=" + directory.resolve("init.sql"));
    }

    private ProcessBuilder command(String command, String... arguments) {
        Stream<String> common = Stream.of(
                command,
                "--no-defaults",
                "--datadir=" + directory.resolve("data"),
                "--user=" + System.getProperty("user.name"),
                "--innodb-log-file-size=8M",
                "--innodb-flush-log-at-trx-commit=0");
        return new ProcessBuilder(Stream.concat(common, Stream.of(arguments)).toList());
    }

    @Override
    public String url() {
        return url("examples");
    }

    /** Returns the URL of a database of this server, which has no TLS. */
    public String url(String database) {
        return "jdbc:mariadb://127.0.0.1:" + port + "/" + database + "?sslMode=disable&user=admin&password=" + password;
    }
}
