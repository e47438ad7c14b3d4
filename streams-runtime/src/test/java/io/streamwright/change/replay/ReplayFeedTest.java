package io.streamwright.change.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReplayFeedTest {

    @Test
    void searchesOfSeveralTasks_takeOneThread_andOmitADroppedOne() {
        List<Runnable> threads = new ArrayList<>();
        List<String> searched = new ArrayList<>();
        var config = new StreamsConfig(Map.of("application.id", "app", "bootstrap.servers", "unused.invalid:9092"));
        var feed = new ReplayFeed(null, null, config, null, threads::add);

        List<CompletableFuture<Boolean>> searches = Stream.of("first", "dropped", "last")
                .map(task -> feed.lookUp(log -> searched.add(task)))
                .toList();
        searches.get(1).cancel(false);

        assertThat(threads).hasSize(1);
        threads.get(0).run();
        assertThat(searched).containsExactly("first", "last");
    }
}
