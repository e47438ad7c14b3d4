package io.streamwright.mend;

import io.streamwright.errors.StreamsException;

/** A mend was given up. The message says what was in the way. No valid row was deleted, and the mend can be repeated. */
public final class MendException extends StreamsException {
    private static final long serialVersionUID = 1L;

    MendException(String message) {
        super(message);
    }
}
