package io.streamwright.runtime;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.AsyncMapper;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.LogProviders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A process that makes calls until it is killed. Those of one key never end, so some are always in flight. */
final class KilledCalls {
    static final String HAS_COMMITTED = "has committed";

    private KilledCalls() {}

    /** Takes the state directory, the log's address and the application id. */
    public static void main(String[] arguments) throws InterruptedException {
        String id = arguments[2];
        try (var harness = new AppHarness(Path.of(arguments[0]), LogProviders.installed(), arguments[1]);
                var results = TopicReader.open(
                        harness.log(), id + "-out", new StringDeserializer(), new StringDeserializer());
                StreamsApp app = app(harness, id, KilledCalls::call)) {
            results.readAll().forEach(earlier -> {});
            app.start();
            for (int committed = 0; committed < 500; ) {
                committed += results.poll(Duration.ofSeconds(1)).size();
            }
            System.out.println(HAS_COMMITTED);
            Thread.currentThread().join();
        }
    }

    private static CompletableFuture<String> call(String key, String value) {
        var response = new CompletableFuture<String>();
        return key.equals("key0")
                ? response
                : response.completeOnTimeout(value, ThreadLocalRandom.current().nextInt(100), TimeUnit.MILLISECONDS);
    }

    static StreamsApp app(AppHarness harness, String id, AsyncMapper<String, String, String> mapper) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(id + "-in")
                .mapValuesAsync(mapper, Async.as("score"))
                .to(id + "-out");
        return harness.app(builder.build(), harness.settings("application.id", id, "group.instance.id", "only"));
    }
}
