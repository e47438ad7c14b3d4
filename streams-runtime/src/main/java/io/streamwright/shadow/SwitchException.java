package io.streamwright.shadow;

import io.streamwright.errors.StreamsException;

/** A switch was refused, given up or left unfinished. The message says why, and which application writes the outputs. */
public final class SwitchException extends StreamsException {
    private static final long serialVersionUID = 1L;

    SwitchException(String message) {
        super(message);
    }

    SwitchException(String message, Throwable cause) {
        super(message, cause);
    }
}
