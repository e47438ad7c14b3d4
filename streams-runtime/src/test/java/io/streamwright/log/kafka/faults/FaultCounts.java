package io.streamwright.log.kafka.faults;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/** Counts the calls of each kind, and how often they were made to fail. Thread-safe. */
final class FaultCounts {
    private final Multiset<String> calls = ConcurrentHashMultiset.create();
    private final Multiset<String> before = ConcurrentHashMultiset.create();
    private final Multiset<String> after = ConcurrentHashMultiset.create();
    private final Multiset<String> events = ConcurrentHashMultiset.create();

    void called(String kind) {
        calls.add(kind);
    }

    void failed(String kind, boolean isAfterEffect) {
        (isAfterEffect ? after : before).add(kind);
    }

    /** Counts something that is not the failure of one call. */
    void happened(String event) {
        events.add(event);
    }

    int failures() {
        return before.size() + after.size();
    }

    String report() {
        var text = new StringBuilder(row("made to fail, before and after the effect", "calls", "before", "after"));
        List<String> never = new ArrayList<>();
        for (String kind : new TreeSet<>(calls.elementSet())) {
            if (before.contains(kind) || after.contains(kind)) {
                text.append(row(kind, calls.count(kind), before.count(kind), after.count(kind)));
            } else {
                never.add(kind);
            }
        }
        text.append("called, and never made to fail: ").append(String.join(", ", never));
        new TreeSet<>(events.elementSet())
                .forEach(event -> text.append('\n').append(event).append(": ").append(events.count(event)));
        return text.toString();
    }

    private static String row(Object... cells) {
        return String.format(Locale.ROOT, "%-50s %9s %6s %6s%n", cells);
    }
}
