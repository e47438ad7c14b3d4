package io.streamwright.testing;

import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The calls that a fault has seen, which explain why it has not fired. Guarded by the lock of that fault. */
final class SeenCalls {
    private static final int MAX_NAMES = 50;

    private final FaultPoint point;
    private final Set<LogCall> kinds = EnumSet.noneOf(LogCall.class);
    private final Set<String> writers = new TreeSet<>();
    private final Set<String> topics = new TreeSet<>();

    SeenCalls(FaultPoint point) {
        this.point = point;
    }

    void add(Invocation call) {
        kinds.add(call.kind());
        if (call.kind() == point.call()) {
            addNames(writers, Stream.ofNullable(call.transactionalId()));
            addNames(topics, call.topics().stream());
        }
    }

    private static void addNames(Set<String> known, Stream<String> names) {
        names.filter(_ -> known.size() < MAX_NAMES).forEach(known::add);
    }

    @Override
    public String toString() {
        if (!kinds.contains(point.call())) {
            return kinds.isEmpty() ? "no call at all" : "no " + point.call() + ", only " + kinds;
        }
        return point.call() + listed(" of writers ", writers) + listed(" on topics ", topics);
    }

    private static String listed(String label, Set<String> names) {
        return names.isEmpty() ? "" : label + names + (names.size() < MAX_NAMES ? "" : " and maybe others");
    }
}
