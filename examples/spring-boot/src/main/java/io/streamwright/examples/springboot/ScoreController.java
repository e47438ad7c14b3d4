package io.streamwright.examples.springboot;

import java.util.Objects;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.kafka.config.StreamsBuilderFactoryBean;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP endpoints of a single instance. */
@RestController
class ScoreController {
    private final StreamsBuilderFactoryBean factory;

    ScoreController(StreamsBuilderFactoryBean factory) {
        this.factory = factory;
    }

    @GetMapping("/scores/{player}")
    long score(@PathVariable String player) {
        ReadOnlyKeyValueStore<String, Long> scores = streams()
                .store(StoreQueryParameters.fromNameAndType(ScoreService.SCORES, QueryableStoreTypes.keyValueStore()));
        return Objects.requireNonNullElse(scores.get(player), 0L);
    }

    /** A rebalance counts as healthy: restarting the instance would only prolong it. */
    @GetMapping("/health")
    ResponseEntity<String> health() {
        KafkaStreams.State state = streams().state();
        return ResponseEntity.status(state.isRunningOrRebalancing() ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE)
                .body(state.name());
    }

    private KafkaStreams streams() {
        KafkaStreams streams = factory.getKafkaStreams();
        if (streams == null) {
            throw new InvalidStateStoreException("the service is starting or stopping");
        }
        return streams;
    }

    @ExceptionHandler(InvalidStateStoreException.class)
    ResponseEntity<String> unavailable(InvalidStateStoreException e) {
        return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).body(e.getMessage());
    }
}
