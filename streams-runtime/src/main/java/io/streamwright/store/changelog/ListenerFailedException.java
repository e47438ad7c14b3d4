package io.streamwright.store.changelog;

import io.streamwright.errors.StreamsException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A restore or standby listener threw an error or an undeclared checked exception. It goes to the uncaught exception
 * handler, and is never retried as an error of the log.
 */
public final class ListenerFailedException extends StreamsException {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(ListenerFailedException.class);

    private ListenerFailedException(Object listener, Throwable cause) {
        super("listener " + listener.getClass().getName() + " failed: " + cause, cause);
    }

    /** Calls a listener, if there is one. Logs a {@code RuntimeException}, and wraps anything else. */
    public static <L> void guard(@Nullable L listener, Consumer<L> call) {
        if (listener == null) {
            return;
        }
        try {
            call.accept(listener);
        } catch (RuntimeException e) {
            LOG.error(
                    "listener {} failed; restoration continues",
                    listener.getClass().getName(),
                    e);
        } catch (Throwable e) {
            throw new ListenerFailedException(listener, e);
        }
    }
}
