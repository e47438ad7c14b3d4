package io.streamwright.topology;

import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;

/**
 * The location in user code that created a node, for error messages and diagrams.
 *
 * @param call the API method, such as {@code KStream.groupByKey}
 * @param place the calling frame, such as {@code WordCount.build(WordCount.java:42)}
 */
public record CallSite(String call, String place) {
    /** Library packages whose stack frames are skipped to find the user's call. */
    private static final Set<String> PACKAGES =
            Set.of("io.streamwright.dsl", "io.streamwright.kstream", "io.streamwright.topology");

    private static final Set<String> CLASSES = Set.of("io.streamwright.StreamsBuilder", "io.streamwright.Topology");

    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /** Returns the innermost call from user code into the library on the current stack, if any. */
    public static Optional<CallSite> here() {
        return WALKER.walk(frames -> {
            // The JDK's frames lie in between wherever a lambda is called by a stream or an optional.
            Iterator<StackFrame> outward = frames.filter(
                            frame -> !frame.getClassName().startsWith("java."))
                    .iterator();
            StackFrame call = null;
            while (outward.hasNext()) {
                StackFrame frame = outward.next();
                if (!isLibrary(frame.getDeclaringClass())) {
                    return Optional.ofNullable(call).map(made -> new CallSite(nameOf(made), placeOf(frame)));
                }
                call = frame;
            }
            return Optional.empty();
        });
    }

    /**
     * Returns an error message suffix that says where user code first added a node, store or topic, and where it added
     * a conflicting one. Unknown locations are omitted.
     */
    public static String ofConflict(Optional<CallSite> first, Optional<CallSite> second) {
        return first.map(site -> "; first added by " + site).orElse("")
                + second.map(site -> "; added again by " + site).orElse("");
    }

    @SuppressWarnings("ReferenceEquality") // a class loader has only its identity
    private static boolean isLibrary(Class<?> type) {
        Class<?> outermost = type.getNestHost();
        return CLASSES.contains(outermost.getName())
                || (PACKAGES.contains(outermost.getPackageName())
                        && outermost.getClassLoader() == CallSite.class.getClassLoader());
    }

    /**
     * Returns a stack frame's method as users know it, such as {@code KStream.groupByKey}: a DSL implementation class
     * is replaced by its public interface.
     */
    private static String nameOf(StackFrame call) {
        Class<?> type = call.getDeclaringClass();
        boolean hidden = type.getPackageName().equals("io.streamwright.dsl");
        Class<?> known = hidden && type.getInterfaces().length > 0 ? type.getInterfaces()[0] : type;
        return known.getSimpleName() + "." + call.getMethodName();
    }

    private static String placeOf(StackFrame frame) {
        return frame.getDeclaringClass().getSimpleName() + "." + frame.getMethodName() + "(" + frame.getFileName() + ":"
                + frame.getLineNumber() + ")";
    }

    /** Returns the API method without its type, such as {@code groupByKey}. */
    public String method() {
        return call.substring(call.indexOf('.') + 1);
    }

    /** Returns the file and line number, such as {@code WordCount.java:42}. */
    public String line() {
        return place.substring(place.lastIndexOf('(') + 1).replace(")", "");
    }

    @Override
    public String toString() {
        return call + " at " + place;
    }
}
