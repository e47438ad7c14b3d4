package io.streamwright.task.fault;

import org.jspecify.annotations.Nullable;

/**
 * Facts about a failure that the task adds to its dead letter.
 *
 * @param isDerived whether a result failed whose input records were processed earlier, such as a closed window
 * @param hasEffects whether work that was done for the failed record may be committed
 * @param key the deserialized key at the failing node; null if there is none
 */
record DeadLetterFacts(
        boolean isDerived, boolean hasEffects, @Nullable Object key) {}
