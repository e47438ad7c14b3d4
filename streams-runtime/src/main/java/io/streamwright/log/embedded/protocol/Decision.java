package io.streamwright.log.embedded.protocol;

import java.util.List;

/**
 * A state machine's decision on a request, not yet applied.
 *
 * <p>The executor applies the records in order and writes them atomically. Effects and outcome must not become visible
 * before the records are durable. If the write fails, the state machine is rebuilt from storage.
 *
 * @param records the state changes in order; may be empty
 * @param effects the markers to deliver
 * @param outcome the response
 */
public record Decision<R, O>(List<R> records, List<WriteMarkers> effects, O outcome) {
    public Decision {
        records = List.copyOf(records);
        effects = List.copyOf(effects);
    }

    /** Makes a decision that changes nothing. */
    public static <R, O> Decision<R, O> reply(O outcome) {
        return new Decision<>(List.of(), List.of(), outcome);
    }

    /** Returns a decision with state changes but no markers. */
    public static <R, O> Decision<R, O> write(List<R> records, O outcome) {
        return new Decision<>(records, List.of(), outcome);
    }
}
