package io.streamwright.transaction;

import io.streamwright.log.LogClient;
import io.streamwright.processor.TaskId;
import io.streamwright.store.Restorer;

/** The dependencies of a task's transactions. */
public record TransactionResources(
        TaskId task, LogClient log, TaskWriter writer, Restorer restorer, ErrorRules errors) {}
