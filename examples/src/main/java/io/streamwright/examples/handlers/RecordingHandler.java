package io.streamwright.examples.handlers;

import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An error handler that delegates to the default handler and records its responses. A real application could raise an
 * alert or choose a different response here.
 *
 * <p>Thread-safe, since all workers call it.
 */
final class RecordingHandler implements TransactionErrorHandler {
    private final TransactionErrorHandler delegate = new CategoryTransactionErrorHandler();
    private final List<Handled> handled = new CopyOnWriteArrayList<>();

    @Override
    public TransactionErrorResponse handle(TransactionErrorContext context) {
        TransactionErrorResponse response = delegate.handle(context);
        handled.add(new Handled(context, response));
        return response;
    }

    /** Returns the recorded responses in order, starting at {@code index}. */
    List<Handled> handledFrom(int index) {
        List<Handled> given = List.copyOf(handled);
        return given.subList(index, given.size());
    }

    int handledCount() {
        return handled.size();
    }

    /** An error and the handler's response to it. */
    record Handled(TransactionErrorContext context, TransactionErrorResponse response) {
        @Override
        public String toString() {
            return "task " + context.taskId() + " failed with "
                    + context.cause().getClass().getSimpleName() + ": " + context.category() + ", attempt "
                    + context.attempt() + " -> " + response.action();
        }
    }
}
