package io.streamwright.errors;

/**
 * Decides what happens when a stream thread fails with an uncaught exception.
 *
 * <p>Called on the failing thread; one handler serves all threads, so it must be thread-safe.
 *
 * <p>The application stops regardless of the response after an {@code OutOfMemoryError} in a task, after a failure
 * while a task is created, as in a {@code RocksDBConfigSetter}, and if this handler throws. It is not called for a
 * {@code RuntimeException} of a listener, metrics reporter or client interceptor, which is only logged. If a processor
 * or store fails while the application closes, {@code StreamsApp.failure()} returns that exception.
 */
@FunctionalInterface
public interface StreamsUncaughtExceptionHandler {

    /** Returns how to respond to the uncaught exception. */
    StreamThreadExceptionResponse handle(Throwable exception);

    /** The possible responses to an uncaught exception in a stream thread. */
    enum StreamThreadExceptionResponse {
        /** The application continues: the failed task is retried from its last commit. */
        REPLACE_THREAD(0, "REPLACE_THREAD"),
        /** This instance of the application stops. */
        SHUTDOWN_CLIENT(1, "SHUTDOWN_CLIENT"),
        /** Every instance of the application stops. */
        SHUTDOWN_APPLICATION(2, "SHUTDOWN_APPLICATION");

        /** The name of this constant, for log messages. */
        public final String name;

        /** The numeric id of this constant, which is stable across releases. */
        public final int id;

        StreamThreadExceptionResponse(int id, String name) {
            this.id = id;
            this.name = name;
        }
    }
}
