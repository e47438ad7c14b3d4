package io.streamwright.drain;

import io.streamwright.errors.StreamsException;

/** A drain was given up. The message says what was in the way, and whether the application reads its input again. */
public final class DrainException extends StreamsException {
    private static final long serialVersionUID = 1L;

    DrainException(String message) {
        super(message);
    }
}
