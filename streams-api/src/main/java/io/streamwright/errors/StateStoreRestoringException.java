package io.streamwright.errors;

/**
 * Indicates that a store is being restored; retry the query later. This is a Streamwright extension, which Kafka
 * Streams code can catch as its superclass.
 */
public class StateStoreRestoringException extends StreamsRebalancingException {

    private static final long serialVersionUID = 1L;

    private final long missingOffsets;

    /**
     * Says what happened.
     *
     * @param message names the store and how far it is
     * @param missingOffsets how many changelog offsets the stores of the task miss
     */
    public StateStoreRestoringException(String message, long missingOffsets) {
        super(message);
        this.missingOffsets = missingOffsets;
    }

    /** Returns how many changelog offsets the stores of the task missed when it was asked; 0 if that was not known yet. */
    public long missingOffsets() {
        return missingOffsets;
    }
}
