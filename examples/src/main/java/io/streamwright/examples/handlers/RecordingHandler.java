package io.streamwright.examples.handlers;

import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.CategoryTransactionErrorHandler.Rule;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import java.util.function.Consumer;

/** An error handler with a rule for each category, which reports its responses on the stream threads. */
final class RecordingHandler implements TransactionErrorHandler {
    private final TransactionErrorHandler rules = CategoryTransactionErrorHandler.builder()
            .on(ErrorCategory.PRODUCER_RETRIABLE, Rule.answer(TransactionErrorResponse.retry()))
            .on(ErrorCategory.PRODUCER_REFRESH_RETRIABLE, Rule.answer(TransactionErrorResponse.retry()))
            .on(ErrorCategory.ABORTABLE, Rule.answer(TransactionErrorResponse.abortAndRewind()))
            .on(ErrorCategory.APPLICATION_RECOVERABLE, Rule.answer(TransactionErrorResponse.abortAndRewind()))
            .on(ErrorCategory.INVALID_CONFIGURATION, Rule.answer(TransactionErrorResponse.shutdownClient()))
            .build();
    private final Consumer<Handled> observer;

    RecordingHandler(Consumer<Handled> observer) {
        this.observer = observer;
    }

    @Override
    public TransactionErrorResponse handle(TransactionErrorContext context) {
        TransactionErrorResponse response = rules.handle(context);
        observer.accept(new Handled(context, response));
        return response;
    }

    /** An error and the handler's response to it. */
    record Handled(TransactionErrorContext context, TransactionErrorResponse response) {}
}
