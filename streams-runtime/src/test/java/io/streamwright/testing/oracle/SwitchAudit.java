package io.streamwright.testing.oracle;

import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Transaction;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks at each commit that only one of an original and its shadow is live. An application acts as the live one when it writes
 * outside its prefix, or is the first to read an input record.
 */
final class SwitchAudit {
    static final String HARMLESS = "a shadow neither writes real outputs nor passes its original";
    static final String RETIRED = "the original does nothing once its successor has begun";

    private final SimulatedApp original;
    private final SimulatedApp shadow;
    private final Map<TopicPartition, Long> readByOriginal = new HashMap<>();

    private boolean isSwitching;
    private boolean hasSuccessorBegun;
    private int resultsOfOriginal;

    /** Neither application may have started. */
    SwitchAudit(SimulatedApp original, SimulatedApp shadow) {
        this.original = original;
        this.shadow = shadow;
        original.cluster().beforeEachCommit(this::check);
    }

    void switching() {
        isSwitching = true;
    }

    void cancelled() {
        isSwitching = false;
    }

    /** Returns how many records the output had when the successor began. */
    int resultsOfOriginal() {
        return resultsOfOriginal;
    }

    private void check(Transaction transaction) {
        if (transaction.hasOffsetsOf(original.id())) {
            if (hasSuccessorBegun && actsAsLive(original, transaction)) {
                throw new Violation(RETIRED, describe(transaction));
            }
            transaction.offsets().forEach((input, offset) -> readByOriginal.put(input, offset.offset()));
        } else if (transaction.hasOffsetsOf(shadow.id()) && actsAsLive(shadow, transaction)) {
            if (!isSwitching) {
                throw new Violation(HARMLESS, describe(transaction));
            }
            if (!hasSuccessorBegun) {
                Partition output = original.cluster().partition(new TopicPartition(Draft.OUTPUT, 0));
                resultsOfOriginal = output.committed(0, output.endOffset()).size();
                hasSuccessorBegun = true;
            }
        }
    }

    private boolean actsAsLive(SimulatedApp app, Transaction transaction) {
        return transaction.partitions().stream().anyMatch(written -> isShared(written, app))
                || transaction.offsets().entrySet().stream()
                        .anyMatch(read -> isShared(read.getKey(), app)
                                && passesOriginal(read.getKey(), read.getValue().offset()));
    }

    private static boolean isShared(TopicPartition partition, SimulatedApp app) {
        return !partition.topic().startsWith(app.id() + "-")
                && !partition.equals(app.cluster().offsetsPartition().name());
    }

    private boolean passesOriginal(TopicPartition input, long offset) {
        long limit = readByOriginal.getOrDefault(input, 0L);
        return offset > limit
                && !original.cluster().partition(input).committed(limit, offset).isEmpty();
    }

    private String describe(Transaction transaction) {
        return "at " + original.elapsedMs() + ", " + transaction + " writes " + transaction.partitions() + " with "
                + transaction.offsets();
    }
}
