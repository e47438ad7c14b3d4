package io.streamwright.harness.database;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.harness.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A PostgreSQL server. Confined to one thread. */
public final class LocalPostgres implements LocalDatabase {
    /** Says what to do if {@link #programs} finds none. */
    public static final String HOW_TO_INSTALL =
            "PostgreSQL is not installed: put its initdb on the PATH, or install Debian's package postgresql";

    private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");

    /** The server refuses to run as root. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Path programs;
    private final Path directory;
    private final int port = FreePorts.next();
    private final String password = UUID.randomUUID().toString();
    private final Thread atExit = new Thread(this::discard, "stop-postgres-at-exit");
    private Process process;

    private LocalPostgres(Path programs) throws IOException, InterruptedException {
        this.programs = programs;
        this.directory = Files.createTempDirectory("streamwright-postgres-");
        Files.writeString(directory.resolve("password"), password);
        if (IS_ROOT) {
            Files.setOwner(
                    directory,
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        }
        this.process = launch(
                "initdb",
                "-U",
                "postgres",
                "-E",
                "UTF8",
                "--no-locale",
                "--no-sync",
                "-A",
                "scram-sha-256",
                "--pwfile=password");
        if (process.waitFor() != 0) {
            throw new IllegalStateException("initdb failed: " + Files.readString(directory.resolve("log")));
        }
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
        Runtime.getRuntime().addShutdownHook(server.atExit);
        Files.write(server.directory.resolve("data/postgresql.conf"), List.of(settings), StandardOpenOption.APPEND);
        server.restart();
        return server;
    }

    private Process launch(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            command.addAll(List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups"));
        }
        command.addAll(List.of(programs.resolve(program).toString(), "-D", "data"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    @Override
    public void restart() throws IOException, InterruptedException {
        process = launch("postgres", "-h", "127.0.0.1", "-p", String.valueOf(port), "-k", "");
        ServerStart.await(process, url(), directory.resolve("log"));
    }

    public int port() {
        return port;
    }

    @Override
    public String url() {
        return url(port, "postgres");
    }

    /** Returns the URL of a database through a port that leads to this server. */
    public String url(int throughPort, String database) {
        return "jdbc:postgresql://127.0.0.1:" + throughPort + "/" + database + "?user=postgres&password=" + password;
    }

    @Override
    public void kill() {
        List<ProcessHandle> backends = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        backends.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        Runtime.getRuntime().removeShutdownHook(atExit);
        discard();
    }

    /** An immediate shutdown, unlike a kill, releases the server's shared memory. */
    private void discard() {
        try {
            if (process.isAlive()) {
                launch("pg_ctl", "stop", "-m", "immediate").onExit().join();
            }
            kill();
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
