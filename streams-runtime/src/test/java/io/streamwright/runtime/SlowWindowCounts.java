package io.streamwright.runtime;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.serialization.Serdes;

/**
 * An instance that counts values in windows without grace, behind a repartition, until its standard input ends. It emits
 * the final counts in both ways, and uses only API that earlier releases have too.
 */
final class SlowWindowCounts {
    static final Duration WINDOW = Duration.ofMinutes(1);

    /** The suffixes of the output topics. */
    static final List<String> OUTPUTS = List.of("-suppressed", "-closed");

    /** Printed with the first input record. */
    static final String WORKING = "working";

    private SlowWindowCounts() {}

    /** Takes the brokers, the application id, the state directory, and a file that slows the input down while it exists. */
    public static void main(String[] args) throws IOException {
        String id = args[1];
        Path brake = Path.of(args[3]);
        var isWorking = new AtomicBoolean();
        StreamsBuilder builder = new StreamsBuilder();
        var customers = builder.stream(id + "-in", Consumed.with(Serdes.String(), Serdes.String()))
                .peek((key, customer) -> {
                    if (!isWorking.getAndSet(true)) {
                        System.out.println(WORKING);
                    }
                    if (Files.exists(brake)) { // unevenly, so that the partitions drift apart by many windows
                        LockSupport.parkNanos(Duration.ofMillis(4 + Long.parseLong(key.substring(0, 1)))
                                .toNanos());
                    }
                })
                .groupBy((key, customer) -> customer, Grouped.with("customers", Serdes.String(), Serdes.String()));
        TimeWindows windows = TimeWindows.ofSizeWithNoGrace(WINDOW);
        write(
                customers
                        .windowedBy(windows)
                        .count()
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())),
                id + OUTPUTS.get(0));
        write(
                customers
                        .windowedBy(windows)
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .count(),
                id + OUTPUTS.get(1));

        var config = new StreamsConfig(Map.of(
                "bootstrap.servers", args[0], "application.id", id, "state.dir", args[2], "num.stream.threads", "1"));
        try (var app = new StreamsApp(builder.build(), config)) {
            app.start();
            System.in.readAllBytes();
        }
    }

    private static void write(KTable<Windowed<String>, Long> counts, String topic) {
        counts.toStream((window, count) -> window.key() + "@" + window.window().start())
                .mapValues(count -> count.toString())
                .to(topic, Produced.with(Serdes.String(), Serdes.String()));
    }
}
