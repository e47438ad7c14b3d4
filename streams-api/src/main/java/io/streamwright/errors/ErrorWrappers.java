package io.streamwright.errors;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

/** Unwraps errors from generic wrapper exceptions. */
final class ErrorWrappers {

    /** The maximum number of wrapper exceptions to unwrap, in case the cause chain has a cycle. */
    private static final int MAX_WRAPPERS = 32;

    private ErrorWrappers() {}

    /** Returns the first exception in the cause chain that is not a generic wrapper, or else the last one reached. */
    static Throwable unwrap(Throwable error) {
        Throwable current = error;
        for (int i = 0; i < MAX_WRAPPERS && isWrapper(current); i++) {
            Throwable cause = current.getCause();
            if (cause == null) {
                return current;
            }
            current = cause;
        }
        return current;
    }

    private static boolean isWrapper(Throwable error) {
        return error instanceof ExecutionException
                || error instanceof CompletionException
                || error.getClass() == KafkaException.class;
    }
}
