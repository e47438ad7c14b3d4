package io.streamwright.log.embedded.simulation.cluster;

/**
 * A message's envelope, by which a scenario selects the messages to delay.
 *
 * @param shard the shard whose leader receives the request
 */
public record Mail(Subject subject, boolean isReply, int shard) {

    /** The request type. */
    public enum Subject {
        /** Opening a transactional id. */
        INIT,
        /** Listing a participant of a transaction. */
        ADD,
        /** Ending a transaction. */
        END,
        /** Telling a participant how a transaction ended. */
        MARKER,
        /** Appending records. */
        APPEND,
        /** Adding offsets to a transaction. */
        OFFSETS,
        /** Anything else about a group. */
        GROUP
    }

    Mail reply() {
        return new Mail(subject, true, shard);
    }
}
