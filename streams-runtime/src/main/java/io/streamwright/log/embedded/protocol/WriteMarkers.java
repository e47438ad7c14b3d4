package io.streamwright.log.embedded.protocol;

import java.util.List;

/**
 * Tells the executor to deliver a marker, once the decision's records are durable, until all participants acknowledge
 * it.
 *
 * @param participants those that have not acknowledged it yet
 */
public record WriteMarkers(EndMarker marker, List<Participant> participants) {
    public WriteMarkers {
        participants = List.copyOf(participants);
    }
}
