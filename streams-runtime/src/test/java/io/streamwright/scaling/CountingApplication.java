package io.streamwright.scaling;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.state.KeyValueStore;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/**
 * Counts the records of each key, and says with each count which instance made it. Each task has a partition of the
 * output topic of its own, of the same number as that of its input.
 *
 * @param address of the log
 * @param id of the application
 */
record CountingApplication(String address, String id) {

    String input() {
        return id + "-in";
    }

    String output() {
        return id + "-out";
    }

    /** Returns the topology of one instance. */
    Topology topology(String instance) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(input(), Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey(Grouped.with(Serdes.String(), Serdes.String()))
                .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("counts")
                        .withKeySerde(Serdes.String())
                        .withValueSerde(Serdes.Long()))
                .toStream()
                .mapValues(count -> instance + " " + count)
                .to(output(), Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }

    /** Returns the required settings; the rest keep their defaults. */
    Properties settings(String instance, Path directory) {
        Properties settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, id);
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, address);
        settings.put(StreamsConfig.CLIENT_ID_CONFIG, instance);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, directory.toString());
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, "0"); // each count is sent on
        return settings;
    }
}
