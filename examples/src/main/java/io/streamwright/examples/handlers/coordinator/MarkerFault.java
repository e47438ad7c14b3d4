package io.streamwright.examples.handlers.coordinator;

/** The two cases of KAFKA-19999, in which a partition gets the same end marker twice. */
public enum MarkerFault {
    /** The response to the first marker does not reach the coordinator. */
    LOST_RESPONSE,
    /** The coordinator loses its memory when it has sent all markers, and has recorded none of the responses. */
    RESTART
}
