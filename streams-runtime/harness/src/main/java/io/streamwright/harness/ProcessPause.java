package io.streamwright.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Freezes a child process, whose connections stay open meanwhile. */
public final class ProcessPause {
    private ProcessPause() {}

    /** Sends SIGSTOP, and SIGCONT after {@code length} or when this JVM exits, since a stopped child could not exit. */
    public static void pause(long pid, Duration length) throws InterruptedException {
        Thread atExit = new Thread(() -> signal("CONT", pid), "continue-at-exit");
        Runtime.getRuntime().addShutdownHook(atExit);
        try {
            signal("STOP", pid);
            TimeUnit.MILLISECONDS.sleep(length.toMillis());
        } finally {
            Runtime.getRuntime().removeShutdownHook(atExit);
            signal("CONT", pid);
        }
    }

    /** Uses the shell's built-in command, because small systems have no {@code kill} program. */
    public static void signal(String name, long pid) {
        try {
            Process kill = new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pid).start();
            if (kill.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("cannot send SIG" + name + " to process " + pid);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot send SIG" + name + " to process " + pid, e);
        }
    }
}
