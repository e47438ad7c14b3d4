package io.streamwright.runtime.query;

import io.streamwright.store.query.KeyEntry;
import java.util.List;

/**
 * One instance's response to a {@link KeyRequest}.
 *
 * @param entries empty unless the request was served
 * @param reason why it was not served; otherwise empty
 */
record KeyResponse(Outcome outcome, List<KeyEntry> entries, String reason) {
    static KeyResponse served(List<KeyEntry> entries) {
        return new KeyResponse(Outcome.SERVED, entries, "");
    }

    static KeyResponse unavailable(String reason) {
        return new KeyResponse(Outcome.UNAVAILABLE, List.of(), reason);
    }

    static KeyResponse failed(String reason) {
        return new KeyResponse(Outcome.FAILED, List.of(), reason);
    }

    /** The names are sent between instances. */
    enum Outcome {
        SERVED,
        /** Another instance or a later attempt may succeed. */
        UNAVAILABLE,
        /** Retrying does not help. */
        FAILED
    }
}
