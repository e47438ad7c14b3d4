package io.streamwright.task.fault;

import org.jspecify.annotations.Nullable;

/** What produced an output record, which decides how {@link RecordFaults} handles its rejection. */
public sealed interface Origin {

    /** Returns the node that produced the record, and the input record that it was processing. */
    FaultContext at();

    /**
     * A sink. A rejection goes to the production exception handler.
     *
     * @param key the key before serialization, for messages
     */
    record Sink(FaultContext at, @Nullable Object key) implements Origin {}

    /**
     * A dropped record. A rejection of its dead letter fails the task.
     *
     * @param error why the record was dropped
     */
    record Dropped(FaultContext at, FaultKind kind, Exception error) implements Origin {}
}
