package io.streamwright.log.embedded.socket;

/** A connection to a {@link Session}, in this process or another. For use by one thread at a time. */
public interface Connection extends AutoCloseable {
    /**
     * Executes a request, and returns its result or throws its exception.
     *
     * @throws ConnectionLostException if the connection has ended; it cannot be used again
     */
    <A, R> R call(Request<A, R> request, A argument);

    /** Ends the wait of a fetch early, if possible. Thread-safe. */
    default void wakeup() {}

    @Override
    void close();
}
