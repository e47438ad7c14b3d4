package io.streamwright.log.embedded.protocol;

import java.util.OptionalLong;

/**
 * The epochs that a partition or consumer group knows for a producer, returned when it rejects a write or an end
 * marker.
 *
 * @param producerEpoch the lowest producer epoch that may write; empty if the producer is unknown
 * @param openEpoch the producer epoch that the open transaction writes with; empty if none is open
 * @param coordinatorEpoch the highest coordinator epoch seen
 */
public record ParticipantView(OptionalLong producerEpoch, OptionalLong openEpoch, int coordinatorEpoch) {}
