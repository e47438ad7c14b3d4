package io.streamwright.log.embedded.protocol;

import java.util.OptionalLong;

/**
 * A participant's state for a producer, returned with a rejection.
 *
 * @param producerEpoch the lowest epoch that may write; empty if the producer is unknown
 * @param openEpoch the data epoch of the producer's open transaction; empty if there is none
 * @param coordinatorEpoch the highest coordinator epoch seen
 */
public record ParticipantView(OptionalLong producerEpoch, OptionalLong openEpoch, int coordinatorEpoch) {}
