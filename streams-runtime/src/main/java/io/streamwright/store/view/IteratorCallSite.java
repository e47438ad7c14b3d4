package io.streamwright.store.view;

import java.util.regex.Pattern;

/** Finds the call site that is opening an iterator, for leak warnings. */
public final class IteratorCallSite {
    /** The classes between the user's call and the iterator. */
    private static final Pattern ENGINE = Pattern.compile(
            "java\\..*|io\\.streamwright\\.((store|state|runtime\\.query)\\..*|runtime\\.QueryableApp)");

    private IteratorCallSite() {}

    /** Returns class, method and line, as a stack trace shows them. */
    public static String find() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(
                                frame -> !ENGINE.matcher(frame.getClassName()).matches())
                        .findFirst()
                        .map(frame -> frame.toStackTraceElement().toString())
                        .orElse("an unknown place"));
    }
}
