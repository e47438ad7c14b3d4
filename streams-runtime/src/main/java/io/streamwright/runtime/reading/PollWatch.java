package io.streamwright.runtime.reading;

/** Notices when the global or the standby thread stops polling. Confined to that thread. */
public interface PollWatch extends AutoCloseable {
    /** Reports a poll that begins now, and waits for at most the given time. */
    void pollsFor(long maxWaitMs);

    @Override
    void close();
}
