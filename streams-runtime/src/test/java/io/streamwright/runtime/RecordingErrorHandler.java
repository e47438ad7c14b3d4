package io.streamwright.runtime;

import io.streamwright.errors.CategoryTransactionErrorHandler;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.errors.TransactionErrorHandler;
import io.streamwright.errors.TransactionErrorResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The default handler, recording its calls. Thread-safe. */
final class RecordingErrorHandler implements TransactionErrorHandler {
    private final TransactionErrorHandler handler = new CategoryTransactionErrorHandler();
    private final List<TransactionErrorContext> told = new CopyOnWriteArrayList<>();

    @Override
    public TransactionErrorResponse handle(TransactionErrorContext context) {
        told.add(context);
        return handler.handle(context);
    }

    List<TransactionErrorContext> told() {
        return told;
    }
}
