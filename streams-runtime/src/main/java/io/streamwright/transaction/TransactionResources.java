package io.streamwright.transaction;

import io.streamwright.log.client.EngineLog;
import io.streamwright.processor.TaskId;
import io.streamwright.store.Restorer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The dependencies of a task's transactions.
 *
 * @param instanceCommits counts the commits of all tasks of the instance
 */
public record TransactionResources(
        TaskId task,
        EngineLog log,
        TaskWriter writer,
        Restorer restorer,
        ErrorRules errors,
        AtomicLong instanceCommits) {}
