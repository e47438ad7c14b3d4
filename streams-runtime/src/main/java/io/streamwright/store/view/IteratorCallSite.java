package io.streamwright.store.view;

import java.util.regex.Pattern;

/** Finds the call site that is opening an iterator, for leak warnings. */
public final class IteratorCallSite {
    /**
     * Matches the names of the JDK and library classes whose stack frames are skipped to find the user code that opens
     * an iterator.
     */
    private static final Pattern ENGINE = Pattern.compile(
            "java\\..*|io\\.streamwright\\.((store|state|runtime\\.query)\\..*|runtime\\.QueryableApp)");

    private IteratorCallSite() {}

    /**
     * Returns the class, method and line of the code that is opening a store iterator on this thread, as a stack trace
     * shows them.
     */
    public static String find() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(
                                frame -> !ENGINE.matcher(frame.getClassName()).matches())
                        .findFirst()
                        .map(frame -> frame.toStackTraceElement().toString())
                        .orElse("an unknown place"));
    }
}
