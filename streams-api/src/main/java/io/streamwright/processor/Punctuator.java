package io.streamwright.processor;

/** A periodic callback scheduled by a processor. Called on the task's worker thread. */
@FunctionalInterface
public interface Punctuator {

    /**
     * Called when the punctuation is due.
     *
     * @param timestamp the stream time or the wall-clock time at which the call is made, in milliseconds since the
     *     epoch
     */
    void punctuate(long timestamp);
}
