package io.streamwright.examples.cloudstream;

import java.util.Objects;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;
import org.springframework.cloud.stream.binder.kafka.streams.InteractiveQueryService;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Queries the stores of both functions. */
@RestController
class StoreController {
    private final InteractiveQueryService queries;

    StoreController(InteractiveQueryService queries) {
        this.queries = queries;
    }

    @GetMapping("/stores/{store}/{player}")
    long value(@PathVariable String store, @PathVariable String player) {
        ReadOnlyKeyValueStore<String, Long> numbers =
                queries.getQueryableStore(store, QueryableStoreTypes.keyValueStore());
        return Objects.requireNonNullElse(numbers.get(player), 0L);
    }

    @GetMapping("/hosts/{store}/{player}")
    String host(@PathVariable String store, @PathVariable String player) {
        HostInfo host = queries.getHostInfo(store, player, new StringSerializer());
        return host.host() + ":" + host.port();
    }
}
