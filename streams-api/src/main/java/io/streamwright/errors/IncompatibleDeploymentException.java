package io.streamwright.errors;

/** The topology cannot continue from the state that an earlier deployment of the application left. No record was processed. */
public class IncompatibleDeploymentException extends StreamsException {
    private static final long serialVersionUID = 1L;

    /** Names the stores, what changed, and the remedies. */
    public IncompatibleDeploymentException(String message) {
        super(message);
    }
}
