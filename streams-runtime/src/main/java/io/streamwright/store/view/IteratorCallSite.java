package io.streamwright.store.view;

import java.util.List;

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

    private IteratorCallSite() {}

    /**
     * Returns the class, method and line of the code that is opening a store iterator on this thread, as a stack trace
     * shows them.
     */
    public static String find() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> ENGINE.stream().noneMatch(frame.getClassName()::startsWith))
                        .findFirst()
                        .map(frame -> frame.toStackTraceElement().toString())
                        .orElse("an unknown place"));
    }
}
