package io.streamwright.errors;

/** Indicates an unknown named topology. Exists for source compatibility; an application has one unnamed topology. */
public class UnknownTopologyException extends StreamsException {

    private static final long serialVersionUID = 1L;

    /** Says what happened, and which topology was asked for. */
    public UnknownTopologyException(String message, String namedTopology) {
        super(message + ": there is no topology named " + namedTopology);
    }

    /** Says what happened, what caused it, and which topology was asked for. */
    public UnknownTopologyException(String message, Throwable throwable, String namedTopology) {
        super(message + ": there is no topology named " + namedTopology, throwable);
    }
}
