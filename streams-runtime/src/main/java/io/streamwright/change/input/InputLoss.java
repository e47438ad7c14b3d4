package io.streamwright.change.input;

import com.google.common.collect.ImmutableSortedSet;
import java.util.Set;

/**
 * Records that stores need, and that an input lacks or may lack.
 *
 * @param cause continues a sentence that begins with the input's name
 * @param isLikely false for a mere doubt, which must not stop a command
 * @param isProven whether a table has a row that its input has deleted, which stops a running application
 */
public record InputLoss(String topic, Set<String> stores, String cause, boolean isLikely, boolean isProven) {
    /** Creates a loss without proof. */
    public InputLoss(String topic, Set<String> stores, String cause, boolean isLikely) {
        this(topic, stores, cause, isLikely, /* isProven= */ false);
    }

    public InputLoss {
        stores = ImmutableSortedSet.copyOf(stores);
    }

    public String describe() {
        return "input " + topic + " " + cause + ", so "
                + (stores.isEmpty()
                        ? "the outputs of its table"
                        : "the stores " + stores + " and the outputs behind it")
                + " may become wrong";
    }

    /** Returns a copy that is a mere doubt unless a condition holds. */
    public InputLoss likelyIf(boolean condition) {
        return new InputLoss(topic, stores, cause, isLikely && condition, isProven && condition);
    }

    InputLoss provenIf(boolean condition) {
        return new InputLoss(topic, stores, cause, isLikely, condition);
    }
}
