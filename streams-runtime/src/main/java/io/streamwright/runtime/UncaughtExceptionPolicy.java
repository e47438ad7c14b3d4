package io.streamwright.runtime;

import io.streamwright.errors.StreamsUncaughtExceptionHandler;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.transaction.TransactionFailedException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the uncaught exception handler's response to a failure. The default is to shut down.
 *
 * @param handler supplies the user's handler, or null if none is set
 * @param end shuts this instance down
 * @param endOthers shuts all instances down with the given reason
 */
record UncaughtExceptionPolicy(
        String applicationId,
        Supplier<@Nullable StreamsUncaughtExceptionHandler> handler,
        Consumer<RuntimeException> end,
        Consumer<String> endOthers)
        implements FailurePolicy {
    private static final Logger LOG = LoggerFactory.getLogger(UncaughtExceptionPolicy.class);

    @Override
    public StreamThreadExceptionResponse judge(RuntimeException failure) {
        StreamThreadExceptionResponse response = ask(failure);
        if (response != StreamThreadExceptionResponse.REPLACE_THREAD) {
            shutDown(failure);
        }
        if (response == StreamThreadExceptionResponse.SHUTDOWN_APPLICATION) {
            endOthers.accept(String.valueOf(failure.getMessage()));
        }
        return response;
    }

    private StreamThreadExceptionResponse ask(RuntimeException failure) {
        StreamsUncaughtExceptionHandler asked = handler.get();
        if (asked == null) {
            return failure.getCause() instanceof TransactionFailedException failed && failed.isForApplication()
                    ? StreamThreadExceptionResponse.SHUTDOWN_APPLICATION
                    : StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        }
        try {
            return asked.handle(failure);
        } catch (Throwable e) {
            if (e != failure) {
                failure.addSuppressed(e);
            }
            LOG.error(
                    "uncaught exception handler {} failed; the application shuts down",
                    asked.getClass().getName(),
                    e);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        }
    }

    @Override
    public void shutDown(RuntimeException cause) {
        LOG.error("application {} shuts down: {}", applicationId, cause.getMessage(), cause);
        end.accept(cause);
    }
}
