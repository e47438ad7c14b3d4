package io.streamwright.testing.oracle;

import com.google.common.collect.Sets;
import io.streamwright.log.simulated.Partition;
import io.streamwright.log.simulated.Transaction;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import io.streamwright.topology.ShadowTopics;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks at each commit that only one of an original and its shadow is live. An application acts as the live one when it writes
 * outside its prefix, or is the first to read an input record.
 */
final class SwitchAudit {
    static final String HARMLESS = "a shadow neither writes real outputs nor passes its original";
    static final String ALL_LIVE = "no result goes to a copy once the successor reads beyond the cut";
    static final String RETIRED = "the original does nothing once its successor has begun";

    private final SimulatedApp original;
    /** The highest offsets that production has ever committed. */
    private final Map<TopicPartition, Long> readByOriginal = new HashMap<>();

    private final Map<TopicPartition, Long> readByShadow = new HashMap<>();

    /** Null while there is none. */
    private SimulatedApp shadow;
    /** The inputs of the original at the shadow's start. */
    private Set<TopicPartition> followed = Set.of();

    private boolean isSwitching;
    private boolean hasSuccessorBegun;
    private boolean hasResumed;

    /** Takes the application in production, before it starts. */
    SwitchAudit(SimulatedApp original) {
        this.original = original;
        original.cluster().beforeEachCommit(this::check);
    }

    void watch(SimulatedApp next) {
        shadow = next;
        followed = inputsOfOriginal();
    }

    private Set<TopicPartition> inputsOfOriginal() {
        return original.tasks().stream()
                .flatMap(task -> task.inputs().keySet().stream())
                .collect(Collectors.toSet());
    }

    void end() {
        if (isSwitching) {
            readByShadow.forEach((input, offset) -> readByOriginal.merge(input, offset, Math::max));
        }
        readByShadow.clear();
        shadow = null;
        isSwitching = false;
        hasSuccessorBegun = false;
        hasResumed = false;
    }

    /** A cut has no offset for an input that the original has dropped, and the switch asks about that. */
    void switching() {
        followed = Set.copyOf(Sets.intersection(followed, inputsOfOriginal()));
        isSwitching = true;
    }

    void cancelled() {
        isSwitching = false;
    }

    private void check(Transaction transaction) {
        if (shadow != null && transaction.hasOffsetsOf(shadow.id())) {
            noteRead(transaction, readByShadow);
            checkAllAreLive(transaction);
        }
        if (transaction.hasOffsetsOf(original.id())) {
            if (hasSuccessorBegun && actsAsLive(original, transaction)) {
                throw new Violation(RETIRED, describe(transaction));
            }
            noteRead(transaction, readByOriginal);
        } else if (shadow != null && transaction.hasOffsetsOf(shadow.id()) && actsAsLive(shadow, transaction)) {
            if (!isSwitching) {
                throw new Violation(HARMLESS, describe(transaction));
            }
            hasSuccessorBegun = true;
        }
    }

    private void checkAllAreLive(Transaction transaction) {
        hasResumed |= transaction.offsets().entrySet().stream()
                .anyMatch(read -> followed.contains(read.getKey())
                        && passesOriginal(read.getKey(), read.getValue().offset()));
        var names = new ShadowTopics(shadow.id());
        if (isSwitching
                && hasResumed
                && transaction.partitions().stream().map(TopicPartition::topic).anyMatch(names::isCopy)) {
            throw new Violation(ALL_LIVE, describe(transaction));
        }
    }

    private static void noteRead(Transaction transaction, Map<TopicPartition, Long> offsets) {
        transaction.offsets().forEach((input, offset) -> offsets.merge(input, offset.offset(), Math::max));
    }

    private boolean actsAsLive(SimulatedApp app, Transaction transaction) {
        return transaction.partitions().stream().anyMatch(written -> isShared(written, app))
                || transaction.offsets().entrySet().stream()
                        .anyMatch(read -> followed.contains(read.getKey())
                                && isShared(read.getKey(), app)
                                && passesOriginal(read.getKey(), read.getValue().offset()));
    }

    private static boolean isShared(TopicPartition partition, SimulatedApp app) {
        return !partition.topic().startsWith(app.id() + "-")
                && !partition.equals(app.cluster().offsetsPartition().name());
    }

    /** Nobody can read the records that the brokers have removed. */
    private boolean passesOriginal(TopicPartition input, long offset) {
        Partition partition = original.cluster().partition(input);
        long limit = Math.max(partition.startOffset(), readByOriginal.getOrDefault(input, 0L));
        return partition.read(limit, 1).records().stream().anyMatch(next -> next.offset() < offset);
    }

    private String describe(Transaction transaction) {
        return "at " + original.elapsedMs() + ", " + transaction + " writes " + transaction.partitions() + " with "
                + transaction.offsets();
    }
}
