package io.streamwright.transaction.committer;

import io.streamwright.log.WriterOptions;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.ErrorRules;
import java.nio.file.Path;
import java.util.function.Function;

/**
 * The settings of an instance's committers.
 *
 * @param writer the options of their producers; each appends its number to the transactional id
 * @param ownId the transactional id that a task has when it does not share transactions
 * @param bufferBytes the heap for the uncommitted records of all tasks
 * @param overflowDirectory where the records of a transaction go that exceeds its part of {@code bufferBytes}
 */
public record CommitterSettings(
        WriterOptions writer,
        Function<TaskId, String> ownId,
        long bufferBytes,
        Path overflowDirectory,
        ErrorRules errors) {
    WriterOptions writer(int committer) {
        return new WriterOptions(
                writer.transactionalId() + committer,
                writer.transactionTimeout(),
                writer.openTimeout(),
                writer.load(),
                writer.completion());
    }
}
