package io.streamwright.store.changelog;

import io.streamwright.errors.StreamsException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A restore or standby listener threw. It goes to the uncaught exception handler, and is never retried as an error of the log. */
public final class ListenerFailedException extends StreamsException {
    private static final long serialVersionUID = 1L;

    private ListenerFailedException(Object listener, Throwable cause) {
        super("listener " + listener.getClass().getName() + " failed: " + cause, cause);
    }

    /** Calls a listener, if there is one, and wraps whatever it throws. */
    public static <L> void guard(@Nullable L listener, Consumer<L> call) {
        if (listener == null) {
            return;
        }
        try {
            call.accept(listener);
        } catch (Throwable e) {
            throw new ListenerFailedException(listener, e);
        }
    }
}
