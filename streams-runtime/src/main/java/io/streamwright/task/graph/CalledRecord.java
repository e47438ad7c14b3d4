package io.streamwright.task.graph;

/**
 * The record that a call has got.
 *
 * @param node the call's operator
 * @param saved what that operator can resume
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record CalledRecord(String node, byte[] saved) {}
