package io.streamwright.benchmarks.wide;

import static com.google.common.base.Verify.verifyNotNull;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Measures from its first start. Thread-safe, since a stream thread starts it. */
public final class Stopwatch {
    private final long brokerPid;
    private final AtomicReference<@Nullable Cost> started = new AtomicReference<>();

    Stopwatch(long brokerPid) {
        this.brokerPid = brokerPid;
    }

    /** Does nothing after the first call, so it can be called for each record. */
    public void start() {
        if (started.get() == null) {
            started.compareAndSet(null, read());
        }
    }

    /** Returns another stopwatch, for work that is not measured. */
    public Stopwatch spare() {
        return new Stopwatch(brokerPid);
    }

    public Cost elapsed() {
        return read().minus(startReading());
    }

    Cost startReading() {
        return verifyNotNull(started.get(), "no input has arrived");
    }

    private Cost read() {
        return Cost.reading(ProcessHandle.current().pid(), brokerPid);
    }
}
