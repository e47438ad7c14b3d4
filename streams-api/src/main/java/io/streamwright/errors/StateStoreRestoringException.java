package io.streamwright.errors;

/**
 * Indicates that a store is being restored; retry the query later. This is a Streamwright extension, which Kafka
 * Streams code can catch as its superclass.
 */
public class StateStoreRestoringException extends StreamsRebalancingException {

    private static final long serialVersionUID = 1L;

    private final long missingOffsets;

    /**
     * Creates an exception with the given message and the number of changelog offsets that the task has yet to restore.
     */
    public StateStoreRestoringException(String message, long missingOffsets) {
        super(message);
        this.missingOffsets = missingOffsets;
    }

    /** Returns how many changelog offsets the task had yet to restore at the time of the query; 0 if unknown. */
    public long missingOffsets() {
        return missingOffsets;
    }
}
