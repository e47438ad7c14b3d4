package io.streamwright.log.embedded.protocol;

import java.util.List;

/**
 * An instruction to deliver a transaction's end marker until all its partitions and groups acknowledge it. Delivery may
 * start once the decision to commit or abort is durable.
 *
 * @param participants the partitions and groups that have not acknowledged it yet
 */
public record WriteMarkers(EndMarker marker, List<Participant> participants) {
    public WriteMarkers {
        participants = List.copyOf(participants);
    }
}
