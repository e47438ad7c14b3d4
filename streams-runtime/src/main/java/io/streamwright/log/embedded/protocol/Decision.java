package io.streamwright.log.embedded.protocol;

import java.util.List;

/**
 * The state changes and response that the transaction coordinator, a partition or a group has computed for a request,
 * not yet applied.
 *
 * <p>The caller applies the changes in order and writes them atomically. End markers and response must not become
 * visible before the changes are durable. If the write fails, the state is rebuilt from storage.
 *
 * @param records the state changes in order; may be empty
 * @param effects the end markers to deliver
 * @param outcome the response
 */
public record Decision<R, O>(List<R> records, List<WriteMarkers> effects, O outcome) {
    public Decision {
        records = List.copyOf(records);
        effects = List.copyOf(effects);
    }

    /** Returns a decision that only responds with {@code outcome} and changes no state. */
    public static <R, O> Decision<R, O> reply(O outcome) {
        return new Decision<>(List.of(), List.of(), outcome);
    }

    /**
     * Returns a decision that makes the state changes in {@code records} and responds with {@code outcome}, without
     * sending end markers.
     */
    public static <R, O> Decision<R, O> write(List<R> records, O outcome) {
        return new Decision<>(records, List.of(), outcome);
    }
}
