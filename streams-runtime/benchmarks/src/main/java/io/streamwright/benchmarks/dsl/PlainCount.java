package io.streamwright.benchmarks.dsl;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Produced;
import io.streamwright.runtime.StreamsApp;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;

/** Counts records by their key. */
public final class PlainCount {
    private PlainCount() {}

    public static AutoCloseable start(String input, String output, Properties settings) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count()
                .toStream()
                .to(output, Produced.with(Serdes.String(), Serdes.Long()));
        StreamsApp app = new StreamsApp(builder.build(settings), settings);
        app.start();
        return app;
    }
}
