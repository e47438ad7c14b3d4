package io.streamwright.examples.quarkus;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.KeyValueStore;

/** Sums the numbers in the topic {@code points} by key, and writes the sums to {@code scores}. */
@ApplicationScoped
public class ScoreTopology {
    static final String SCORES = "scores";

    @Produces
    Topology topology() {
        var builder = new StreamsBuilder();
        builder.stream("points", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .aggregate(
                        () -> 0L,
                        (player, text, sum) -> sum + Long.parseLong(text),
                        Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as(SCORES)
                                .withValueSerde(Serdes.Long()))
                .toStream()
                .mapValues(sum -> Long.toString(sum))
                .to("scores", Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }
}
