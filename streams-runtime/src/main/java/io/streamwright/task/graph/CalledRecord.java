package io.streamwright.task.graph;

import java.util.Base64;

/**
 * The record that a call has got, as its dead letter keeps it.
 *
 * @param node the call's operator
 * @param saved what that operator can resume
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record CalledRecord(String node, byte[] saved) {
    /** Returns the stored form: the bytes in Base64, a blank, and the node. */
    public String toText() {
        return Base64.getEncoder().encodeToString(saved) + " " + node;
    }

    public static CalledRecord parse(String text) {
        int blank = text.indexOf(' ');
        return new CalledRecord(text.substring(blank + 1), Base64.getDecoder().decode(text.substring(0, blank)));
    }
}
