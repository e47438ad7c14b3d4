package io.streamwright.task.fault;

import java.util.Set;
import org.apache.kafka.common.header.Headers;

/** Knows what the skip of a failure means for the stores behind it. Confined to the task's thread. */
public interface SkipImpact {
    /** For processors outside a task. */
    SkipImpact NONE = (_, _, _) -> {};

    /** Adds what a replay needs to know to the headers of a dead letter. */
    void describe(FaultContext at, DeadLetterFacts facts, Headers headers);

    /** Called for each skip, with the topics of its dead letters of the built-in format. */
    default void skipped(FaultContext at, DeadLetterFacts facts, Set<String> deadLetterTopics) {}
}
