package io.streamwright.sink;

import static java.util.Objects.requireNonNull;

/**
 * How far a sink has written one partition. The sink stores both parts and returns them unchanged.
 *
 * @param offset of the first record that is not written yet
 * @param lineage identifies the topic and the last record written, in at most 100 ASCII characters
 */
public record SinkPosition(long offset, String lineage) {
    /** Checks that the lineage is not null. */
    public SinkPosition {
        requireNonNull(lineage, "lineage cannot be null");
    }
}
