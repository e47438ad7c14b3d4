package io.streamwright.recipe;

import io.streamwright.errors.ErrorHandlerContext;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.processor.api.Record;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

// recipe: begin
/** Reports every dropped record. The callback must be thread-safe. */
public final class AlertAndContinue implements ProcessingExceptionHandler {
    private final ProcessingExceptionHandler next = new LogAndContinueProcessingExceptionHandler();
    private final Consumer<String> alert;

    public AlertAndContinue(Consumer<String> alert) {
        this.alert = alert;
    }

    @Override
    public void configure(Map<String, ?> configs) {
        next.configure(configs); // reads the dead-letter topic
    }

    @Override
    public Response handleError(ErrorHandlerContext context, @Nullable Record<?, ?> record, Exception exception) {
        String place = context.topic() + "-" + context.partition() + "@" + context.offset();
        alert.accept(context.processorNodeId() + " dropped " + place + ": " + exception);
        return next.handleError(context, record, exception);
    }
}
// recipe: end
