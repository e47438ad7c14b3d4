package io.streamwright.harness.chaos;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Keeps the last lines of a child process's output. Thread-safe: guarded by {@code this}. */
final class ChildOutput {
    private static final int LINES_KEPT = 40;

    private final Predicate<String> isReport;
    private final Deque<String> lines = new ArrayDeque<>();
    private final CountDownLatch reported = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private @Nullable String lastReport;

    /** Creates an empty buffer that recognizes progress lines with {@code isReport}. */
    ChildOutput(Predicate<String> isReport) {
        this.isReport = isReport;
    }

    /** Reads output until the process exits, appending every line to {@code log}. */
    void readAll(BufferedReader source, Path log) {
        try (source;
                BufferedWriter copy =
                        Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (String line = source.readLine(); line != null; line = source.readLine()) {
                add(line);
                copy.write(line);
                copy.newLine();
                copy.flush();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the process's output", e);
        } finally {
            ended.countDown();
        }
    }

    private synchronized void add(String line) {
        lines.add(line);
        if (lines.size() > LINES_KEPT) {
            lines.remove();
        }
        if (isReport.test(line)) {
            lastReport = line;
            reported.countDown();
        }
    }

    /** Returns a latch that is released by the first progress line. */
    CountDownLatch reported() {
        return reported;
    }

    /** Returns a latch that is released at the end of the output. */
    CountDownLatch ended() {
        return ended;
    }

    /** Returns the latest progress line, if any. */
    synchronized Optional<String> lastReport() {
        return Optional.ofNullable(lastReport);
    }

    /** Returns the last lines. */
    synchronized List<String> tail() {
        return List.copyOf(lines);
    }
}
