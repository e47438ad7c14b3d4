package io.streamwright.log.embedded.socket;

/**
 * A client's connection to the process that has the embedded log open, which may be its own. For use by one thread at a
 * time.
 */
public interface Connection extends AutoCloseable {
    /**
     * Executes a request, and returns its result or throws its exception.
     *
     * @throws ConnectionLostException if the connection has ended; it cannot be used again
     */
    <A, R> R call(Request<A, R> request, A argument);

    /** Makes a fetch request that is waiting for records return early, if possible. Thread-safe. */
    default void wakeup() {}

    @Override
    void close();
}
