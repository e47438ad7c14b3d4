package io.streamwright.examples.springboot;

import io.streamwright.StoreQueryParameters;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicWriter;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import java.util.Locale;
import java.util.Objects;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP endpoints of a single instance. */
@RestController
class WordController {
    private final StreamsApp streams;
    private final LogClient log;

    WordController(StreamsApp streams, LogClient log) {
        this.streams = streams;
        this.log = log;
    }

    /** Writes all lines in one transaction. Synchronized, because a second writer with this id would fence the first. */
    @PostMapping(path = "/lines", consumes = "text/plain")
    synchronized void write(@RequestBody String text) {
        var strings = new StringSerializer();
        try (var lines = TopicWriter.open(log, WordService.LINES, strings, strings, "word-service-http")) {
            text.lines().forEach(line -> lines.write(null, line));
        }
    }

    @GetMapping("/counts/{word}")
    long count(@PathVariable String word) {
        ReadOnlyKeyValueStore<String, Long> counts = streams.store(
                StoreQueryParameters.fromNameAndType(WordService.COUNTS, QueryableStoreTypes.keyValueStore()));
        return Objects.requireNonNullElse(counts.get(word.toLowerCase(Locale.ROOT)), 0L);
    }

    /** A rebalance counts as healthy: restarting the instance would only prolong it. */
    @GetMapping("/health")
    ResponseEntity<String> health() {
        StreamsApp.State state = streams.state();
        return ResponseEntity.status(state.isRunningOrRebalancing() ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE)
                .body(state.name());
    }

    @ExceptionHandler(InvalidStateStoreException.class)
    ResponseEntity<String> storeUnavailable(InvalidStateStoreException e) {
        return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).body(e.getMessage());
    }
}
