package io.streamwright.store.view;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Finds the call site that is opening an iterator, for leak warnings. */
public final class IteratorCallSite {
    /**
     * The prefixes of the JDK and library classes whose stack frames are skipped to find the user code that opens an
     * iterator. They are plain names, so that relocation rewrites them.
     */
    private static final List<String> ENGINE = List.of(
            "java.",
            "io.streamwright.store.",
            "io.streamwright.state.",
            "io.streamwright.runtime.query.",
            "io.streamwright.runtime.QueryableApp");

    private static final String UNKNOWN = "an unknown place";
    private static final int FIRST_FOUND = 16;

    /** A prime, so that each of several queries that take turns is sampled. */
    private static final int FOUND_EVERY = 61;

    private IteratorCallSite() {}

    /**
     * Returns a thread-safe source of call sites that finds the first ones, and then only a sample. Finding one costs more than a short
     * query, and code that leaks an iterator will leak more.
     */
    static Supplier<String> sampled() {
        var calls = new AtomicLong();
        return () -> {
            long call = calls.getAndIncrement();
            return call < FIRST_FOUND || call % FOUND_EVERY == 0 ? find() : UNKNOWN;
        };
    }

    /**
     * Returns the class, method and line of the code that is opening a store iterator on this thread, as a stack trace
     * shows them.
     */
    public static String find() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> ENGINE.stream().noneMatch(frame.getClassName()::startsWith))
                        .findFirst()
                        .map(frame -> frame.toStackTraceElement().toString())
                        .orElse(UNKNOWN));
    }
}
