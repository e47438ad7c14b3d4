package io.streamwright.control;

import java.util.Optional;

/**
 * What the last start has found out about the topic of a table's output.
 *
 * @param id empty if the topic was missing, the log has no ids, or the application writes a copy
 * @param hasWindows whether the table drops old windows, which the topic keeps
 * @param obstacle why the output cannot be mended; empty if it can
 * @param resend present until all tasks have sent the rows that the topic lacks, as in the first step of a mend
 */
public record OutputTopic(String id, boolean hasWindows, Optional<String> obstacle, Optional<Entry.Mend> resend) {
    public OutputTopic withId(String other) {
        return new OutputTopic(other, hasWindows, obstacle, resend);
    }

    public OutputTopic withResend(Optional<Entry.Mend> other) {
        return new OutputTopic(id, hasWindows, obstacle, other);
    }

    /** Returns a copy for which the tasks' progress so far does not count. */
    public OutputTopic startingOver() {
        return withResend(resend.map(request -> request.next(Entry.Mend.Stage.SEND)));
    }
}
