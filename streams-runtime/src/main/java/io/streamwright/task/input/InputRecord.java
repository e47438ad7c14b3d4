package io.streamwright.task.input;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import org.jspecify.annotations.Nullable;

/** An input record in its serialized and deserialized forms. */
public record InputRecord(LogRecord raw, Record<@Nullable Object, @Nullable Object> record) {}
