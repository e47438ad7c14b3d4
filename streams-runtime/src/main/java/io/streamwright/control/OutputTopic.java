package io.streamwright.control;

import java.util.Optional;

/**
 * What the last start has found out about the topic of a table's output.
 *
 * @param id empty if the topic was missing, the log has no ids, or the application writes a copy
 * @param hasWindows whether the table drops old windows, which the topic keeps
 * @param obstacle why the output cannot be mended; empty if it can
 */
public record OutputTopic(String id, boolean hasWindows, Optional<String> obstacle) {
    public OutputTopic withId(String other) {
        return new OutputTopic(other, hasWindows, obstacle);
    }
}
