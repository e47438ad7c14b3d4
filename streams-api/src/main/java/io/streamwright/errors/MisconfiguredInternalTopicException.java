package io.streamwright.errors;

/** Indicates that an existing internal topic does not match the topology's requirements. */
public class MisconfiguredInternalTopicException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message. */
    public MisconfiguredInternalTopicException(String message) {
        super(message);
    }
}
