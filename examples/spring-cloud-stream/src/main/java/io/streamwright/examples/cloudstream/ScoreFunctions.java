package io.streamwright.examples.cloudstream;

import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueStore;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Sums points and counts visits. The binder runs each function as an application of its own. */
@SpringBootApplication
public class ScoreFunctions {

    public static void main(String[] args) {
        SpringApplication.run(ScoreFunctions.class, args);
    }

    @Bean
    public Function<KStream<String, String>, KStream<String, String>> sum() {
        return points -> points.groupByKey()
                .aggregate(() -> 0L, (player, text, sum) -> sum + Long.parseLong(text), numbers("scores"))
                .toStream()
                .mapValues(sum -> Long.toString(sum));
    }

    @Bean
    public Consumer<KStream<String, String>> count() {
        return visits -> visits.groupByKey().count(numbers("visits"));
    }

    private static Materialized<String, Long, KeyValueStore<Bytes, byte[]>> numbers(String store) {
        return Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as(store)
                .withKeySerde(Serdes.String())
                .withValueSerde(Serdes.Long());
    }
}
