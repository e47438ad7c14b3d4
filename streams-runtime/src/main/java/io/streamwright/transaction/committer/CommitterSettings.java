package io.streamwright.transaction.committer;

import io.streamwright.log.client.CommitterIds;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.ErrorRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The settings of an instance's committers.
 *
 * @param openTimeout how long one attempt to open a transactional id or a task may take
 * @param bufferBytes the heap for the uncommitted records of all tasks, if they have one lane
 * @param overflowDirectory where the records of a transaction go that exceeds its part of {@code bufferBytes}
 */
public record CommitterSettings(
        String applicationId,
        Duration transactionTimeout,
        Duration openTimeout,
        long bufferBytes,
        Path overflowDirectory,
        ErrorRules errors) {
    /** Includes the spare ones. Other instances and later runs end the transactions of these. */
    static final int SHARED_IDS = 64;

    BufferBudget newBudget() {
        return new BufferBudget(bufferBytes, bundleTime().dividedBy(2), overflowDirectory);
    }

    /** Returns how long the records of a bundle should take to append at most. */
    Duration bundleTime() {
        return transactionTimeout.dividedBy(10);
    }

    WriterOptions writer(String transactionalId, WriterLoad load) {
        return new WriterOptions(
                transactionalId, transactionTimeout, openTimeout, load, WriterOptions.Completion.DECIDED);
    }

    /** Returns the transactional id of a task that has a committer of its own. */
    String ownId(TaskId task) {
        return applicationId + "-" + task;
    }

    /** Returns an id that such a task uses while its own is in doubt. */
    String spareId(TaskId task, int number) {
        return sharedIdPrefix(task.toString()) + number;
    }

    /** Returns the transactional ids from which the shared committers of an instance draw at first. */
    List<String> sharedIds(String instance) {
        return sharedIds(instance, 0, SHARED_IDS);
    }

    /** Returns some of those ids, or further ones. There is no last one. */
    List<String> sharedIds(String instance, int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(number -> sharedIdPrefix(instance) + number)
                .toList();
    }

    String sharedIdPrefix(String instance) {
        return CommitterIds.prefix(applicationId, instance);
    }
}
