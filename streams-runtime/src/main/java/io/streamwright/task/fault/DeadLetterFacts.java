package io.streamwright.task.fault;

import io.streamwright.topology.HeldResult;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Facts about a failure that the task adds to its dead letter.
 *
 * @param isDerived whether a result failed whose input records were processed earlier, such as a closed window
 * @param hasEffects whether work that was done for the failed record may be committed
 * @param key the deserialized key at the failing node; null if there is none
 * @param emission present if an operator has started the skipped unit of work
 */
public record DeadLetterFacts(
        boolean isDerived, boolean hasEffects, @Nullable Object key, Optional<Emission> emission) {
    DeadLetterFacts(boolean isDerived, boolean hasEffects, @Nullable Object key) {
        this(isDerived, hasEffects, key, Optional.empty());
    }

    /**
     * A result that a node has held back.
     *
     * @param isSkippedWhole whether all nodes behind it lack the result, and not only those from the failing one on
     */
    public record Emission(String node, HeldResult result, boolean isSkippedWhole) {}
}
