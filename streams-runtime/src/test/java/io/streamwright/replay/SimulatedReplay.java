package io.streamwright.replay;

import io.streamwright.StreamsConfig;
import io.streamwright.log.client.LogProvider;
import java.util.Set;
import java.util.function.Consumer;

/** Opens dead letters on a log that has no address. */
public final class SimulatedReplay {
    private SimulatedReplay() {}

    public static DeadLetterQueue of(StreamsConfig settings, LogProvider log, Consumer<String> messages) {
        return new DeadLetterQueue(settings, log::open, messages, messages, Set.of());
    }
}
