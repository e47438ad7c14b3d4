package io.streamwright.transaction.committer;

import com.google.common.collect.Sets;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fences the committers of instances that have dropped out of the group. Their open transactions would otherwise hold up
 * the tasks' next owners, and all readers, until the brokers time them out. Safety does not depend on it.
 *
 * <p>Confined to its thread, which a step may block.
 */
final class DepartedInstances implements SteppedLoop {
    private static final Logger LOG = LoggerFactory.getLogger(DepartedInstances.class);
    private static final long CHECK_INTERVAL_MS = 200;
    private static final long RETRY_MS = 5_000;

    private final CommitterResources shared;

    private Set<String> instances = Set.of();
    private int generation = -1;

    DepartedInstances(CommitterResources shared) {
        this.shared = shared;
    }

    @Override
    public long step(long nowMs) {
        int current = shared.membership().generation();
        if (current != generation) {
            try {
                fenceDeparted();
                generation = current;
            } catch (KafkaException e) {
                LOG.warn("the transactions of instances that have left may stay open until their timeout", e);
                return shared.nowMs() + RETRY_MS;
            }
        }
        return nowMs + CHECK_INTERVAL_MS;
    }

    private void fenceDeparted() {
        CommitterSettings settings = shared.settings();
        Set<String> present = shared.support().instanceIds(shared.membership().groupId());
        for (String departed : Sets.difference(instances, present)) {
            if (!departed.equals(settings.instance())) {
                shared.support().fence(settings.transactionalIds(departed), settings.transactionTimeout());
            }
        }
        instances = present;
    }

    @Override
    public void reset(RuntimeException cause) {
        // nothing waits for it
    }
}
