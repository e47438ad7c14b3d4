package io.streamwright.log.embedded.socket;

import java.nio.file.Path;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/** Thrown when the process that has the embedded log open has closed the connection or died. */
public final class ConnectionLostException extends RetriableException {
    private static final long serialVersionUID = 1L;

    private final boolean mayHaveExecuted;

    public ConnectionLostException(Path directory, boolean mayHaveExecuted, @Nullable Throwable cause) {
        super(
                "lost the connection to the process that owns the log in " + directory
                        + (mayHaveExecuted ? "; the last request may or may not have taken effect" : ""),
                cause);
        this.mayHaveExecuted = mayHaveExecuted;
    }

    /** Returns false if the request certainly had no effect. */
    public boolean mayHaveExecuted() {
        return mayHaveExecuted;
    }
}
