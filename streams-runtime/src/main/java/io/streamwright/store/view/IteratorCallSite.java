package io.streamwright.store.view;

import java.util.Set;

/** Finds the call site that is opening an iterator, for leak warnings. */
public final class IteratorCallSite {
    /** The packages whose stack frames are skipped. */
    private static final Set<String> OURS = Set.of(
            "io.streamwright.store",
            "io.streamwright.store.view",
            "io.streamwright.state",
            "io.streamwright.runtime.query");

    private IteratorCallSite() {}

    /** Returns class, method and line, as a stack trace shows them. */
    public static String find() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.filter(frame -> !isOurs(frame.getDeclaringClass()))
                        .findFirst()
                        .map(frame -> frame.toStackTraceElement().toString())
                        .orElse("an unknown place"));
    }

    private static boolean isOurs(Class<?> type) {
        return OURS.contains(type.getPackageName()) || type.getPackageName().startsWith("java.");
    }
}
