package io.streamwright.transaction;

import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.log.WriterOptions;
import io.streamwright.processor.TaskId;
import io.streamwright.store.Restorer;

/**
 * The dependencies of a task's transactions.
 *
 * @param writer the transactional id and producer limits
 * @param membership the group membership under which offsets are committed
 */
public record TransactionResources(
        TaskId task,
        LogClient log,
        WriterOptions writer,
        GroupMembership membership,
        Restorer restorer,
        ErrorRules errors) {}
