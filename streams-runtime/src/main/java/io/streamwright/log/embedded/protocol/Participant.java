package io.streamwright.log.embedded.protocol;

/** A partition or group that holds data of a transaction and must receive its end marker. */
public sealed interface Participant permits PartitionId, GroupId {}
