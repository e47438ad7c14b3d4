package io.streamwright.scaling;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Says for how long each task had input and committed nothing, in each part of a run: those that an instance gave to
 * another, and those that stayed where they were.
 */
final class PauseReport {
    private final CountedOutput output;
    private final int tasks;
    private final List<String> names = new ArrayList<>();
    private final List<List<Pause>> parts = new ArrayList<>();
    private long fromMs = System.currentTimeMillis();

    PauseReport(CountedOutput output, int tasks) {
        this.output = output;
        this.tasks = tasks;
    }

    /** A part of the run ends, and the next one begins. */
    void end(String name) {
        long toMs = System.currentTimeMillis();
        List<Pause> pauses = new ArrayList<>();
        for (int task = 0; task < tasks; task++) {
            pauses.add(longest(task, toMs));
        }
        names.add(name);
        parts.add(pauses);
        fromMs = toMs;
    }

    private Pause longest(int task, long toMs) {
        List<CountedOutput.Wait> all =
                output.waits().stream().filter(wait -> wait.task() == task).toList();
        List<CountedOutput.Wait> inside = all.stream()
                .filter(wait -> wait.toMs() > fromMs && wait.toMs() <= toMs)
                .toList();
        Optional<String> before = all.stream()
                .filter(wait -> wait.toMs() <= fromMs)
                .reduce((first, second) -> second)
                .map(CountedOutput.Wait::instance);
        boolean stayed = inside.stream().allMatch(wait -> wait.instance().equals(before.orElse(wait.instance())));
        long ms = inside.stream()
                .max(Comparator.comparingLong(CountedOutput.Wait::ms))
                .map(CountedOutput.Wait::ms)
                .orElse(toMs - fromMs);
        return new Pause(ms, !stayed);
    }

    /** Returns the longest pause of a task in a part in which it stayed where it was, in milliseconds. */
    long longestOfThoseThatStayedMs() {
        return parts.stream()
                .flatMap(List::stream)
                .filter(pause -> !pause.moved())
                .mapToLong(Pause::ms)
                .max()
                .orElse(0);
    }

    /** Returns a table: a line for each task, a column for each part. */
    @Override
    public String toString() {
        StringBuilder text =
                new StringBuilder("longest time with input and without a commit, in ms (* the task has moved):\n");
        text.append("task");
        names.forEach(name -> text.append(String.format(Locale.ROOT, "%16s", name)));
        for (int task = 0; task < tasks; task++) {
            text.append(String.format(Locale.ROOT, "%n%4s", task));
            for (List<Pause> part : parts) {
                Pause pause = part.get(task);
                text.append(String.format(Locale.ROOT, "%15d%s", pause.ms(), pause.moved() ? "*" : " "));
            }
        }
        return text.append("\nlongest of those that stayed: ")
                .append(longestOfThoseThatStayedMs())
                .append(" ms\n")
                .toString();
    }

    /** The longest pause of a task in a part of the run. */
    private record Pause(long ms, boolean moved) {}
}
