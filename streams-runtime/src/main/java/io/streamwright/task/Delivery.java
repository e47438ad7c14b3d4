package io.streamwright.task;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.task.input.InputQueue;
import org.jspecify.annotations.Nullable;

/** Passes a record that was taken from a queue through a task's processors. */
public interface Delivery {
    void deliver(InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record);
}
