package io.streamwright.examples;

import io.streamwright.runtime.AppProgress;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * Displays an application's progress: updates one line on a terminal, and otherwise prints a line every few seconds.
 *
 * <p>Confined to the job's thread.
 */
public final class Progress {
    private static final Duration ON_TERMINAL = Duration.ofMillis(250);
    private static final Duration ELSEWHERE = Duration.ofSeconds(3);
    private static final long MIN_RATE_COUNT = 1_000_000;
    private static final double MIN_RATE_SECONDS = 2;
    private static final String CLEAR_LINE = "\r\033[K";

    private final Console console;
    private final Duration interval;
    private final long startNanos;
    private long shownNanos;
    private long shownRecords;
    private boolean lineIsOpen;

    private Progress(Console console, Duration interval) {
        this.console = console;
        this.interval = interval;
        this.startNanos = System.nanoTime();
        this.shownNanos = startNanos;
    }

    static Progress of(Optional<Duration> interval, Console console) {
        return new Progress(console, interval.orElse(console.terminal() ? ON_TERMINAL : ELSEWHERE));
    }

    /** Formats a rate as a suffix for a summary; empty for a run that was mostly startup. */
    public static String rate(long count, String unit, double seconds) {
        return count < MIN_RATE_COUNT || seconds < MIN_RATE_SECONDS
                ? ""
                : String.format(Locale.ROOT, ": %,.0f %s/s", count / seconds, unit);
    }

    /** Returns the time between updates. */
    public Duration interval() {
        return interval;
    }

    boolean isDue() {
        return System.nanoTime() - shownNanos >= interval.toNanos();
    }

    void show(String activity, AppProgress progress) {
        long now = System.nanoTime();
        double seconds = Math.max(1, now - shownNanos) / 1e9;
        String line = String.format(
                Locale.ROOT,
                "%5.1f s  %s  records %,d  rate %,.0f/s  lag %,d  transactions %,d",
                (now - startNanos) / 1e9,
                activity,
                progress.records(),
                (progress.records() - shownRecords) / seconds,
                progress.lagRecords(),
                progress.transactions());
        if (console.terminal()) {
            console.out().print(CLEAR_LINE + line);
        } else {
            console.out().println(line);
        }
        console.out().flush();
        lineIsOpen = console.terminal();
        shownNanos = now;
        shownRecords = progress.records();
    }

    /** Removes the line from the terminal. */
    void end() {
        if (lineIsOpen) {
            console.out().print(CLEAR_LINE);
            console.out().flush();
            lineIsOpen = false;
        }
    }
}
