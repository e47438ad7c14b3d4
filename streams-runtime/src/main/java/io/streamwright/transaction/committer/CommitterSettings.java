package io.streamwright.transaction.committer;

import io.streamwright.log.WriterLoad;
import io.streamwright.log.WriterOptions;
import io.streamwright.transaction.ErrorRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The settings of an instance's committers.
 *
 * @param instance the part of their transactional ids that tells this instance from the others
 * @param openTimeout how long one attempt to open a transactional id or a task may take
 * @param load the topics that the tasks write
 * @param bufferBytes the heap for the uncommitted records of all tasks
 * @param overflowDirectory where the records of a transaction go that exceeds its part of {@code bufferBytes}
 */
public record CommitterSettings(
        String applicationId,
        String instance,
        Duration transactionTimeout,
        Duration openTimeout,
        WriterLoad load,
        long bufferBytes,
        Path overflowDirectory,
        ErrorRules errors) {
    WriterOptions writer(int committer) {
        return new WriterOptions(
                idPrefix(instance) + committer,
                transactionTimeout,
                openTimeout,
                load,
                WriterOptions.Completion.DECIDED);
    }

    /** Returns the transactional ids of the committers of this or another instance. */
    Set<String> transactionalIds(String ofInstance) {
        return IntStream.range(0, CommitQueue.Lane.values().length)
                .mapToObj(committer -> idPrefix(ofInstance) + committer)
                .collect(Collectors.toUnmodifiableSet());
    }

    String idPrefix(String ofInstance) {
        return applicationId + "-" + ofInstance + "-committer-";
    }
}
