package io.streamwright.harness.database;

import com.google.common.base.Splitter;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A PostgreSQL server. Confined to one thread. */
public final class LocalPostgres extends LocalDatabase {
    /** Says what to do if {@link #programs} finds none. */
    public static final String HOW_TO_INSTALL =
            "PostgreSQL is not installed: put its initdb on the PATH, or install Debian's package postgresql";

    private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");

    /** The server refuses to run as root. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Path programs;

    private LocalPostgres(Path programs) throws IOException, InterruptedException {
        super("postgres");
        this.programs = programs;
        Files.writeString(directory.resolve("password"), password);
        if (IS_ROOT) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        }
        install(command(
                "initdb",
                "-U",
                "postgres",
                "-E",
                "UTF8",
                "--no-locale",
                "--no-sync",
                "-A",
                "scram-sha-256",
                "--pwfile=password"));
    }

    /** Returns the directory of the server's programs, if they are installed. */
    public static Optional<Path> programs() throws IOException {
        List<Path> places = new ArrayList<>(Splitter.on(File.pathSeparator)
                .splitToStream(System.getenv("PATH"))
                .map(Path::of)
                .toList());
        if (Files.isDirectory(DEBIAN_VERSIONS)) {
            try (Stream<Path> versions = Files.list(DEBIAN_VERSIONS)) {
                versions.sorted(Comparator.reverseOrder()).forEach(version -> places.add(version.resolve("bin")));
            }
        }
        return places.stream()
                .filter(place -> Files.isExecutable(place.resolve("initdb")))
                .findFirst();
    }

    /** Creates a database cluster, and returns when its server accepts connections. Settings are name=value. */
    public static LocalPostgres start(Path programs, String... settings) throws IOException, InterruptedException {
        var server = new LocalPostgres(programs);
        Files.write(server.directory.resolve("data/postgresql.conf"), List.of(settings), StandardOpenOption.APPEND);
        server.restart();
        return server;
    }

    private ProcessBuilder command(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
        }
        command.addAll(List.of(programs.resolve(program).toString(), "-D", "data"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).directory(directory.toFile());
    }

    @Override
    ProcessBuilder serverCommand() {
        return command("postgres", "-h", "127.0.0.1", "-p", String.valueOf(port), "-k", "");
    }

    @Override
    public String url() {
        return url(port, "postgres");
    }

    /** Returns the URL of a database through a port that leads to this server. */
    public String url(int throughPort, String database) {
        return "jdbc:postgresql://127.0.0.1:" + throughPort + "/" + database + "?user=postgres&password=" + password;
    }

    /** An immediate shutdown, unlike a kill, releases the server's shared memory. */
    @Override
    void stop() throws IOException {
        launch(command("pg_ctl", "stop", "-m", "immediate")).onExit().join();
        kill();
    }
}
