package io.streamwright.examples.quarkus;

import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.Objects;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;

/** Queries the scores of a single instance. */
@Path("/scores/{player}")
public class ScoreResource {
    private final KafkaStreams streams;

    ScoreResource(KafkaStreams streams) {
        this.streams = streams;
    }

    @GET
    public long score(@PathParam("player") String player) {
        ReadOnlyKeyValueStore<String, Long> scores = streams.store(
                StoreQueryParameters.fromNameAndType(ScoreTopology.SCORES, QueryableStoreTypes.keyValueStore()));
        return Objects.requireNonNullElse(scores.get(player), 0L);
    }
}
