package io.streamwright.examples.database;

import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.examples.broker.LocalBroker;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A MariaDB server on loopback with temporary data, which ends with this JVM. Its default is to truncate values. */
record LocalMariaDb(int port, String password) {
    static Optional<Path> program() {
        return Splitter.on(File.pathSeparator)
                .splitToStream(System.getenv("PATH") + File.pathSeparator + "/usr/sbin")
                .map(directory -> Path.of(directory, "mariadbd"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    static LocalMariaDb start(Path program) throws IOException, InterruptedException {
        var server =
                new LocalMariaDb(LocalBroker.anyFreePort(), UUID.randomUUID().toString());
        Path directory = Files.createTempDirectory("streamwright-mariadb-");
        if (launch(directory, "mariadb-install-db", "--skip-test-db").waitFor() != 0) {
            throw new IllegalStateException(Files.readString(directory.resolve("log")));
        }
        Path account = Files.write(
                directory.resolve("account.sql"),
                List.of("GRANT ALL ON *.* TO admin@'127.0.0.1' IDENTIFIED BY '" + server.password
                        + "' WITH GRANT OPTION;"));
        Process process = launch(
                directory,
                program.toString(),
                "--bind-address=127.0.0.1",
                "--port=" + server.port,
                "--socket=" + directory.resolve("socket"),
                "--skip-name-resolve",
                "--sql-mode=",
                "--init-file=" + account);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> discard(process, directory)));
        await().atMost(Duration.ofMinutes(1))
                .ignoreException(IllegalStateException.class)
                .until(() -> new Sql(server.url("")).query("SELECT 1"), List.of("1")::equals);
        return server;
    }

    private static Process launch(Path directory, String program, String... arguments) throws IOException {
        Stream<String> common = Stream.of(
                program,
                "--no-defaults",
                "--datadir=" + directory.resolve("data"),
                "--user=" + System.getProperty("user.name"),
                "--innodb-log-file-size=8M",
                "--innodb-flush-log-at-trx-commit=0");
        return new ProcessBuilder(Stream.concat(common, Stream.of(arguments)).toList())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    private static void discard(Process process, Path directory) {
        process.destroyForcibly().onExit().join();
        try {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String url(String database) {
        return "jdbc:mariadb://127.0.0.1:" + port + "/" + database + "?user=admin&password=" + password;
    }
}
