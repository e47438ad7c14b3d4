package io.streamwright.errors;

/** Indicates an unknown named topology. Exists for source compatibility; an application has one unnamed topology. */
public class UnknownTopologyException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with the given message and topology name. */
    public UnknownTopologyException(String message, String namedTopology) {
        super(message + ": there is no topology named " + namedTopology);
    }

    /** Creates an exception with the given message, cause and topology name. */
    public UnknownTopologyException(String message, Throwable throwable, String namedTopology) {
        super(message + ": there is no topology named " + namedTopology, throwable);
    }
}
