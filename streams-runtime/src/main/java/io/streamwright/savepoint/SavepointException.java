package io.streamwright.savepoint;

import io.streamwright.errors.StreamsException;

/** A savepoint cannot be read, written, changed or restored as requested. The message names the remedy. */
public final class SavepointException extends StreamsException {
    private static final long serialVersionUID = 1L;

    SavepointException(String message) {
        super(message);
    }

    SavepointException(String message, Throwable cause) {
        super(message, cause);
    }
}
