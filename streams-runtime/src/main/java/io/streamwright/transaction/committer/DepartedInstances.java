package io.streamwright.transaction.committer;

import com.google.common.collect.Sets;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the transactions of instances that have dropped out of the group. They would otherwise hold up the tasks' next
 * owners, and all readers, until the brokers time them out, or for good if a marker was skipped.
 *
 * <p>Confined to its thread, which a step may block.
 */
final class DepartedInstances implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(DepartedInstances.class);
    private static final long CHECK_INTERVAL_MS = 200;
    private static final long RETRY_MS = 2_000;
    private static final int UNKNOWN = Integer.MIN_VALUE;

    private final CommitterResources shared;
    private final String self;
    private final WriterOptions like;
    private final Set<String> unsettled = new HashSet<>();

    /** The starts of the ids that are yet to be listed: at first all, and then those of each departed instance, which may have added some. */
    private final Set<String> unlisted = new HashSet<>(Set.of(""));

    private final Signal change = new Signal();
    private Set<String> instances = Set.of();
    private int generation = UNKNOWN;

    DepartedInstances(CommitterResources shared, String self, WriterLoad load) {
        this.shared = shared;
        this.self = self;
        this.like = shared.settings().writer(shared.settings().applicationId(), load);
    }

    /** Makes the next step look at the members, even in the same generation. Thread-safe. */
    void membersChanged() {
        change.raise();
    }

    @Override
    public long step(long nowMs) {
        try {
            int current = shared.membership().generation();
            if (change.take() || current != generation) {
                compareMembers();
                generation = current;
            }
            settle();
            if (!unlisted.isEmpty()) {
                unsettled.addAll(Sets.filter(
                        shared.support().abandonedIds(shared.settings().applicationId(), instances),
                        id -> unlisted.stream().anyMatch(id::startsWith)));
                unlisted.clear();
                generation = UNKNOWN; // one of them may have returned meanwhile
                return AT_ONCE;
            }
        } catch (RuntimeException e) { // while a broker is down, the admin client also throws other than KafkaException
            if (e instanceof UnsupportedVersionException) {
                LOG.warn("the transactions of instances that leave stay open until their timeout: {}", e.toString());
                return NEVER;
            }
            LOG.warn("the transactions of instances that have left may stay open until their timeout", e);
            return shared.nowMs() + RETRY_MS;
        }
        return shared.nowMs() + (unsettled.isEmpty() ? CHECK_INTERVAL_MS : RETRY_MS);
    }

    private void settle() {
        if (!unsettled.isEmpty()) {
            unsettled.retainAll(shared.settle(Set.copyOf(unsettled), like).keySet());
        }
    }

    private void compareMembers() {
        Set<String> present = members();
        for (String departed : Sets.difference(instances, present)) {
            unlisted.add(shared.settings().sharedIdPrefix(departed));
            unsettled.addAll(shared.settings().sharedIds(departed));
        }
        for (String instance : present) { // one that has returned settles its ids itself
            unsettled.removeIf(id -> id.startsWith(shared.settings().sharedIdPrefix(instance)));
        }
        instances = present;
    }

    private Set<String> members() {
        return Sets.union(shared.support().instanceIds(shared.membership().groupId()), Set.of(self));
    }

    @Override
    public void reset(RuntimeException cause) {
        // nothing waits for it
    }
}
