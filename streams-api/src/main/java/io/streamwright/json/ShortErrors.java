package io.streamwright.json;

import com.google.common.base.Throwables;
import java.io.IOException;

/** Keeps the large texts that Jackson quotes out of logs and dead letters. */
final class ShortErrors {
    private static final int MAX_CHARS = 1_000;

    private ShortErrors() {}

    /** Cuts the middle out of a long message. Its ends name the field and the reason. */
    static String cut(String message) {
        return message.length() <= MAX_CHARS
                ? message
                : message.substring(0, MAX_CHARS / 2) + "..." + message.substring(message.length() - MAX_CHARS / 2);
    }

    /** Returns the error itself if all messages in its chain are short, and otherwise a copy with cut messages. */
    static Throwable cut(Throwable error) {
        if (Throwables.getCausalChain(error).stream()
                .allMatch(cause -> String.valueOf(cause.getMessage()).length() <= MAX_CHARS)) {
            return error;
        }
        var copy = new IOException(cut(error.toString()), error.getCause() == null ? null : cut(error.getCause()));
        copy.setStackTrace(error.getStackTrace());
        return copy;
    }
}
