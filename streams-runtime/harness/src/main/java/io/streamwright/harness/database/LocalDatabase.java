package io.streamwright.harness.database;

import java.io.IOException;

/** A database server in a child process, on loopback, with temporary data. It ends with this JVM at the latest. */
public interface LocalDatabase extends AutoCloseable {
    /** Returns the URL of an empty database, with an administrator's credentials. */
    String url();

    /** Kills the server and all of its processes with SIGKILL. */
    void kill();

    /** Starts the server, which must not be running, and waits for its recovery. */
    void restart() throws IOException, InterruptedException;

    @Override
    void close();
}
