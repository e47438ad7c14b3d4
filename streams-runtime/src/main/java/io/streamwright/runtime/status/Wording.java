package io.streamwright.runtime.status;

import io.streamwright.runtime.TaskReport;
import java.time.Instant;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the quantities in status sentences and log lines. */
final class Wording {

    private static final int MAX_NAMES = 3;

    private Wording() {}

    /** Rounds down to the two largest units, as in {@code 250 ms}, {@code 12 s} or {@code 3 h 5 min}. */
    static String duration(long ms) {
        long seconds = ms / 1_000;
        if (seconds == 0) {
            return Math.max(0, ms) + " ms";
        }
        if (seconds < 60) {
            return Math.max(0, seconds) + " s";
        }
        long minutes = seconds / 60;
        if (minutes < 60) {
            return units(minutes, "min", seconds % 60, "s");
        }
        long hours = minutes / 60;
        return hours < 24 ? units(hours, "h", minutes % 60, "min") : units(hours / 24, "d", hours % 24, "h");
    }

    private static String units(long large, String largeUnit, long small, String smallUnit) {
        return large + " " + largeUnit + (small == 0 ? "" : " " + small + " " + smallUnit);
    }

    /** Formats an event time in UTC; a negative one is unknown. */
    static String time(long epochMs) {
        return epochMs < 0 ? "unknown" : Instant.ofEpochMilli(epochMs).toString();
    }

    /** Returns, for example, {@code 1 offset} or {@code 12,000 offsets}. */
    static String count(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }

    /** Lists the first few names in alphabetical order, and the number of the others. */
    static String names(Collection<?> all) {
        String first =
                all.stream().map(Object::toString).sorted().limit(MAX_NAMES).collect(Collectors.joining(", "));
        return all.size() > MAX_NAMES ? first + " and " + (all.size() - MAX_NAMES) + " more" : first;
    }

    /** Returns, for example, {@code store counts from app-counts-changelog-0: 40 % done, 600 offsets left, about 3 s}. */
    static String restore(TaskReport.Restore restore) {
        return "store " + restore.store() + " from " + restore.changelog() + ": " + (int) (restore.fraction() * 100)
                + " % done, " + count(Math.max(0, restore.endOffset() - restore.position()), "offset") + " left"
                + restore.remaining()
                        .map(left -> ", about " + duration(left.toMillis()))
                        .orElse("");
    }
}
