package io.streamwright.transaction.committer;

import java.util.Collection;
import java.util.OptionalDouble;

/**
 * Limits a writer's transactions to what its local readers take in one of theirs. The rest would go through the topic, and
 * under full load a reader that is behind once would stay behind.
 *
 * <p>Confined to the writer's thread.
 */
final class OfferLimit {
    private static final int NONE = Integer.MAX_VALUE;
    private static final int MIN_RECORDS = 256;
    private static final double GROWTH = 1.1;

    /** Leaves the reader room to catch up. */
    private static final double MARGIN = 0.7;

    private static final double MIN_PART = 0.3;

    private int records = NONE;

    int records() {
        return records;
    }

    /** Adapts the limit to a commit with this many records for offered topics. */
    void committed(int written, Collection<BufferedOffer> offers) {
        if (written == 0) {
            return;
        }
        OptionalDouble part = offers.stream()
                .flatMapToDouble(offer -> offer.partTaken().stream())
                .min();
        if (part.isEmpty()) {
            records = NONE;
        } else if (part.getAsDouble() < 1) {
            records = Math.max(MIN_RECORDS, (int) (written * MARGIN * Math.max(MIN_PART, part.getAsDouble())));
        } else {
            records = (int) (records * GROWTH);
        }
    }
}
