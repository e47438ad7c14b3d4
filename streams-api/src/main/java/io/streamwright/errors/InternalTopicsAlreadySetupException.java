package io.streamwright.errors;

/** The internal topics already exist. Declared for ported code; never thrown by this library. */
public class InternalTopicsAlreadySetupException extends StreamsException {

    private static final long serialVersionUID = 1L;

    public InternalTopicsAlreadySetupException(String message) {
        super(message);
    }
}
