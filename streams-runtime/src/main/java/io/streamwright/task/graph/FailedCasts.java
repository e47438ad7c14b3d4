package io.streamwright.task.graph;

import io.streamwright.processor.api.Record;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Tells a cast that fails because of a wrong serde from one that fails on the content of a record. */
final class FailedCasts {
    private static final String PREFIX = "class ";

    private FailedCasts() {}

    /**
     * Returns whether an error is a failed cast of the record's key or value, or may be one. A cast of anything else,
     * such as an entry of a map, can succeed for other records. Only the JVM's message names the object's class.
     */
    static boolean ofKeyOrValue(Exception error, Record<?, ?> record) {
        String message = error.getMessage();
        if (!(error instanceof ClassCastException) || message == null) {
            return false; // compiled code omits the message of a cast that has often failed, and was skipped then
        }
        // The entries of an untyped value often have the class of the key, such as String.
        boolean hasEntries = record.value() instanceof Map || record.value() instanceof Iterable;
        return !message.startsWith(PREFIX)
                || names(message, record.value())
                || (!hasEntries && names(message, record.key()));
    }

    private static boolean names(String message, @Nullable Object cast) {
        return cast != null && message.startsWith(PREFIX + cast.getClass().getName() + " ");
    }
}
