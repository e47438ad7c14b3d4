package io.streamwright;

import io.streamwright.settings.Strictness;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@code bootstrap.servers}: a list of Kafka brokers, or {@code embedded:PATH} or {@code memory:NAME} for
 * the in-process log that replaces them.
 */
record LogAddress(String text) {

    private static final String EMBEDDED = "embedded:";
    private static final String MEMORY = "memory:";

    private static final Pattern NAME = Pattern.compile("[0-9A-Za-z._-]+");

    static final String ALLOWED = EMBEDDED + "PATH, " + MEMORY + "NAME, or a comma-separated list of host:port";

    /**
     * Creates an address from the parsed {@code bootstrap.servers} list. The parts are rejoined with commas, since a
     * path may contain them.
     */
    static LogAddress of(List<?> parts) {
        return new LogAddress(
                String.join(",", parts.stream().map(String::valueOf).toList()));
    }

    /** Returns why the address is invalid, as a message fragment such as "names no directory"; null if it is valid. */
    @Nullable
    String problem() {
        if (text.startsWith(EMBEDDED)) {
            return problemOfPath(text.substring(EMBEDDED.length()));
        }
        if (text.startsWith(MEMORY)) {
            return NAME.matcher(text.substring(MEMORY.length())).matches()
                    ? null
                    : "does not name its log with letters, digits, '.', '_' and '-'";
        }
        return null; // tests use placeholders, so broker addresses are checked when the log is opened
    }

    /** Returns why a directory path is invalid, as a message fragment that follows "it "; null if it is valid. */
    static @Nullable String problemOfPath(String path) {
        try {
            return path.isBlank() || Path.of(path).toString().isEmpty() ? "names no directory" : null;
        } catch (InvalidPathException e) {
            return "names no directory (" + e.getReason() + ")";
        }
    }

    /** Returns the state directory to use with this address if {@code state.dir} is not set. */
    Path defaultStateDirectory(Strictness strictness) {
        if (text.startsWith(EMBEDDED)) {
            return siblingOf(Path.of(text.substring(EMBEDDED.length())));
        }
        if (text.startsWith(MEMORY)) {
            return temporaryDirectory().resolve(processName()).resolve(text.substring(MEMORY.length()));
        }
        Path home = Path.of(property("user.home"));
        Path usual = home.resolve(".streamwright");
        // Kafka Streams needs only a temporary directory, and many containers have no other that is writable.
        boolean isUsable = strictness == Strictness.STRICT || Files.exists(usual) || Files.isWritable(home);
        return (isUsable ? usual : temporaryDirectory()).resolve("state");
    }

    private static Path temporaryDirectory() {
        return Path.of(property("java.io.tmpdir"), "streamwright-" + property("user.name"));
    }

    /**
     * Returns {@code PATH-state} for the embedded log at {@code PATH}, so that two logs with the same parent directory
     * do not share local state.
     */
    private static Path siblingOf(Path log) {
        Path absolute = log.toAbsolutePath().normalize();
        Path name = absolute.getFileName();
        return name == null ? absolute.resolve("state") : absolute.resolveSibling(name + "-state");
    }

    /**
     * Returns a directory name unique to this process. An in-memory log is lost when the process ends, so a later
     * process must not reuse the state built from it.
     */
    private static String processName() {
        ProcessHandle process = ProcessHandle.current();
        long startMs = process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
        return "process-" + process.pid() + "-" + startMs;
    }

    private static String property(String name) {
        return System.getProperty(name, ".");
    }
}
