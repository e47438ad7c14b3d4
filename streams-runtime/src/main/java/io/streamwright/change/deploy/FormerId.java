package io.streamwright.change.deploy;

import io.streamwright.rows.WrittenKey.Evidence;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Bytes;

/** An id that the id of a new key may replace. */
record FormerId(Bytes id, Evidence evidence) {
    /** Returns the one with the strongest evidence, if any has some. */
    static Optional<FormerId> likeliest(Stream<FormerId> candidates) {
        return candidates
                .filter(former -> former.evidence != Evidence.NONE)
                .max(Comparator.comparing(FormerId::evidence));
    }

    boolean isProven() {
        return evidence == Evidence.PROOF;
    }
}
