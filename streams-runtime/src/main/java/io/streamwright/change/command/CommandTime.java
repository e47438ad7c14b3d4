package io.streamwright.change.command;

import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.util.function.LongConsumer;

/**
 * The time of a command that waits for an application.
 *
 * @param sleep lets a number of milliseconds pass
 */
public record CommandTime(Clock clock, LongConsumer sleep) {
    public static final CommandTime SYSTEM = new CommandTime(Clock.system(), Pause::forMs);

    public long monotonicMs() {
        return clock.monotonicMs();
    }

    public void sleepMs(long waitMs) {
        sleep.accept(waitMs);
    }
}
