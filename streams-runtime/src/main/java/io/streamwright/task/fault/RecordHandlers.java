package io.streamwright.task.fault;

import io.streamwright.errors.DefaultProductionExceptionHandler;
import io.streamwright.errors.DeserializationExceptionHandler;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.LogAndFailExceptionHandler;
import io.streamwright.errors.LogAndFailProcessingExceptionHandler;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.errors.ProductionExceptionHandler;
import java.util.function.Consumer;

/**
 * One task's exception handlers for individual records. All tasks share the classifier and the listener.
 *
 * @param classifier decides which processor exceptions are transaction errors
 */
public record RecordHandlers(
        DeserializationExceptionHandler deserialization,
        ProcessingExceptionHandler processing,
        ProductionExceptionHandler production,
        ErrorClassifier classifier,
        FaultListener listener) {

    /** Returns handlers that also report each error to another listener. */
    public RecordHandlers reportingTo(Consumer<Exception> other) {
        FaultListener both = (task, kind, location, error, attempt, fate) -> {
            listener.recordFailed(task, kind, location, error, attempt, fate);
            other.accept(error);
        };
        return new RecordHandlers(deserialization, processing, production, classifier, both);
    }

    /** Returns false if they are known to skip nothing. */
    public boolean maySkip() {
        return deserialization.getClass() != LogAndFailExceptionHandler.class
                || processing.getClass() != LogAndFailProcessingExceptionHandler.class
                || production.getClass() != DefaultProductionExceptionHandler.class;
    }

    /** Returns the configuration key and class name of the exception handler for a kind of error, for messages. */
    String describe(FaultKind kind) {
        Object handler = switch (kind) {
            case DESERIALIZATION -> deserialization;
            case PROCESSING -> processing;
            case PRODUCTION -> production;
        };
        return kind.setting() + " " + FeedHandlers.unwrap(handler).getClass().getName();
    }
}
