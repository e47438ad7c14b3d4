package io.streamwright.runtime.query;

import io.streamwright.errors.StreamsNotStartedException;

/** The application's life cycle status, as needed by queries. Must be thread-safe. */
public interface AppStatus {

    boolean hasNotStarted();

    /** Returns whether the application is closing or closed. */
    boolean hasEnded();

    /**
     * Throws if the application was not started.
     *
     * @param what names the queried resource in the message
     */
    default void requireStarted(String what) {
        if (hasNotStarted()) {
            throw new StreamsNotStartedException(what + " cannot be read before start(): " + describe());
        }
    }

    /** Returns the application's id and state, for messages. */
    String describe();
}
