package io.streamwright.cli.launch;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Formats an exception as a one-line message. */
public final class Explanation {
    private Explanation() {}

    /** Returns the messages of a failure and its causes, each once. */
    public static String of(Throwable failure) {
        StringBuilder text = new StringBuilder();
        for (Throwable cause = failure; cause != null; cause = causeOf(cause)) {
            String message = messageOf(cause);
            if (text.indexOf(message) < 0) {
                text.append(text.length() == 0 ? "" : ": ").append(message);
            }
        }
        return text.toString();
    }

    /** Returns the message of a failure alone, or its class if it has none. */
    public static String brief(Throwable failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
    }

    @SuppressWarnings("ReferenceEquality") // an exception may name itself as its cause
    private static @Nullable Throwable causeOf(Throwable failure) {
        return failure.getCause() == failure ? null : failure.getCause();
    }

    /** Messages of the JDK's exceptions say little without the exception's name. */
    private static String messageOf(Throwable failure) {
        String name = failure.getClass().getSimpleName();
        String message = failure.getMessage();
        if (message == null || message.isBlank()) {
            return name;
        }
        String line = message.strip().replaceAll(":\\s*\\R\\s*", ": ").replaceAll("\\s*\\R\\s*", "; ");
        return failure.getClass().getName().startsWith("java.") ? name + ": " + line : line;
    }
}
