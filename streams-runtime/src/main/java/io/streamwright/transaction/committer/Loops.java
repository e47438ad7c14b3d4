package io.streamwright.transaction.committer;

import io.streamwright.loop.Signal;

/** Drives the state machines of an instance's committers: on threads of their own, or on the caller's. */
public interface Loops extends AutoCloseable {
    /** Steps a machine whenever it is due or the signal is raised, until it has ended. */
    void start(String name, SteppedLoop machine, Signal signal);

    /** Resets all machines. Call it once the tasks are closed. */
    @Override
    void close();
}
