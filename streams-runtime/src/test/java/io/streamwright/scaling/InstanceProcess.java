package io.streamwright.scaling;

import io.streamwright.harness.ProcessPause;
import io.streamwright.process.JavaProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A process that runs one instance of a {@link CountingApplication}: it can be told to close, stopped for a while, and
 * killed.
 *
 * <p>Thread-safe: what the process says is kept in a list that is copied when it changes.
 */
final class InstanceProcess implements AutoCloseable {
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);
    private static final List<String> LOGGING = List.of(
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=info",
            "-Dorg.slf4j.simpleLogger.log.org.apache.kafka=warn",
            "-Dorg.slf4j.simpleLogger.showDateTime=true",
            "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS");

    private final String name;
    private final Process process;
    private final List<String> said = new CopyOnWriteArrayList<>();

    private InstanceProcess(String name, Process process) {
        this.name = name;
        this.process = process;
    }

    /**
     * Starts an instance.
     *
     * @param application the application to run
     * @param name the instance's own, also of its directory
     * @param directory holds the state of all instances, and what they log
     * @param settings more of them, as {@code name=value}
     */
    static InstanceProcess start(CountingApplication application, String name, Path directory, String... settings) {
        List<String> arguments = new ArrayList<>(List.of(
                application.address(),
                application.id(),
                name,
                directory.resolve(name).toString()));
        arguments.addAll(List.of(settings));
        try {
            ProcessBuilder prepared = JavaProcess.prepare(
                    directory.resolve(name + "-process"), InstanceMain.class, arguments.toArray(String[]::new));
            prepared.command().addAll(1, LOGGING);
            Process process = prepared.redirectError(ProcessBuilder.Redirect.appendTo(
                            directory.resolve(name + ".log").toFile()))
                    .start();
            InstanceProcess instance = new InstanceProcess(name, process);
            Thread listener = new Thread(instance::listen, "listener-" + name);
            listener.setDaemon(true);
            listener.start();
            return instance;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void listen() {
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            output.lines().forEach(said::add);
        } catch (IOException | UncheckedIOException ended) {
            said.add("ended: " + ended);
        }
    }

    String name() {
        return name;
    }

    /** Returns the lines that the instance has printed: see {@link InstanceMain}. */
    List<String> said() {
        return said;
    }

    /** Takes the processor away from it, as a long pause of its machine would. */
    void freeze() {
        ProcessPause.signal("STOP", process.pid());
    }

    /** Resumes the process. */
    void thaw() {
        ProcessPause.signal("CONT", process.pid());
    }

    /** Lets it close its application, and waits until it has ended. */
    void closeInOrder() {
        try {
            process.getOutputStream().write("close\n".getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            if (!process.waitFor(CLOSE_LIMIT.toMillis(), TimeUnit.MILLISECONDS) || process.exitValue() != 0) {
                throw new IllegalStateException("instance " + name + " has not closed in order");
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("instance " + name + " has ended already", failure);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupt);
        }
    }

    /** Kills it. */
    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
        }
    }
}
