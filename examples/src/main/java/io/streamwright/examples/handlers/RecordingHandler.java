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
    private final TransactionErrorHandler rules = new CategoryTransactionErrorHandler();
    private final List<Answer> answers = new CopyOnWriteArrayList<>();

    @Override
    public TransactionErrorResponse handle(TransactionErrorContext context) {
        TransactionErrorResponse response = rules.handle(context);
        answers.add(new Answer(context, response));
        return response;
    }

    /** Returns the recorded responses in order, starting at {@code index}. */
    List<Answer> answersFrom(int index) {
        List<Answer> given = List.copyOf(answers);
        return given.subList(index, given.size());
    }

    int answered() {
        return answers.size();
    }

    /** An error and the handler's response to it. */
    record Answer(TransactionErrorContext question, TransactionErrorResponse response) {
        @Override
        public String toString() {
            return "task " + question.taskId() + " failed with "
                    + question.cause().getClass().getSimpleName() + ": " + question.category() + ", attempt "
                    + question.attempt() + " -> " + response.action();
        }
    }
}
