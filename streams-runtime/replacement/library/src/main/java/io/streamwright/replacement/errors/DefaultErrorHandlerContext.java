package io.streamwright.replacement.errors;

import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.TaskId;
import java.util.Optional;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** A context for the tests of exception handlers to create. The engine does not use it. */
public record DefaultErrorHandlerContext(
        @Nullable ProcessorContext context,
        @Nullable String topic,
        int partition,
        long offset,
        Headers headers,
        String processorNodeId,
        TaskId taskId,
        long timestamp,
        byte @Nullable [] sourceRawKey,
        byte @Nullable [] sourceRawValue)
        implements ErrorHandlerContext {

    @Override
    public Optional<ProcessorContext> processorContext() {
        return Optional.ofNullable(context);
    }
}
